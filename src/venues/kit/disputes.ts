import { decimalField } from '../../contracts/fields';
import { AWAITED_TOTAL, CHECKED_TOTAL } from '../../contracts/set-aside-report';
import { decimalText } from '../../domain/decimal';
import type { Declarations } from './adapter-options';
import { awaitedTotal, checkedTotal, disputeOf, openDoubts } from './doubts';
import { heldFills, questionAboutHeld } from './held-fills';
import type { OrderChange, OrderRecord } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { changeOf } from './report-batch';
import { sumOfFills } from './report-checks';
import { NO_STATEMENT, setAside, type StoredReport } from './venue-report';

/** Decides the next step for orders whose books may differ from the venue's: a status request, and then an operator. */

/** A report can overtake those that explain it. They have this long before the venue is asked. */
export const ASK_AFTER_MS = 1_000;
/** The time for the reports that explain an answer. */
const GRACE_MS = 5_000;
const ANSWER_TIMEOUT_MS = 20_000;
/** A question is lost if the connection breaks or the process ends. */
const MAX_TRIES = 2;
/** Maximum number of questions while one doubt stays open. Each answer may raise another doubt in other words. */
const MAX_QUESTIONS_PER_DOUBT = 4;
/** Per call, so that the questions after a gap leave room for orders. */
const MAX_QUESTIONS = 10;

interface Steps {
  readonly reports: StoredReport[];
  /** The disputes that are over. */
  readonly changes: OrderChange[];
  readonly questions: IdentifiedCommand[];
  /** The age at which each waiting dispute has its next step, unless a report comes first. */
  readonly waitsMs: Map<string, number>;
}

/** @param agesMs the time since each order's dispute began, or since the last question about it */
export function pursueDisputes(
  orders: readonly OrderRecord[],
  agesMs: ReadonlyMap<string, number>,
  declared: Declarations,
): Steps {
  const steps: Steps = { reports: [], changes: [], questions: [], waitsMs: new Map() };
  for (const order of orders) {
    const { orderId, commands } = order;
    const ageMs = agesMs.get(orderId) ?? 0;
    const awaited = awaitedQuestion(order, ageMs, declared);
    if (awaited === undefined) steps.reports.push(...setHeldAside(order, declared));
    const fault = awaited ?? disputeOf(order, declared);
    if (fault === undefined) {
      steps.changes.push(changeOf(order, false));
      continue;
    }
    const { step, afterMs } = nextStep(fault, order, declared);
    if (ageMs < afterMs) steps.waitsMs.set(orderId, afterMs);
    else if (step === 'set aside' || commands[0] === undefined) {
      const raw = JSON.stringify({
        id: orderId,
        [AWAITED_TOTAL]: awaitedTotal(order, declared),
        [CHECKED_TOTAL]: checkedTotal(order, declared),
      });
      steps.reports.push(setAside({ id: orderId, raw }, fault, order, declared.source));
      steps.changes.push(changeOf(order, false));
    } else if (steps.questions.length < MAX_QUESTIONS) {
      steps.questions.push({ ...commands[0], id: orderId });
      steps.reports.push({ orderId, statement: { ...NO_STATEMENT, question: fault } });
    }
  }
  return steps;
}

/** The question about held fills, as long as they wait for its answer. */
function awaitedQuestion(order: OrderRecord, ageMs: number, declared: Declarations): string | undefined {
  const question = questionAboutHeld(order, declared);
  if (question === undefined || order.commands.length === 0) return undefined;
  const { step, afterMs } = nextStep(question, order, declared);
  return step === 'ask' || ageMs < afterMs ? question : undefined;
}

function setHeldAside(order: OrderRecord, { source }: Declarations): StoredReport[] {
  const notices = heldFills(order)
    .filter(({ isSetAside }) => !isSetAside)
    .map(({ report, mayBeListed }) => {
      const quantity = decimalField.parse(report.quantity);
      const fault = `a fill of ${quantity} does not fit the filled total that the venue states; it may repeat a trade with another id`;
      if (mayBeListed !== true) return setAside(report, fault, order, source);
      // The notice ends if a later answer proves the fill.
      const total = decimalText(sumOfFills(order).plus(quantity));
      const raw = JSON.stringify({ [AWAITED_TOTAL]: total, ...report });
      return setAside({ ...report, raw }, fault, order, source);
    });
  const statement = { ...NO_STATEMENT, setsHeldAside: true };
  return notices.length === 0 ? [] : [...notices, { orderId: order.orderId, statement }];
}

function nextStep(
  fault: string,
  order: OrderRecord,
  declared: Declarations,
): { readonly step: 'ask' | 'set aside'; readonly afterMs: number } {
  const { statements } = order;
  const [oldest] = openDoubts(order, declared);
  const since = oldest === undefined ? [] : statements.slice(statements.indexOf(oldest));
  if (since.filter(({ question }) => question !== undefined).length >= MAX_QUESTIONS_PER_DOUBT)
    return { step: 'set aside', afterMs: ANSWER_TIMEOUT_MS };
  const tries = statements.filter(({ question }) => question === fault).length;
  if (tries === 0 && declared.takesStatusRequests) return { step: 'ask', afterMs: 0 };
  // One answer is enough. Otherwise an answer that repeats the fault would lead to the next question.
  const later = statements.slice(statements.findIndex(({ question }) => question === fault));
  const isUnanswered = tries > 0 && !later.some(({ type }) => type === 'STATUS');
  if (!isUnanswered) return { step: 'set aside', afterMs: GRACE_MS };
  return { step: tries < MAX_TRIES ? 'ask' : 'set aside', afterMs: ANSWER_TIMEOUT_MS };
}
