import { spawn, type ChildProcess } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { doubling } from '../platform/doubling';
import type { Logger } from '../platform/logger';
import { FixMessage, formatFields, readableText, wireText, type FixFields } from './fix-message';
import type { StoreSettings } from './session-settings';

export interface EngineOptions {
  readonly java: string;
  /** The folder with the jars of QuickFIX/J and the engine. */
  readonly folder: string;
  /** The lines of QuickFIX/J's settings. */
  readonly settings: readonly string[];
  readonly logonFields: FixFields;
  /** Where the sequence numbers are kept. Without it, each logon begins a new session. */
  readonly store?: StoreSettings;
}

export interface EngineEvents {
  /**
   * @param sessionStartMs when the sequence numbers began at 1. The venue repeats nothing from before
   * @param hasPaused true for the first logon after a pause in the schedule
   */
  readonly onUp: (sessionStartMs: number, hasPaused: boolean) => void;
  /** Nothing can be sent any more. It comes before or after `onDown`, and messages may still follow. */
  readonly onClosed?: () => void;
  readonly onDown: () => void;
  /** With a store, the message counts as received when the promise resolves, and not at all if it rejects. */
  readonly onMessage: (message: FixMessage) => Promise<void>;
  /** The engine has refused a message of the venue with this Reject. Its content is lost. */
  readonly onRefused: (reject: FixMessage) => void;
  /** The venue has asked for a message again, and has got a gap fill instead. */
  readonly onMissing?: (message: FixMessage) => void;
  /** The venue has ended the session, and says why. */
  readonly onLogout: (text: string) => void;
  readonly onEvent: (text: string) => void;
  /** The sequence numbers that come next, after a call of `askForNumbers`. */
  readonly onNumbers?: (incoming: number, outgoing: number) => void;
}

interface Waiting {
  readonly resolve: (answer: string | undefined) => void;
  readonly reject: (error: Error) => void;
}

const SOH = '\u0001';
const FIRST_RESTART_MS = 500;
const MAX_RESTART_MS = 30_000;
const STOP_TIMEOUT_MS = 5_000;
const JVM_FLAGS = [
  '-Xms64m',
  '-Xmx256m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Duser.timezone=UTC',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
];

/** The process that keeps the FIX session: engine/FixEngine.java. It is started again whenever it ends. */
export class FixEngine {
  readonly #options: EngineOptions;
  readonly #events: EngineEvents;
  readonly #logger: Logger;
  readonly #waiting = new Map<string, Waiting>();
  #process: ChildProcess | undefined;
  #references = 0;
  #restarts = 0;
  #restart: NodeJS.Timeout | undefined;
  #isStopping = false;
  #isScheduled = true;
  #hasPaused = false;
  /** The engine's last event says why a connection has ended. */
  #lastEvent = '';
  #storeFault: string | undefined;

  /** What to do about each kind of line. */
  readonly #handlers: Readonly<Record<string, (first: string, second: string) => void>> = {
    up: (sessionStartMs) => {
      this.#restarts = 0;
      this.#events.onUp(Number(sessionStartMs), this.#hasPaused);
      this.#hasPaused = false;
    },
    scheduled: (answer) => {
      const isScheduled = answer === 'Y';
      if (this.#isScheduled && !isScheduled) this.#logger.info('the FIX session is outside its schedule');
      this.#isScheduled = isScheduled;
      this.#hasPaused ||= !isScheduled;
    },
    store: (text) => {
      this.#noteStore(text === '' ? undefined : readableText(text));
      this.#write('password', this.#password());
    },
    refused: (reject) => {
      this.#events.onRefused(new FixMessage(reject));
    },
    closed: () => {
      this.#events.onClosed?.();
    },
    down: () => {
      if (!this.#isStopping) this.#logger.warn({ text: this.#lastEvent }, 'the FIX line is down');
      this.#events.onDown();
    },
    in: (number, message) => {
      this.#deliver(number, this.#events.onMessage(new FixMessage(message)));
    },
    missing: (message) => {
      this.#events.onMissing?.(new FixMessage(message));
    },
    sent: (reference, message) => {
      this.#settle(reference, message);
    },
    unsent: (reference) => {
      this.#settle(reference, undefined);
    },
    lost: (reference) => {
      this.#fail(reference, 'the line broke while the message was sent');
    },
    failed: (reference, text) => {
      this.#fail(reference, text);
    },
    found: (reference, answer) => {
      this.#settle(reference, answer);
    },
    logout: (text) => {
      this.#events.onLogout(this.#withoutSecrets(text));
    },
    event: (text) => {
      this.#lastEvent = this.#withoutSecrets(text);
      this.#logger.info({ text: this.#lastEvent }, 'the FIX engine reports');
      this.#events.onEvent(this.#lastEvent);
    },
    numbers: (incoming, outgoing) => {
      this.#events.onNumbers?.(Number(incoming), Number(outgoing));
    },
  };

  constructor(options: EngineOptions, events: EngineEvents, logger: Logger) {
    this.#options = options;
    this.#events = events;
    this.#logger = logger;
    this.#start();
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** False outside the hours of the session. */
  get isScheduled(): boolean {
    return this.#isScheduled;
  }

  /** The reason why the engine can't reach its database. It stores each message first, so it sends nothing meanwhile. */
  get storeFault(): string | undefined {
    return this.#storeFault;
  }

  /**
   * Sends a message, unless it is too late.
   * @returns the message with its header, or undefined if it certainly wasn't sent
   * @throws {Error} if nobody knows
   */
  async send(fields: FixFields, deadlineMs: number): Promise<FixMessage | undefined> {
    const text = await this.#request('send', String(deadlineMs), formatFields(fields));
    return text === undefined ? undefined : new FixMessage(text);
  }

  /** False if no message with this ClOrdID (11) was sent since a time. */
  async mayHaveSent(id: string, sinceMs: number): Promise<boolean> {
    return (await this.#request('find', String(sinceMs), id)) !== 'N';
  }

  /**
   * The message that was sent with a sequence number; an empty one if there is none.
   * @throws {Error} if it can't be looked up now
   */
  async sentMessage(sequenceNumber: string): Promise<FixMessage> {
    const text = /^0*\d{1,9}$/.test(sequenceNumber) ? await this.#request('identify', sequenceNumber) : '';
    if (text === undefined) throw new Error('the FIX engine is not running');
    return new FixMessage(text);
  }

  askForNumbers(): void {
    this.#write('numbers');
  }

  /** Breaks the connection. The next one follows by itself. */
  reconnect(): void {
    this.#write('reconnect');
  }

  /** Ends the session and the process. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restart);
    const child = this.#process;
    if (child === undefined) return;
    const killTimer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    const ended = new Promise((resolve) => child.once('close', resolve));
    child.stdin?.end();
    await ended;
    clearTimeout(killTimer);
  }

  #start(): void {
    const { java, folder, settings, logonFields, store } = this.#options;
    const child = spawn(
      java,
      [...JVM_FLAGS, '-cp', `${folder}${delimiter}${join(folder, '*')}`, 'FixEngine'],
      {
        env: { PATH: '/usr/bin:/bin' },
        stdio: ['pipe', 'pipe', 'pipe'],
        // Ctrl-C in a terminal must not end it before it has logged out.
        detached: true,
      },
    );
    this.#process = child;
    // The engine may end while something is written to it. That it has ended is noticed below.
    child.stdin.on('error', () => undefined);
    child.on('error', (error) => {
      this.#logger.error({ err: error }, 'the FIX engine could not be started');
    });
    child.stdout.setEncoding('latin1');
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.#read(line);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#logger.warn({ engine: text.trim() }, 'the FIX engine reported a problem');
    });
    child.once('close', (code, signal) => {
      this.#onEnd(signal ?? `exit code ${String(code)}`);
    });
    const storeLines = store === undefined ? [] : [...store.lines, `password=${this.#password()}`];
    this.#write('start', settings.join(SOH), formatFields(logonFields), storeLines.join(SOH));
  }

  /** Encoded, because a line can carry neither a tab nor most of Unicode. */
  #password(): string {
    return encodeURIComponent(this.#options.store?.readPassword() ?? '');
  }

  #noteStore(fault: string | undefined): void {
    if (fault === this.#storeFault) return;
    this.#storeFault = fault;
    if (fault === undefined) this.#logger.info('the FIX engine reaches its database again');
    else this.#logger.warn({ reason: fault }, "the FIX engine can't reach its database, and sends nothing");
  }

  #onEnd(how: string): void {
    this.#process = undefined;
    this.#isScheduled = true;
    this.#events.onDown();
    const error = new Error(`the FIX engine ended with ${how}`);
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
    if (this.#isStopping) return;
    const restartMs = doubling(this.#restarts, FIRST_RESTART_MS, MAX_RESTART_MS);
    this.#logger.error({ how, restartMs }, 'the FIX engine ended and is started again');
    this.#restart = setTimeout(() => {
      this.#start();
    }, restartMs);
    this.#restarts += 1;
  }

  /** The venue and the engine may quote a logon, with its Password, NewPassword and RawData. */
  #withoutSecrets(text: string): string {
    const secrets = [554, 925, 96]
      .map((tag) => this.#options.logonFields.get(tag))
      .filter((value) => typeof value === 'string');
    return readableText(secrets.reduce((rest, secret) => rest.replaceAll(wireText(secret), '***'), text));
  }

  #write(...fields: readonly string[]): boolean {
    const input = this.#process?.stdin;
    if (!input?.writable) return false;
    input.write(`${fields.join('\t')}\n`, 'latin1');
    return true;
  }

  #read(line: string): void {
    const [kind = '', first = '', second = ''] = line.split('\t', 3);
    const handle = this.#handlers[kind];
    if (handle === undefined) this.#logger.warn({ line }, 'the FIX engine said something unexpected');
    else handle(first, second);
  }

  /** Resolves with undefined if the engine isn't running. */
  #request(kind: string, ...fields: readonly string[]): Promise<string | undefined> {
    const reference = String((this.#references += 1));
    return new Promise((resolve, reject) => {
      if (this.#write(kind, reference, ...fields)) this.#waiting.set(reference, { resolve, reject });
      else resolve(undefined);
    });
  }

  #settle(reference: string, answer: string | undefined): void {
    this.#waiting.get(reference)?.resolve(answer);
    this.#waiting.delete(reference);
  }

  #fail(reference: string, reason: string): void {
    this.#waiting.get(reference)?.reject(new Error(reason));
    this.#waiting.delete(reference);
  }

  #deliver(number: string, stored: Promise<void>): void {
    // The next engine gives the same number to another message.
    const sender = this.#process;
    stored.then(
      () => this.#process === sender && this.#write('ack', number),
      () => undefined,
    );
  }
}
