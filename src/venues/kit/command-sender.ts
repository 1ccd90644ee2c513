import { setTimeout as sleep } from 'node:timers/promises';
import type { ExecutionType } from '../../domain/execution';
import { withDeadline } from '../../platform/deadline';
import type { Logger } from '../../platform/logger';
import type { IdentifiedCommand } from './journal';
import type { VenueReport } from './venue-report';

/** A command certainly hasn't reached the venue, for example because there is no connection. It is tried again in time. */
export class NotSentError extends Error {
  override readonly name = 'NotSentError';
  /** The explanation for the client if the command is never sent. The message only goes to the log. */
  readonly reason?: string | undefined;

  constructor(message?: string, options?: ErrorOptions & { readonly reason?: string }) {
    super(message, options);
    this.reason = options?.reason;
  }
}

export interface SenderOptions {
  /** Sends a command to the venue. */
  readonly send: (command: IdentifiedCommand) => Promise<void>;
  readonly report: (reports: readonly VenueReport[]) => Promise<void>;
  /** When the journal was created. */
  readonly journalBeganAt: Date;
}

/** What Tekil is told about a command that came too late. */
const LATE_ANSWERS = {
  NEW_ORDER: 'EXPIRED',
  CANCEL: 'CANCEL_REJECTED',
  REPLACE: 'REPLACE_REJECTED',
  STATUS_REQUEST: undefined,
} as const satisfies Record<IdentifiedCommand['command'], ExecutionType | undefined>;

const LATE = 'the command arrived after its sendBy, so the venue adapter did not act on it';
const RETRY_INTERVAL_MS = 250;
/** A call may wait for the venue until the command's `sendBy`, but no longer than an hour. */
const MAX_WAIT_MS = 3_600_000;
/** Then it may take this long, before it no longer holds up the next one of its order. */
const MAX_CALL_MS = 30_000;

/** Sends the commands of each order one after the other, and never after their `sendBy`. Orders don't wait for each other. */
export class CommandSender {
  readonly #options: SenderOptions;
  readonly #logger: Logger;
  /** The last command of each order that has commands in progress. */
  readonly #orders = new Map<string, Promise<void>>();
  readonly #stopping = new AbortController();

  constructor(options: SenderOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
  }

  /** The number of orders with commands in progress. */
  get load(): number {
    return this.#orders.size;
  }

  /** Resolves when the command was sent, or never will be. */
  send(command: IdentifiedCommand): Promise<void> {
    const { orderId } = command;
    const sent = (this.#orders.get(orderId) ?? Promise.resolve()).then(() => this.#sendInTime(command));
    this.#orders.set(orderId, sent);
    void sent.finally(() => {
      if (this.#orders.get(orderId) === sent) this.#orders.delete(orderId);
    });
    return sent;
  }

  /** Waits for the calls in progress. Commands that haven't been sent yet are left to Tekil's questions. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#orders.values());
  }

  async #sendInTime(command: IdentifiedCommand): Promise<void> {
    const sendByMs = Date.parse(command.sendBy);
    while (!this.#stopping.signal.aborted) {
      const leftMs = sendByMs - Date.now();
      if (leftMs < 0) return this.#reportLate(command);
      try {
        const limitMs = Math.min(leftMs, MAX_WAIT_MS) + MAX_CALL_MS;
        await withDeadline(this.#options.send(command), limitMs, `sending ${command.command}`);
        return;
      } catch (error) {
        const { command: name, accountId, clientOrderId, attempt } = command;
        const context = { err: error, command: name, accountId, clientOrderId, attempt };
        if (!(error instanceof NotSentError)) {
          this.#logger.error(context, 'it is unknown whether a command reached the venue; Tekil will ask');
          return;
        }
        this.#logger.debug(context, 'a command could not be sent yet');
      }
      await sleep(RETRY_INTERVAL_MS, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
    }
  }

  async #reportLate({ id, command, sentAt }: IdentifiedCommand): Promise<void> {
    const type = LATE_ANSWERS[command];
    // Another adapter may have acted on a command from before this journal, so only the venue can tell.
    const isFromBefore = Date.parse(sentAt) < this.#options.journalBeganAt.getTime();
    if (type !== undefined && !isFromBefore) await this.#options.report([{ id, type, reason: LATE }]);
  }
}
