import { withAttempt, withEvent, withOrderStatus, withQuestion, type CommandLedger } from './command-ledger';
import type { CommandRules } from './command-rules';
import { answeredCommand, isLateCancel, type Execution } from './execution';
import { isTerminal, type OrderStatus } from './order';

/** What the venue's reports mean for the ledger of an order's commands. */

type Report = Pick<Execution, 'type' | 'attempt' | 'orderStatus' | 'reason'>;

/**
 * Applies what the venue has reported.
 * @param status the order's status after these reports
 */
export function withExecutions(
  before: CommandLedger,
  reports: readonly Report[],
  status: OrderStatus,
  rules: CommandRules,
  nowMs: number,
): CommandLedger {
  const ledger = reports
    // The venue never saw a late cancel. The attempt stays unanswered, so it is repeated.
    .filter((each) => !isLateCancel(each))
    .reduce((next, each) => withReport(next, each, status, rules, nowMs), withOrderStatus(before, status));
  const isDoubtful = !isTerminal(status) && reports.some(({ type }) => DOUBTFUL.has(type));
  return isDoubtful ? withQuestion(ledger, nowMs) : ledger;
}

function withReport(
  ledger: CommandLedger,
  report: Report,
  status: OrderStatus,
  rules: CommandRules,
  nowMs: number,
): CommandLedger {
  const { type, attempt, orderStatus } = report;
  // The order is still live, so the venue had acknowledged it before. One of the two reports is wrong.
  if (type === 'REJECTED') return withQuestion(ledger, nowMs);
  if (isUnknownRefusal(ledger, report))
    return withQuestion(
      withAttempt(ledger, 'REPLACE', { attempt: Number(attempt), state: 'closed', dueMs: 0 }),
      nowMs,
    );
  const command = answeredCommand(type);
  if (command === undefined || ledger.attempts[command].attempt !== attempt) return ledger;
  if (ledger.attempts[command].state === 'closed') return ledger;
  const next = withEvent(ledger, command, 'ANSWERED');
  if (type === 'STATUS') return keepsAsking(next, orderStatus, status, rules) ? next : withoutQuestion(next);
  // A venue that refuses a change has usually filled the order already, and that fill may not have arrived.
  return type === 'REPLACED' ? next : withQuestion(next, nowMs);
}

/** True if the venue rejects a replacement that a group has published without the workflow. */
function isUnknownRefusal({ attempts: { REPLACE } }: CommandLedger, { type, attempt = 0 }: Report): boolean {
  return type === 'REPLACE_REJECTED' && attempt > REPLACE.attempt && REPLACE.state === 'closed';
}

/** The venue has refused this attempt; 0 if none. If it was published without the workflow, `withExecutions` has not asked about it. */
export function withRefusedCancel(ledger: CommandLedger, attempt: number, nowMs: number): CommandLedger {
  return attempt > ledger.attempts.CANCEL.attempt ? withQuestion(ledger, nowMs) : ledger;
}

/** True if the question stays open after this answer to a status request. */
function keepsAsking(
  { question }: CommandLedger,
  answer: Report['orderStatus'],
  status: OrderStatus,
  rules: CommandRules,
): boolean {
  // The venue may have answered before the event that raised the present question.
  if (question?.tries === 0) return true;
  return !isTerminal(status) && (answer === 'FILLED' || rules.endsAtOnce);
}

/**
 * The venue is asked about an order that is still open after one of these. It may not have put the quantity of a busted fill back,
 * and an end that it has reported contradicts another report.
 */
const DOUBTFUL: ReadonlySet<Execution['type']> = new Set(['BUST', 'CORRECT', 'CANCELLED', 'EXPIRED']);

export function withoutQuestion({ question, ...ledger }: CommandLedger): CommandLedger {
  return ledger;
}
