import { answeredCommand, type Execution } from './execution';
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
 * what that means for the order. docs/venue-adapters.md describes the same rules for venue adapters.
 */

/** The latest attempt of one command. Attempt 0 means that the command was never wanted. */
export interface CommandAttempt {
  readonly attempt: number;
  readonly state: CommandState;
  /** Until the command is sent, its `sendBy`. Afterwards, the time at which its answer is overdue. */
  readonly dueMs: number;
}

export interface CommandLedger {
  readonly attempts: Readonly<Record<CommandName, CommandAttempt>>;
  /** The highest cancel attempt that a client has requested; 0 if none. */
  readonly cancelRequested: number;
  /** An open question about the order's status; absent if there is none. */
  readonly question?: Reminder;
  /** When a live order must end; absent if it has no expiry. */
  readonly expiry?: Reminder;
}

/** Something that is repeated, with growing pauses, until it has succeeded. */
interface Reminder {
  /** The time of the next try. */
  readonly atMs: number;
  /** How many tries there were. */
  readonly tries: number;
}

/** What doesn't change during the life of an order. */
export interface CommandRules {
  /** Time within which a replacement must be sent. */
  readonly sendWindowMs: number;
  /** Time within which the venue must answer. */
  readonly answerTimeoutMs: number;
  /** What Tekil does when a live order expires: a good-till-date order is cancelled, a day order is asked about. */
  readonly atExpiry: 'CANCEL' | 'STATUS_REQUEST';
}

/** Cancels and status requests are useful at any time, so they may wait for a server that is down. */
const PATIENT_WINDOW_MS = 3_600_000;
const FIRST_PAUSE_MS = 5_000;
const MAX_PAUSE_MS = 3_600_000;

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

/** Applies the time that has passed, and returns the next step. */
export function planStep(
  before: CommandLedger,
  rules: CommandRules,
  nowMs: number,
): { readonly ledger: CommandLedger; readonly step: CommandStep } {
  const ledger = askIfDue(withOverdue(before, nowMs), rules, nowMs);
  return { ledger, step: nextStep(ledger, rules, nowMs) };
}

function withOverdue(before: CommandLedger, nowMs: number): CommandLedger {
  return VENUE_COMMANDS.reduce((ledger, command) => {
    const attempt = ledger.attempts[command];
    return isInFlight(attempt) && nowMs >= attempt.dueMs ? withEvent(ledger, command, 'OVERDUE') : ledger;
  }, before);
}

/** Begins the next status request if there is an open question and no status request is in flight. */
function askIfDue(before: CommandLedger, { atExpiry }: CommandRules, nowMs: number): CommandLedger {
  const ledger =
    atExpiry === 'STATUS_REQUEST' && isDue(before.expiry, nowMs)
      ? { ...withQuestion(before, nowMs), expiry: nextTry(before.expiry, nowMs) }
      : before;
  const { attempt, state } = ledger.attempts.STATUS_REQUEST;
  if (!isDue(ledger.question, nowMs) || state !== 'closed') return ledger;
  const next = { attempt: attempt + 1, state: 'wanted', dueMs: nowMs + PATIENT_WINDOW_MS } as const;
  return { ...withAttempt(ledger, 'STATUS_REQUEST', next), question: nextTry(ledger.question, nowMs) };
}

function nextStep(ledger: CommandLedger, rules: CommandRules, nowMs: number): CommandStep {
  const { attempts, cancelRequested, expiry } = ledger;
  const { CANCEL } = attempts;
  const isRequested = cancelRequested > CANCEL.attempt;
  const isExpired = rules.atExpiry === 'CANCEL' && isDue(expiry, nowMs);
  const end = endOfUnsentOrder(attempts.NEW_ORDER, isRequested, isExpired) ?? nextGivenUp(attempts);
  if (end !== undefined) return end;
  if ((isRequested || isExpired) && CANCEL.state === 'closed') {
    return { do: 'request cancel', attempt: isRequested ? cancelRequested : CANCEL.attempt + 1 };
  }
  return nextPublication(attempts) ?? { do: 'wait', untilMs: nextDue(ledger) };
}

function endOfUnsentOrder(
  { state }: CommandAttempt,
  isCancelled: boolean,
  isExpired: boolean,
): CommandStep | undefined {
  if (state === 'wanted' && isCancelled) {
    return { do: 'end', status: 'CANCELLED', reason: 'cancelled before it was sent to the venue' };
  }
  return state === 'unsent' || (state === 'wanted' && isExpired)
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

/** A cancel goes first. It makes it pointless to send the order again, if that is still in doubt. */
function nextPublication(attempts: CommandLedger['attempts']): CommandStep | undefined {
  const isCancelled = isInFlight(attempts.CANCEL);
  const command = (['CANCEL', 'NEW_ORDER', 'REPLACE', 'STATUS_REQUEST'] as const).find(
    (name) => isUnpublished(attempts[name]) && !(name === 'NEW_ORDER' && isCancelled),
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
  if (expiry !== undefined && !isInFlight(attempts.CANCEL)) times.push(expiry.atMs);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** A client requests a cancel. Requests for the same attempt are one request. */
export function withCancelRequest(ledger: CommandLedger, attempt: number): CommandLedger {
  return { ...ledger, cancelRequested: Math.max(ledger.cancelRequested, attempt) };
}

/**
 * The database has recorded a cancel request, or knows that this attempt is over.
 * @param latest the latest attempt that the database knows
 */
export function withRecordedCancel(
  ledger: CommandLedger,
  latest: { readonly attempt: number; readonly isPending: boolean },
  nowMs: number,
): CommandLedger {
  const next = withAttempt(ledger, 'CANCEL', {
    attempt: latest.attempt,
    state: latest.isPending ? 'wanted' : 'closed',
    dueMs: nowMs + PATIENT_WINDOW_MS,
  });
  return isDue(ledger.expiry, nowMs) ? { ...next, expiry: nextTry(ledger.expiry, nowMs) } : next;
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
 */
export function withGivenUp(
  ledger: CommandLedger,
  command: CommandName,
  isAcknowledged: boolean,
  nowMs: number,
): CommandLedger {
  if (command === 'NEW_ORDER' && isAcknowledged) return withAcknowledgement(ledger, true);
  const next = withEvent(ledger, command, 'RECORDED');
  // An unanswered status request leaves its question open, so it is repeated.
  return command === 'STATUS_REQUEST' ? next : withQuestion(next, nowMs);
}

/** What the ledger needs to know when executions have been applied. */
interface Arrival {
  readonly isAcknowledged: boolean;
  readonly nowMs: number;
  /** Called if the venue may have answered before the event that raised the present question. Returns true to ask again. */
  readonly asksAgain: () => boolean;
  /** Called with the answer to a status request. Returns true if the order should have ended, so the question stays open. */
  readonly keepsAsking: (answer: Execution['orderStatus']) => boolean;
}

/** Applies what the venue has reported about a live order. */
export function withExecutions(
  before: CommandLedger,
  executions: readonly Pick<Execution, 'type' | 'attempt' | 'orderStatus'>[],
  arrival: Arrival,
): CommandLedger {
  return executions.reduce(
    (ledger, execution) => withExecution(ledger, execution, arrival),
    withAcknowledgement(before, arrival.isAcknowledged),
  );
}

export function withAcknowledgement(ledger: CommandLedger, isAcknowledged: boolean): CommandLedger {
  return isAcknowledged ? withEvent(ledger, 'NEW_ORDER', 'ANSWERED') : ledger;
}

function withExecution(
  ledger: CommandLedger,
  { type, attempt, orderStatus }: Pick<Execution, 'type' | 'attempt' | 'orderStatus'>,
  arrival: Arrival,
): CommandLedger {
  // The order is still live, so the venue had acknowledged it before. One of the two reports is wrong.
  if (type === 'REJECTED') return withQuestion(ledger, arrival.nowMs);
  const command = answeredCommand(type);
  if (command === undefined || ledger.attempts[command].attempt !== attempt) return ledger;
  if (ledger.attempts[command].state === 'closed') return ledger;
  const next = withEvent(ledger, command, 'ANSWERED');
  if (type === 'STATUS') return withStatus(next, orderStatus, arrival);
  // A venue that refuses a change has usually filled the order already, and that fill may not have arrived.
  return type === 'REPLACED' ? next : withQuestion(next, arrival.nowMs);
}

function withStatus(
  ledger: CommandLedger,
  answer: Execution['orderStatus'],
  { asksAgain, keepsAsking }: Arrival,
): CommandLedger {
  const staysOpen = (ledger.question?.tries === 0 && asksAgain()) || keepsAsking(answer);
  return staysOpen ? ledger : withoutQuestion(ledger);
}

/**
 * True if the venue must be asked about an order that is still open after these executions. It may not have put the quantity of a
 * busted fill back, and an end that it has reported contradicts another report.
 */
export function raiseDoubt(executions: readonly Pick<Execution, 'type'>[]): boolean {
  return executions.some(({ type }) => DOUBTFUL.has(type));
}

const DOUBTFUL: ReadonlySet<Execution['type']> = new Set(['BUST', 'CORRECT', 'CANCELLED', 'EXPIRED']);

function withEvent(ledger: CommandLedger, command: CommandName, event: CommandEvent): CommandLedger {
  const attempt = ledger.attempts[command];
  return withAttempt(ledger, command, { ...attempt, state: COMMAND_TABLE[attempt.state][event] });
}

/** Gives a status request that was never published another number. */
export function withStatusRequestNumber(ledger: CommandLedger, attempt: number): CommandLedger {
  return withAttempt(ledger, 'STATUS_REQUEST', { ...ledger.attempts.STATUS_REQUEST, attempt });
}

function withAttempt(ledger: CommandLedger, command: CommandName, attempt: CommandAttempt): CommandLedger {
  return { ...ledger, attempts: { ...ledger.attempts, [command]: attempt } };
}

/** The venue is asked for the order's status as soon as possible from this time on. */
export function withQuestion(ledger: CommandLedger, atMs: number): CommandLedger {
  return { ...ledger, question: { atMs, tries: 0 } };
}

function withoutQuestion({ question, ...ledger }: CommandLedger): CommandLedger {
  return ledger;
}

function isUnpublished({ state }: CommandAttempt): boolean {
  return state === 'wanted' || state === 'doubtful';
}

/** True while the command may still be sent or answered. */
function isInFlight(attempt: CommandAttempt): boolean {
  return isUnpublished(attempt) || attempt.state === 'sent';
}

function isDue(reminder: Reminder | undefined, nowMs: number): reminder is Reminder {
  return reminder !== undefined && nowMs >= reminder.atMs;
}

/** The next try comes after a pause that doubles each time. */
function nextTry({ tries }: Reminder, nowMs: number): Reminder {
  const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** tries, MAX_PAUSE_MS);
  return { atMs: nowMs + pauseMs, tries: tries + 1 };
}
