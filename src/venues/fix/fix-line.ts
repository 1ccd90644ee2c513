import type { Logger } from '../../platform/logger';
import { NotSentError } from '../kit';
import { FixEngine, type EngineEvents, type EngineOptions } from '../../fix/fix-engine';
import { isoTime, type FixFields, type FixMessage } from '../../fix/fix-message';
import type { FixSettings } from './fix-settings';
import {
  engineSettings,
  logonFields,
  storeSettings,
  type Address,
  type Login,
} from '../../fix/session-settings';
import { Turns, type Priority } from './turns';

export interface LineOptions {
  readonly settings: FixSettings;
  /** The address to connect to. It differs from the venue's if TLS is added on the way. */
  readonly address: Address;
  readonly engine: Pick<EngineOptions, 'java' | 'folder'>;
  readonly login: Login;
}

export type LineEvents = Pick<EngineEvents, 'onUp' | 'onDown' | 'onMessage' | 'onMissing' | 'onRefused'>;

/** What the line is doing at present. */
export interface LineState {
  isUp: boolean;
  logons: number;
  lastMessageAt: Date | undefined;
  nextNumbers: { readonly incoming: number; readonly outgoing: number } | undefined;
  /** Why a person has to decide how the session continues; undefined if nobody has to. */
  halted: string | undefined;
}

/** One side has lost its numbers. Only people can find out which messages the other one has. */
const NUMBERS_LOST = /seq.*too low/i;
/** The engine hands over the next message within this time, if one is waiting. */
const IDLE_AFTER_MS = 2_000;
/** Maximum number of messages that the engine hands over, from the oldest one that isn't stored. */
const MAX_READ_AHEAD = 100;

/** The FIX session with a venue, whose sequence numbers are kept in a schema of the adapter. */
export class FixLine {
  readonly state: LineState = {
    isUp: false,
    logons: 0,
    lastMessageAt: undefined,
    nextNumbers: undefined,
    halted: undefined,
  };
  readonly #options: LineOptions;
  readonly #logger: Logger;
  readonly #engine: FixEngine;
  readonly #turns: Turns;
  /** The SendingTime of the latest message before which all are stored. */
  #readUpToMs = NaN;
  #allStored: Promise<unknown> = Promise.resolve();

  constructor(
    options: LineOptions,
    store: { readonly databaseUrl: string; readonly schema: string },
    events: LineEvents,
    logger: Logger,
  ) {
    this.#options = options;
    this.#logger = logger;
    const { engine, settings, address, login } = options;
    this.#turns = new Turns(settings.maxMessagesPerSecond);
    this.#engine = new FixEngine(
      {
        ...engine,
        settings: [...engineSettings(settings, address), `ReadAhead=${MAX_READ_AHEAD}`],
        logonFields: logonFields(login, settings.fields.A),
        store: storeSettings(store.databaseUrl, store.schema),
      },
      {
        ...events,
        onUp: (...logon) => {
          this.#onUp();
          events.onUp(...logon);
        },
        onClosed: () => {
          if (this.state.isUp) logger.info('the FIX connection is closed; its last reports are being stored');
          this.state.isUp = false;
        },
        onDown: () => {
          this.state.isUp = false;
          events.onDown();
        },
        onMessage: (message) => {
          const stored = events.onMessage(message);
          this.#follow(message, stored);
          return stored;
        },
        onLogout: (text) => {
          this.#logger.warn({ text }, 'the venue has ended the session');
          this.#checkNumbers(text);
        },
        onEvent: (text) => {
          this.#checkNumbers(text);
        },
        onNumbers: (incoming, outgoing) => {
          this.state.nextNumbers = { incoming, outgoing };
        },
      },
      logger,
    );
  }

  /** The process that keeps the session. */
  get enginePid(): number | undefined {
    return this.#engine.pid;
  }

  /** False outside the hours of the session. */
  get isScheduled(): boolean {
    return this.#engine.isScheduled;
  }

  /** True while the adapter is still reading messages that the venue has sent before this time. */
  isBehind(timeMs: number): boolean {
    const readAtMs = this.state.lastMessageAt?.getTime() ?? 0;
    return this.#readUpToMs < timeMs && readAtMs > Math.max(timeMs, Date.now() - IDLE_AFTER_MS);
  }

  /** Resolves when the messages that have arrived so far are stored, or the adapter stops. */
  async caughtUp(): Promise<void> {
    await this.#allStored;
  }

  /** True if the session is logged on, and the engine can store what it sends. */
  get canSend(): boolean {
    return this.state.isUp && this.#engine.storeFault === undefined;
  }

  /** Rejects with the reason if the session should be logged on and can't send. */
  checkReady(): Promise<void> {
    if (this.canSend || !this.isScheduled) return Promise.resolve();
    const { storeFault } = this.#engine;
    const reason =
      storeFault === undefined
        ? 'the FIX line is down'
        : `the FIX engine can't reach its database: ${storeFault}`;
    return Promise.reject(new Error(this.state.halted ?? reason));
  }

  /** @throws {NotSentError} if nobody is logged on */
  requireUp(): void {
    if (this.state.isUp) return;
    const reason = `the FIX line was down${this.isScheduled ? '' : ' outside its schedule'}`;
    throw new NotSentError(reason, { reason });
  }

  /**
   * Sends a message. Of those that wait for their turn, cancels go first, then urgent orders, and checks last.
   * @throws {NotSentError} if it certainly wasn't sent. After any other error nobody knows
   */
  async send(message: FixFields, sendBy: string, priority: Priority, orderId?: string): Promise<FixMessage> {
    this.requireUp();
    await this.#turns.next(priority, orderId);
    this.requireUp();
    const sent = await this.#engine.send(message, Date.parse(sendBy));
    if (sent === undefined) throw new NotSentError('the FIX line is down, or it is too late');
    return sent;
  }

  /** False if no message with this id of ours was sent since a time. */
  mayHaveSent(id: string, sinceMs: number): Promise<boolean> {
    return this.#engine.mayHaveSent(id, sinceMs);
  }

  /** The message that was sent with a sequence number; an empty one if there is none. */
  sentMessage(sequenceNumber: string): Promise<FixMessage> {
    return this.#engine.sentMessage(sequenceNumber);
  }

  askForNumbers(): void {
    this.#engine.askForNumbers();
  }

  async stop(): Promise<void> {
    await this.#engine.stop();
    // The kit waits for these calls, and each would wait for its turn only to fail.
    this.#turns.releaseAll();
  }

  #follow(message: FixMessage, stored: Promise<void>): void {
    this.#allStored = this.#allStored.then(() => {
      this.state.lastMessageAt = new Date();
      this.#readUpToMs = Date.parse(isoTime(message.get(52)) ?? '');
      return stored.catch(() => undefined);
    });
  }

  #onUp(): void {
    this.state.isUp = true;
    this.state.logons += 1;
    this.#logger.info({ logons: this.state.logons }, 'the FIX line is up');
  }

  #checkNumbers(text: string): void {
    const canBeLost = this.#options.settings.numbers === 'keep';
    if (!canBeLost || this.state.halted !== undefined || !NUMBERS_LOST.test(text)) return;
    this.state.halted = text;
    this.#logger.error(
      { text },
      'one side has lost its sequence numbers; a person has to decide, see docs/fix.md',
    );
    void this.#engine.stop();
  }
}
