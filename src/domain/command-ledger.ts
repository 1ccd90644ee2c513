import type { CommandRules } from './command-rules';
import { isAcknowledged, isTerminal, type OrderStatus } from './order';
import { isDue, nextTry, type Reminder } from './reminder';
import {
  COMMAND_TABLE,
  VENUE_COMMANDS,
  type CommandEvent,
  type CommandName,
  type CommandState,
  type Publication,
} from './venue-command';

/**
 * The ledger of the commands that an order's workflow sends to the venue. It decides what to send, when to give up and
 * what that means for the order. docs/venue-commands.md describes the same rules for venue adapters.
 */

/** The latest attempt of one command. Attempt 0 means that the command was never wanted. */
export interface CommandAttempt {
  readonly attempt: number;
  readonly state: CommandState;
  /** Until the command is sent, its `sendBy`. Afterwards, the time at which its answer is overdue. */
  readonly dueMs: number;
  /** When the answer first was overdue. Present only if Tekil has then waited for its own backlog. */
  readonly overdueMs?: number;
}

export interface CommandLedger {
  readonly attempts: Readonly<Record<CommandName, CommandAttempt>>;
  /** The highest cancel attempt that the workflow was told to pursue; 0 if none. */
  readonly cancelRequested: number;
  /** An open question about the order's status; absent if there is none. */
  readonly question?: Reminder;
  /** When the venue is asked about a day order that is still open; absent for any other order. */
  readonly expiry?: Reminder;
}

/** Cancels and status requests are useful at any time, so they may wait for a server that is down. */
export const PATIENT_WINDOW_MS = 3_600_000;

const NEVER: CommandAttempt = { attempt: 0, state: 'closed', dueMs: 0 };

/** The ledger of a new order. */
export function newLedger(order: { readonly sendByMs: number; readonly expiresMs?: number }): CommandLedger {
  return {
    attempts: {
      NEW_ORDER: { attempt: 1, state: 'wanted', dueMs: order.sendByMs },
      CANCEL: NEVER,
      REPLACE: NEVER,
      STATUS_REQUEST: NEVER,
    },
    cancelRequested: 0,
    ...(order.expiresMs === undefined ? {} : { expiry: { atMs: order.expiresMs, tries: 0 } }),
  };
}

/** What the workflow does next. */
export type CommandStep =
  | {
      readonly do: 'publish';
      readonly command: CommandName;
      readonly attempt: number;
      readonly sendByMs: number;
      /** False as long as Kafka certainly doesn't have the command. */
      readonly isDoubtful: boolean;
    }
  /** The order never left Tekil, so it ends without the venue. */
  | { readonly do: 'end'; readonly status: 'CANCELLED' | 'EXPIRED'; readonly reason: string }
  /** Record a cancel request, which is sent afterwards. */
  | { readonly do: 'request cancel'; readonly attempt: number }
  /** Record that a command was never sent or got no answer. */
  | {
      readonly do: 'give up';
      readonly command: CommandName;
      readonly attempt: number;
      readonly sent: boolean;
    }
  | { readonly do: 'wait'; readonly untilMs: number | undefined };

interface Plan {
  readonly ledger: CommandLedger;
  readonly step: CommandStep;
}

/** Returns the next step for an open order, and the ledger with which that step begins. */
export function planStep(
  ledger: CommandLedger,
  status: OrderStatus,
  rules: CommandRules,
  nowMs: number,
): Plan {
  return numbered(planAt(expectEnd(ledger, status, rules), nowMs), rules, nowMs);
}

/** True if something has happened that changes what is to be done next. */
export function isObsolete(step: CommandStep, ledger: CommandLedger, nowMs: number): boolean {
  return JSON.stringify(planAt(ledger, nowMs).step) !== JSON.stringify(step);
}

/** Applies the time that has passed, and returns the next step. */
function planAt(before: CommandLedger, nowMs: number): Plan {
  const ledger = askIfDue(withOverdue(before, nowMs), nowMs);
  return { ledger, step: nextStep(ledger) };
}

/** Plans a question about an order that should end at once, but is acknowledged and open. */
function expectEnd(ledger: CommandLedger, status: OrderStatus, rules: CommandRules): CommandLedger {
  const isUnwatched = isAcknowledged(status) && ledger.question === undefined;
  return isUnwatched && rules.endsAtOnce
    ? withQuestion(ledger, rules.receivedMs + rules.answerTimeoutMs)
    : ledger;
}

/** Numbers a status request that was never published. */
function numbered(plan: Plan, rules: CommandRules, nowMs: number): Plan {
  const { ledger, step } = plan;
  const isNew = step.do === 'publish' && step.command === 'STATUS_REQUEST' && !step.isDoubtful;
  if (!isNew) return plan;
  const attempt = statusRequestNumber(step.attempt - 1, rules.receivedMs, nowMs);
  return {
    ledger: withAttempt(ledger, 'STATUS_REQUEST', { ...ledger.attempts.STATUS_REQUEST, attempt }),
    step: { ...step, attempt },
  };
}

/**
 * The number of the next status request. It isn't below the number of seconds since the order was accepted, so a workflow that
 * is started again or reset never uses a number a second time. Venue adapters would ignore it.
 */
export function statusRequestNumber(latest: number, acceptedMs: number, nowMs: number): number {
  return Math.max(latest + 1, Math.floor((nowMs - acceptedMs) / 1_000));
}

function withOverdue(before: CommandLedger, nowMs: number): CommandLedger {
  return VENUE_COMMANDS.reduce((ledger, command) => {
    const attempt = ledger.attempts[command];
    return isInFlight(attempt) && nowMs >= attempt.dueMs ? withEvent(ledger, command, 'OVERDUE') : ledger;
  }, before);
}

/** Begins the next status request if there is an open question and no status request is in flight. */
function askIfDue(before: CommandLedger, nowMs: number): CommandLedger {
  const ledger = isDue(before.expiry, nowMs)
    ? { ...withQuestion(before, nowMs), expiry: nextTry(before.expiry, nowMs) }
    : before;
  const { attempt, state } = ledger.attempts.STATUS_REQUEST;
  if (!isDue(ledger.question, nowMs) || state !== 'closed') return ledger;
  const next = { attempt: attempt + 1, state: 'wanted', dueMs: nowMs + PATIENT_WINDOW_MS } as const;
  return { ...withAttempt(ledger, 'STATUS_REQUEST', next), question: nextTry(ledger.question, nowMs) };
}

function nextStep(ledger: CommandLedger): CommandStep {
  const { attempts, cancelRequested } = ledger;
  const isRequested = cancelRequested > attempts.CANCEL.attempt;
  const end = endOfUnsentOrder(attempts.NEW_ORDER, isRequested) ?? nextGivenUp(attempts);
  if (end !== undefined) return end;
  if (isRequested && attempts.CANCEL.state === 'closed')
    return { do: 'request cancel', attempt: cancelRequested };
  return nextPublication(attempts) ?? { do: 'wait', untilMs: nextDue(ledger) };
}

function endOfUnsentOrder({ state }: CommandAttempt, isCancelled: boolean): CommandStep | undefined {
  if (state === 'wanted' && isCancelled) {
    return { do: 'end', status: 'CANCELLED', reason: 'cancelled before it was sent to the venue' };
  }
  return state === 'unsent'
    ? { do: 'end', status: 'EXPIRED', reason: 'could not be sent to the venue in time' }
    : undefined;
}

function nextGivenUp(attempts: CommandLedger['attempts']): CommandStep | undefined {
  const command = VENUE_COMMANDS.find((name) => OVERDUE_STATES.has(attempts[name].state));
  if (command === undefined) return undefined;
  const { attempt, state } = attempts[command];
  return { do: 'give up', command, attempt, sent: state === 'unanswered' };
}

const OVERDUE_STATES: ReadonlySet<CommandState> = new Set(['unsent', 'unanswered']);

/**
 * A cancel goes first, with the same exception as in the outbox. If the order is in doubt, that isn't sent again, and the cancel waits
 * until it is acknowledged or its time is over: a frozen process may still publish it.
 */
function nextPublication(attempts: CommandLedger['attempts']): CommandStep | undefined {
  if (isInFlight(attempts.CANCEL) && isUnpublished(attempts.NEW_ORDER)) return undefined;
  const command = (['CANCEL', 'NEW_ORDER', 'REPLACE', 'STATUS_REQUEST'] as const).find((name) =>
    isUnpublished(attempts[name]),
  );
  if (command === undefined) return undefined;
  const { attempt, state, dueMs } = attempts[command];
  return { do: 'publish', command, attempt, sendByMs: dueMs, isDoubtful: state === 'doubtful' };
}

function nextDue({ attempts, question, expiry }: CommandLedger): number | undefined {
  const times = VENUE_COMMANDS.map((command) => attempts[command])
    .filter(isInFlight)
    .map(({ dueMs }) => dueMs);
  if (question !== undefined && !isInFlight(attempts.STATUS_REQUEST)) times.push(question.atMs);
  if (expiry !== undefined) times.push(expiry.atMs);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** The order is accepted or refused. If the venue has acknowledged it already, the run was reset and may have forgotten a question. */
export function withAcceptance(
  before: CommandLedger,
  { status, publication }: { readonly status: OrderStatus; readonly publication?: Publication },
  rules: CommandRules,
  nowMs: number,
): CommandLedger {
  const ledger =
    publication === undefined ? before : withPublication(before, 'NEW_ORDER', publication, rules, nowMs);
  const isReset = isAcknowledged(status) && !isTerminal(status);
  return isReset ? withQuestion(ledger, nowMs) : ledger;
}

/** The workflow is told to pursue a cancel. Requests for the same attempt are one request. */
export function withCancelRequest(ledger: CommandLedger, attempt: number): CommandLedger {
  return { ...ledger, cancelRequested: Math.max(ledger.cancelRequested, attempt) };
}

/**
 * The database has recorded a cancel request, or knows that this attempt is over.
 * @param latest the latest attempt that the database knows. It has `answerBy` if it was published without the workflow
 */
export function withRecordedCancel(
  ledger: CommandLedger,
  latest: { readonly attempt: number; readonly isPending: boolean; readonly answerBy?: string },
  nowMs: number,
): CommandLedger {
  const { attempt, isPending, answerBy } = latest;
  const cancel: CommandAttempt =
    answerBy !== undefined
      ? { attempt, state: 'sent', dueMs: Date.parse(answerBy) }
      : { attempt, state: isPending ? 'wanted' : 'closed', dueMs: nowMs + PATIENT_WINDOW_MS };
  return withAttempt(ledger, 'CANCEL', cancel);
}

/** A client requests a replacement that the database has recorded. */
export function withReplacement(
  ledger: CommandLedger,
  attempt: number,
  { sendWindowMs }: CommandRules,
  nowMs: number,
): CommandLedger {
  if (attempt <= ledger.attempts.REPLACE.attempt) return ledger;
  return withAttempt(ledger, 'REPLACE', { attempt, state: 'wanted', dueMs: nowMs + sendWindowMs });
}

/** The time for a recorded replacement is over. If the ledger doesn't know it, a lost workflow task may have published it. */
export function withOverdueReplacement(
  ledger: CommandLedger,
  attempt: number,
  nowMs: number,
  isUnsent = false,
): CommandLedger {
  if (attempt <= ledger.attempts.REPLACE.attempt) return ledger;
  return withAttempt(ledger, 'REPLACE', { attempt, state: isUnsent ? 'unsent' : 'unanswered', dueMs: nowMs });
}

export function withPublication(
  ledger: CommandLedger,
  command: CommandName,
  outcome: Publication,
  { answerTimeoutMs }: CommandRules,
  nowMs: number,
): CommandLedger {
  const next = withEvent(ledger, command, outcome);
  const attempt = next.attempts[command];
  return attempt.state === 'sent'
    ? withAttempt(next, command, { ...attempt, dueMs: nowMs + answerTimeoutMs })
    : next;
}

/**
 * The database knows that a command was never sent or got no answer. The venue is asked about the order, unless it has
 * acknowledged it in the meantime: this ledger isn't told about every acknowledgement.
 * @param recorded `nextCancel` is the attempt that the database has recorded in place of an unanswered cancel
 */
export function withGivenUp(
  before: CommandLedger,
  command: CommandName,
  recorded: { readonly status: OrderStatus; readonly nextCancel?: number },
  nowMs: number,
): CommandLedger {
  const { status, nextCancel } = recorded;
  if (command === 'NEW_ORDER' && isAcknowledged(status)) return withOrderStatus(before, status);
  const closed = withEvent(before, command, 'RECORDED');
  // An unanswered status request leaves its question open, so it is repeated.
  const ledger = command === 'STATUS_REQUEST' ? closed : withQuestion(closed, nowMs);
  return nextCancel !== undefined
    ? withRecordedCancel(ledger, { attempt: nextCancel, isPending: true }, nowMs)
    : ledger;
}

/** The answer to a command may be among the reports that aren't booked yet, so it is awaited for longer. */
export function withPostponement(
  ledger: CommandLedger,
  command: CommandName,
  untilMs: number,
): CommandLedger {
  const attempt = ledger.attempts[command];
  if (attempt.state !== 'unanswered') return ledger;
  return withAttempt(ledger, command, {
    ...attempt,
    state: 'sent',
    dueMs: untilMs,
    overdueMs: overdueSince(attempt),
  });
}

export function overdueSince({ dueMs, overdueMs = dueMs }: CommandAttempt): number {
  return overdueMs;
}

/** The database has the order in this status. Whatever the venue has reported about it answers NEW_ORDER. */
export function withOrderStatus(ledger: CommandLedger, status: OrderStatus): CommandLedger {
  return isAcknowledged(status) ? withEvent(ledger, 'NEW_ORDER', 'ANSWERED') : ledger;
}

export function withEvent(ledger: CommandLedger, command: CommandName, event: CommandEvent): CommandLedger {
  const attempt = ledger.attempts[command];
  return withAttempt(ledger, command, { ...attempt, state: COMMAND_TABLE[attempt.state][event] });
}

export function withAttempt(
  ledger: CommandLedger,
  command: CommandName,
  attempt: CommandAttempt,
): CommandLedger {
  return { ...ledger, attempts: { ...ledger.attempts, [command]: attempt } };
}

/** The venue is asked for the order's status as soon as possible from this time on. */
export function withQuestion(ledger: CommandLedger, atMs: number): CommandLedger {
  return { ...ledger, question: { atMs, tries: 0 } };
}

function isUnpublished({ state }: CommandAttempt): boolean {
  return state === 'wanted' || state === 'doubtful';
}

/** True while the command may still be sent or answered. */
function isInFlight(attempt: CommandAttempt): boolean {
  return isUnpublished(attempt) || attempt.state === 'sent';
}
