import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { NOT_SENT_IN_TIME } from '../../domain/execution';
import { orderWorkflowId } from '../../domain/order';
import { withDeadline } from '../../platform/deadline';
import { doubling } from '../../platform/doubling';
import { createLimiter, type Limiter } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import { KIND, step } from '../../platform/tracing';
import {
  unsupportedTerms,
  type Declarations,
  type Report,
  type VenueAdapterOptions,
} from './adapter-options';
import { readHistory } from './journal';
import type { CommandState, IdentifiedCommand } from './journal-commands';
import { OpenChecks } from './open-checks';
import type { OpenJournal } from './open-journal';
import { StateWriter } from './state-writer';
import { MAX_ANSWER_AGE_MS, type Resend } from './unknown-order';
import { readReport, type VenueReport } from './venue-report';

/**
 * A command certainly hasn't reached the venue, for example because there is no connection. It is tried again in time. Throw it
 * only for the request that carries the command, never for a later one. For an order that has been reported, it is an unknown outcome.
 */
export class NotSentError extends Error {
  override readonly name = 'NotSentError';
  /** The explanation for the client if the command is never sent. The message only goes to the log. */
  readonly reason?: string | undefined;

  constructor(message?: string, options?: ErrorOptions & { readonly reason?: string }) {
    super(message, options);
    this.reason = options?.reason;
  }
}

interface SenderParts extends Pick<VenueAdapterOptions, 'send'> {
  readonly journal: OpenJournal;
  readonly declared: Declarations;
  readonly report: Report;
}

/** Says for each command if a repetition could trade, and what Tekil is told if it is late or unsupported. */
const RULES = {
  NEW_ORDER: { trades: true, late: 'EXPIRED', unsupported: 'REJECTED' },
  REPLACE: { trades: true, late: 'REPLACE_REJECTED', unsupported: 'REPLACE_REJECTED' },
  CANCEL: { trades: false, late: 'CANCEL_REJECTED', unsupported: undefined },
  STATUS_REQUEST: { trades: false, late: undefined, unsupported: undefined },
} as const;

/** By this text Tekil knows that the venue hasn't refused a cancel. */
const LATE = 'the command arrived after its sendBy, so the venue adapter did not act on it';
const LINE_DOWN = 'the line to the venue was down or busy';
const NEVER_RECEIVED = 'the order never reached the venue';
const FIRST_RETRY_MS = 250;
const MAX_RETRY_MS = 1_000;
/** The pauses before a status request that has failed, as with a 429, is asked again. They outlast a limit for each minute. */
const QUESTION_PAUSES_MS = [1_000, 2_000, 4_000, 8_000, 16_000, 16_000, 16_000];
/** A call may wait for the venue until the command's `sendBy`, but no longer than an hour. */
const MAX_WAIT_MS = 3_600_000;
/** Then it may take this long, before it no longer holds up the next one of its order. */
const MAX_CALL_MS = 30_000;
/** Maximum number of cancels that are being sent, of status requests, of urgent and of other commands. The rest waits in memory. */
const MAX_IN_PROGRESS = 1_000;
/** A check is dropped while this many orders have other commands in progress, or this many checks are. */
const MAX_LOAD_FOR_CHECK = { commands: 50, checks: 250 } as const;

/** Chooses the reports of a call that are stored. */
type Sieve = (reports: readonly VenueReport[]) => readonly VenueReport[];

type Outcome = Extract<CommandState, 'sent' | 'doubtful'> | NotSentError;

/**
 * Sends the commands of each order one after the other, and never after their `sendBy`. Cancels and urgent commands have slots of their
 * own, so they wait for no opening order. A status request follows the earlier commands of its order, but holds up only other
 * status requests.
 */
export class CommandSender {
  readonly checks = new OpenChecks();
  readonly #parts: SenderParts;
  readonly #logger: Logger;
  readonly #states: StateWriter;
  /** The last work of each order that has commands in progress, without its status requests. */
  readonly #orders = new Map<string, Promise<void>>();
  /** The same for its status requests. */
  readonly #questions = new Map<string, Promise<void>>();
  /** The ids of the stored commands that are in progress. */
  readonly #queued = new Set<string>();
  /** The end of the last call for each recent NEW_ORDER, oldest first. Infinity during the call. */
  readonly #sentAtMs = new Map<string, number>();
  /** The latest time that was removed from `#sentAtMs`. */
  #forgottenMs = -Infinity;
  #checksInProgress = 0;
  readonly #cancelSlots = createLimiter(MAX_IN_PROGRESS);
  readonly #questionSlots = createLimiter(MAX_IN_PROGRESS);
  readonly #urgentSlots = createLimiter(MAX_IN_PROGRESS);
  readonly #otherSlots = createLimiter(MAX_IN_PROGRESS);
  readonly #stopping = new AbortController();

  constructor(parts: SenderParts, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
    // Every command that waits for the venue listens to it.
    setMaxListeners(0, this.#stopping.signal);
    this.#states = new StateWriter(parts.journal.lock, this.#stopping.signal, logger);
  }

  /** The number of orders with commands that are being sent or wait for that. One that also has a status request counts twice. */
  get load(): number {
    return this.#orders.size + this.#questions.size;
  }

  /** The latest time at which this process can have handed an order to the venue. */
  lastSentAtMs(orderId: string): number {
    return this.#sentAtMs.get(orderId) ?? this.#forgottenMs;
  }

  /** Sends a stored command, if it is still waiting. */
  send(command: IdentifiedCommand): void {
    if (this.#queued.has(command.id)) return;
    this.#queued.add(command.id);
    this.#enqueue(command, () => this.#deliver(command).finally(() => this.#queued.delete(command.id)));
  }

  /** Asks the venue about an order. The answer isn't published, unless it contains something new. */
  ask(order: IdentifiedCommand): void {
    const sendBy = new Date(Date.now() + MAX_WAIT_MS).toISOString();
    const question = { ...order, command: 'STATUS_REQUEST', sendBy } as const;
    this.#enqueue(question, () => this.#tryInTime(question, () => this.#callQuestion(question)));
  }

  /** Asks the venue about an order once, unless commands wait. */
  check(check: IdentifiedCommand, sieve: Sieve): void {
    const { orderId } = check;
    const isBusy =
      this.load - this.#checksInProgress >= MAX_LOAD_FOR_CHECK.commands ||
      this.#checksInProgress >= MAX_LOAD_FOR_CHECK.checks;
    if (isBusy || this.#orders.has(orderId) || this.#questions.has(orderId)) return;
    this.#checksInProgress += 1;
    this.#enqueue(check, async () => {
      const outcome = await this.#call(check, sieve).finally(() => (this.#checksInProgress -= 1));
      if (outcome !== 'sent') this.checks.failed(check, outcome === 'doubtful');
    });
  }

  /** Sends an order again that the venue doesn't have, unless that answer is outdated by now. */
  resend({ order, askedAtMs, isProven }: Resend): void {
    const { id } = order;
    const from = ['doubtful', 'repeated'] as const;
    this.#enqueue(order, async () => {
      const { commands, executions } = await readHistory(this.#parts.journal.pool, id);
      if (askedAtMs <= this.lastSentAtMs(id) || executions.length > 0) return;
      // An order must not follow its own cancel.
      const isWanted = !isLate(order) && !commands.some(({ command }) => command === 'CANCEL');
      if (isProven) {
        if (!isWanted) await this.#drop(order, 'EXPIRED', NEVER_RECEIVED, from);
        else if (await this.#states.change({ id, from, to: 'waiting' })) await this.#deliver(order);
      } else if (isWanted) {
        await this.#tryInTime(order, async () =>
          (await this.#states.change({ id, from, to: 'repeated' })) ? this.#call(order) : undefined,
        );
      }
    });
  }

  /** Waits for the calls in progress. The other commands stay in the journal, and are sent after the next start. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([...this.#orders.values(), ...this.#questions.values()]);
  }

  #slotsOf({ command, isUrgent }: IdentifiedCommand): Limiter {
    if (command === 'STATUS_REQUEST') return this.#questionSlots;
    if (command === 'CANCEL') return this.#cancelSlots;
    return isUrgent === true ? this.#urgentSlots : this.#otherSlots;
  }

  #enqueue(command: IdentifiedCommand, work: () => Promise<unknown>): void {
    const { orderId } = command;
    const queue = command.command === 'STATUS_REQUEST' ? this.#questions : this.#orders;
    const inTurn = this.#slotsOf(command);
    const done: Promise<void> = Promise.all([this.#orders.get(orderId), queue.get(orderId)])
      .then(() => inTurn(() => (this.#stopping.signal.aborted ? Promise.resolve() : work())))
      .catch((error: unknown) => {
        this.#logger.warn({ err: error, orderId }, 'a command could not be processed; Tekil will ask');
      })
      .then(() => {
        if (queue.get(orderId) === done) queue.delete(orderId);
      });
    queue.set(orderId, done);
  }

  async #deliver(command: IdentifiedCommand): Promise<void> {
    const { trades, late, unsupported } = RULES[command.command];
    const refusal = trades ? unsupportedTerms(command, this.#parts.declared) : undefined;
    if (refusal !== undefined) return this.#drop(command, unsupported, refusal);
    const reason = await this.#tryInTime(command, () => this.#recordAndCall(command));
    if (reason !== undefined) await this.#drop(command, late, trades ? reason : LATE);
  }

  /**
   * A command that trades is recorded before its call, so it is sent at most once. Any other is recorded afterwards, so it is sent
   * at least once. Returns undefined if the command isn't waiting.
   */
  async #recordAndCall(command: IdentifiedCommand): Promise<Outcome | undefined> {
    const { id } = command;
    const { trades } = RULES[command.command];
    const during = trades ? 'doubtful' : 'waiting';
    const isCall = command.command !== 'STATUS_REQUEST';
    if (!(await this.#states.change({ id, from: ['waiting'], to: during, isCall }))) return undefined;
    const outcome = await (isCall ? this.#call(command) : this.#callQuestion(command));
    const after = outcome instanceof NotSentError ? 'waiting' : trades ? during : outcome;
    if (after !== during) await this.#states.change({ id, from: [during], to: after });
    return outcome;
  }

  /** A status request changes nothing at the venue, so it is also repeated after an unknown outcome. */
  async #callQuestion(question: IdentifiedCommand): Promise<Outcome> {
    const { signal } = this.#stopping;
    let outcome = await this.#call(question);
    for (const pauseMs of QUESTION_PAUSES_MS) {
      if (outcome !== 'doubtful' || Date.now() + pauseMs > Date.parse(question.sendBy)) break;
      if (!(await sleep(pauseMs, true, { signal }).catch(() => false))) break;
      outcome = await this.#call(question);
    }
    return outcome;
  }

  /** Repeats `attempt` while it certainly sends nothing. Returns the reason for the client if the time is over. */
  async #tryInTime(
    command: IdentifiedCommand,
    attempt: () => Promise<Outcome | undefined>,
  ): Promise<string | undefined> {
    const { signal } = this.#stopping;
    let failure: NotSentError | undefined;
    for (let tries = 0; !isLate(command); tries += 1) {
      const outcome = await attempt();
      if (!(outcome instanceof NotSentError)) return undefined;
      if (outcome.message === LATE) break;
      failure = outcome;
      const pauseMs = doubling(tries, FIRST_RETRY_MS, MAX_RETRY_MS);
      if (!(await sleep(pauseMs, true, { signal }).catch(() => false))) return undefined;
    }
    if (failure === undefined) return LATE;
    this.#logger.warn({ err: failure, ...namesOf(command) }, 'a command could not be sent before its sendBy');
    return `${failure.reason ?? LINE_DOWN}, ${NOT_SENT_IN_TIME}`;
  }

  async #call(command: IdentifiedCommand, sieve: Sieve = (all) => all): Promise<Outcome> {
    // The journal may have been slow, or the process suspended.
    if (isLate(command)) return new NotSentError(LATE);
    const { send, report } = this.#parts;
    const limitMs = Math.min(Date.parse(command.sendBy) - Date.now(), MAX_WAIT_MS) + MAX_CALL_MS;
    let calledAtMs: number | undefined = Date.now();
    const dated = (each: VenueReport): VenueReport =>
      calledAtMs === undefined ? each : asAnswerTo(command, calledAtMs, each);
    // The journal may not have these yet when the call ends.
    let reported: VenueReport[] = [];
    const reportOfCall: Report = (reports, position) => {
      const read = [reports].flat().map((each) => dated(readReport(each)));
      if (calledAtMs !== undefined) reported = [...reported, ...read];
      return report(calledAtMs === undefined ? read : sieve(read), position);
    };
    if (command.command === 'STATUS_REQUEST') this.checks.asking(command, calledAtMs);
    this.#noteCall(command, Infinity);
    try {
      await asStep(command, () =>
        withDeadline(send(command, reportOfCall), limitMs, `sending ${command.command}`),
      );
      return 'sent';
    } catch (error) {
      const context = { err: error, ...namesOf(command) };
      if (error instanceof NotSentError && !reported.some((each) => showsArrival(each, command))) {
        this.#logger.debug(context, 'a command could not be sent yet');
        return error;
      }
      if (command.isCheck === true) this.#logger.warn(context, 'a check of an open order has failed');
      else if (command.command === 'STATUS_REQUEST')
        this.#logger.warn(context, 'a status request has failed');
      else this.#logger.error(context, 'it is unknown whether a command reached the venue; Tekil will ask');
      return 'doubtful';
    } finally {
      calledAtMs = undefined;
      this.#noteCall(command, Date.now());
    }
  }

  #noteCall({ id, command }: IdentifiedCommand, atMs: number): void {
    if (command !== 'NEW_ORDER') return;
    this.#sentAtMs.delete(id);
    this.#sentAtMs.set(id, atMs);
    const relevantSinceMs = Date.now() - 2 * MAX_ANSWER_AGE_MS - this.#parts.declared.maxEntryDelayMs;
    for (const [oldId, oldMs] of this.#sentAtMs) {
      if (oldMs >= relevantSinceMs) return;
      this.#sentAtMs.delete(oldId);
      this.#forgottenMs = oldMs;
    }
  }

  /** Gives up a command that the venue certainly doesn't have, and tells Tekil. */
  async #drop(
    { id }: IdentifiedCommand,
    type: VenueReport['type'],
    reason: string,
    from: readonly CommandState[] = ['waiting'],
  ): Promise<void> {
    const isDropped = await this.#states.change({ id, from, to: 'dropped' });
    if (isDropped && type !== undefined) await this.#parts.report([{ id, type, reason }]);
  }
}

export function isLate({ sendBy }: Pick<IdentifiedCommand, 'sendBy'>): boolean {
  return Date.now() > Date.parse(sendBy);
}

/** Checks go on while nothing happens to an order, so they are no steps of it. */
function asStep(command: IdentifiedCommand, call: () => Promise<void>): Promise<void> {
  if (command.isCheck === true) return call();
  return step(orderWorkflowId(command), `send ${command.command} to venue`, call, {
    ...KIND.client,
    'tekil.attempt': command.attempt,
  });
}

/** A report without a time of its own belongs to the call that reports it. */
function asAnswerTo(command: IdentifiedCommand, calledAtMs: number, report: VenueReport): VenueReport {
  if (report.askedAtMs !== undefined) return report;
  const isOwn = report.type === 'STATUS' && report.id === command.orderId;
  const isCheck = report.isCheck ?? (isOwn ? command.isCheck === true : undefined);
  return { ...report, askedAtMs: calledAtMs, isCheck };
}

function showsArrival({ id, orderStatus }: VenueReport, command: IdentifiedCommand): boolean {
  return command.command === 'NEW_ORDER' && id === command.id && orderStatus !== 'UNKNOWN';
}

function namesOf({ command, accountId, clientOrderId, attempt }: IdentifiedCommand): object {
  return { command, accountId, clientOrderId, attempt };
}
