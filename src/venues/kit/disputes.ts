import type { Declarations } from './adapter-options';
import { disputeOf } from './doubts';
import type { OrderChange, OrderRecord } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { changeOf } from './report-batch';
import { NO_STATEMENT, setAside, type StoredReport } from './venue-report';

/** Decides the next step for orders whose books may differ from the venue's: a status request, and then an operator. */

/** A report can overtake those that explain it. They have this long before the venue is asked. */
export const ASK_AFTER_MS = 1_000;
/** The time for the reports that explain an answer. */
const GRACE_MS = 5_000;
const ANSWER_TIMEOUT_MS = 20_000;
/** A question is lost if the connection breaks or the process ends. */
const MAX_TRIES = 2;
/** Per call, so that the questions after a gap leave room for orders. */
const MAX_QUESTIONS = 10;

interface Steps {
  readonly reports: StoredReport[];
  /** The disputes that are over. */
  readonly changes: OrderChange[];
  readonly questions: IdentifiedCommand[];
}

/** @param agesMs the time since each order's dispute began, or since the last question about it */
export function pursueDisputes(
  orders: readonly OrderRecord[],
  agesMs: ReadonlyMap<string, number>,
  declared: Declarations,
): Steps {
  const steps: Steps = { reports: [], changes: [], questions: [] };
  for (const order of orders) {
    const { orderId, commands } = order;
    const fault = disputeOf(order, declared);
    if (fault === undefined) {
      steps.changes.push(changeOf(order, false));
      continue;
    }
    const step = nextStep(fault, order, agesMs.get(orderId) ?? 0, declared);
    if (step === 'wait') continue;
    if (step === 'set aside' || commands[0] === undefined) {
      steps.reports.push(setAside({ id: orderId }, fault, order, declared.source));
      steps.changes.push(changeOf(order, false));
    } else if (steps.questions.length < MAX_QUESTIONS) {
      steps.questions.push({ ...commands[0], id: orderId });
      steps.reports.push({ orderId, statement: { ...NO_STATEMENT, question: fault } });
    }
  }
  return steps;
}

function nextStep(
  fault: string,
  { statements }: OrderRecord,
  ageMs: number,
  { takesStatusRequests }: Declarations,
): 'ask' | 'wait' | 'set aside' {
  const tries = statements.filter(({ question }) => question === fault).length;
  if (tries === 0 && takesStatusRequests) return 'ask';
  // One answer is enough. Otherwise an answer that repeats the fault would lead to the next question.
  const later = statements.slice(statements.findIndex(({ question }) => question === fault));
  const isUnanswered = tries > 0 && !later.some(({ type }) => type === 'STATUS');
  if (ageMs < (isUnanswered ? ANSWER_TIMEOUT_MS : GRACE_MS)) return 'wait';
  return isUnanswered && tries < MAX_TRIES ? 'ask' : 'set aside';
}
