import { decimalField } from '../../contracts/fields';
import { decimal, decimalText, type Decimal } from '../../domain/decimal';
import { REPORTED_STATUSES, type ReportedStatus } from '../../domain/execution';
import type { Declarations } from './adapter-options';
import { checkRepetitions, contradictsTotals, explainsTotals } from './held-fills';
import type { OrderRecord } from './journal';
import { orderStateOf } from './order-state';
import { checkStatements, comparableTotal, highest, statementOf, sumOfFills } from './report-checks';
import { NO_STATEMENT, type Doubt, type Statement, type VenueReport } from './venue-report';

/** Finds what a report says that the books don't show. The venue is asked about such a doubt, and then an operator. */

/** The effect of a report. `stored`: it is neither published nor the repetition of an execution. */
export type Effect = 'published' | 'repeated' | 'stored';

/** Tekil and `checkStatements` wait for the fills that these announce. */
const ANNOUNCING: ReadonlySet<VenueReport['type']> = new Set(['FILL', 'STATUS', 'CANCELLED', 'EXPIRED']);

/** The new doubts in a report. @param order contains the report already */
export function doubtsOf(report: VenueReport, effect: Effect, order: OrderRecord): Doubt[] {
  const { type, doubt: text } = report;
  // Nothing can be missing from an order that goes on to be filled completely.
  const until = fits('FILLED', order) ? {} : { status: 'FILLED' as const };
  const kind = {
    ...(type === 'STATUS' && { isOfAnswer: true }),
    ...(report.isDoubtOfCancel === true && ofCancel(order)),
  };
  const doubts = [
    text === undefined ? undefined : { text, ...until, ...kind },
    doubtOfStatus(report, effect, order),
    doubtOfTotal(report, effect, order) ?? doubtOfSequence(report, effect, order),
  ].filter((doubt) => doubt !== undefined);
  // An answer that raises a doubt again hasn't settled it. Any other report that does so is a repetition.
  if (type === 'STATUS') return doubts;
  return doubts.filter((doubt) => !order.statements.some((each) => each.doubt?.text === doubt.text));
}

function ofCancel({ commands }: OrderRecord): Pick<Doubt, 'cancelledAfter'> {
  const attempts = commands.filter(({ command }) => command === 'REPLACE').map(({ attempt }) => attempt);
  return { cancelledAfter: Math.max(0, ...attempts) };
}

/** The reason why the books of an order may differ from the venue's; undefined if there is none. */
export function disputeOf(order: OrderRecord, declared: Declarations): string | undefined {
  const repetition = checkRepetitions(order);
  const faultOf = (isExplained: boolean): string | undefined => {
    const open = openDoubts(order, declared, isExplained).at(-1);
    const faults = [open?.doubt?.text, checkStatements(order, isExplained), repetition].filter(
      (fault) => fault !== undefined,
    );
    return faults.length === 0 ? undefined : faults.join('; ');
  };
  // The search for an explanation is slow, and few orders need one.
  const fault = faultOf(false);
  return fault !== undefined && explainsTotals(order) ? faultOf(true) : fault;
}

/** The total that the fills must reach, if nothing else is disputed. */
export function awaitedTotal(order: OrderRecord, declared: Declarations): string | undefined {
  const stated = statedTotal(order);
  const { terms } = orderStateOf(order);
  const fillsOrder = terms !== undefined && stated.gte(terms.quantity);
  const endsDoubts = openDoubts(order, declared).every(
    ({ doubt }) => doubt?.total !== undefined || (doubt?.status === 'FILLED' && fillsOrder),
  );
  const isUnknown = order.statements.some(({ status }) => status === 'UNKNOWN');
  if (!endsDoubts || isUnknown || checkRepetitions(order) !== undefined) return undefined;
  return stated.gt(sumOfFills(order)) ? decimalText(stated) : undefined;
}

/**
 * The total that the fills must have reached before a check that agrees ends the dispute; undefined if no check can. A lower total
 * doesn't take back an earlier one, unless a booked bust or correction explains it.
 */
export function checkedTotal(order: OrderRecord, declared: Declarations): string | undefined {
  if (!isCheckable(order, declared)) return undefined;
  const amended = sumOfFills(order).minus(orderStateOf(order).filled);
  return decimalText(highest([statedTotal(order).minus(highest([amended]))]));
}

function isCheckable(order: OrderRecord, declared: Declarations): boolean {
  const isOfAnswer = ({ doubt }: Statement): boolean => doubt?.isOfAnswer === true;
  return declared.takesStatusRequests && !openDoubts(order, declared).some(isOfAnswer);
}

/** True if the answer to a check states what the journal has, and so ends a dispute. */
export function isSettledByCheck(answer: VenueReport, order: OrderRecord, declared: Declarations): boolean {
  const { status, filled } = orderStateOf(order);
  const total = decimalField.safeParse(answer.cumulativeQuantity).data;
  if (answer.orderStatus !== status || total === undefined || !filled.eq(total)) return false;
  const dispute = disputeOf(order, declared);
  if (dispute === undefined || !isCheckable(order, declared)) return false;
  const statements = [...order.statements, { ...NO_STATEMENT, ...statementOf(answer, order) }];
  return disputeOf({ ...order, statements }, declared) !== dispute;
}

/**
 * The highest total that the venue has stated, counted like `Statement.total`. FILLED without one states the order's quantity, until
 * the venue answers LIVE.
 */
function statedTotal(order: OrderRecord): Decimal {
  const whole = orderStateOf(order).terms?.quantity ?? '0';
  const lastLive = order.statements.findLastIndex(
    ({ type, status }) => type === 'STATUS' && status === 'LIVE',
  );
  return highest(
    order.statements.map(({ total, doubt, status }, index) =>
      decimal(total ?? doubt?.total ?? (status === 'FILLED' && index > lastLive ? whole : '0')),
    ),
  );
}

/**
 * The total of an ended order, if neither its fills nor a published end reach it.
 * @param answer without a total of its own, it stands for the highest one that the venue has stated before
 */
export function unpublishedTotal(answer: VenueReport, order: OrderRecord): string | undefined {
  const { filled } = orderStateOf(order);
  const published = order.executions.flatMap(({ cumulativeQuantity }) => cumulativeQuantity ?? []);
  const own =
    answer.orderStatus === 'UNKNOWN' ? undefined : decimalField.safeParse(answer.cumulativeQuantity).data;
  if (own === undefined && (published.length > 0 || !lacksFills(order))) return undefined;
  const total = own === undefined ? statedTotal(order).minus(sumOfFills(order)).plus(filled) : decimal(own);
  return [filled, ...published].every((known) => total.gt(known)) ? decimalText(total) : undefined;
}

/** True if the venue has stated a total that the fills don't reach, or has called the order filled without them. */
export function lacksFills(order: OrderRecord): boolean {
  const { statements } = order;
  if (statements.some(({ status }) => status === 'FILLED') && !fits('FILLED', order)) return true;
  const sum = sumOfFills(order);
  const ahead = statements.filter(({ total, doubt }) => sum.lt(total ?? doubt?.total ?? '0'));
  if (ahead.length === 0) return false;
  // The total of a trade is too high if a later bust has overtaken it.
  return ahead.some(({ type, doubt }) => type !== 'FILL' && !doubt?.isOfTrade) || !explainsTotals(order);
}

/** The statements with a doubt that neither the books nor an answer have ended, the oldest first. */
export function openDoubts(
  order: OrderRecord,
  { takesStatusRequests }: Declarations,
  isExplained = explainsTotals(order),
): Statement[] {
  const { statements } = order;
  return statements.filter(({ doubt }, index) => {
    if (doubt === undefined || isResolved(doubt, order) || (doubt.isOfTrade === true && isExplained))
      return false;
    return !(takesStatusRequests && statements.slice(index).some((each) => settles(each, doubt, order)));
  });
}

/** True if the books have come to show what the venue had said. */
function isResolved({ status, total, filled, cancelledAfter }: Doubt, order: OrderRecord): boolean {
  if (cancelledAfter !== undefined) return fits('CANCELLED', order) || isReplacedAfter(cancelledAfter, order);
  if (filled !== undefined) return orderStateOf(order).filled.eq(filled);
  if (total !== undefined) return sumOfFills(order).gte(total);
  return status !== undefined && fits(status, order);
}

/** No venue replaces an order that it has cancelled. */
function isReplacedAfter(earlier: number, { executions }: OrderRecord): boolean {
  return executions.some(({ type, attempt = 0 }) => type === 'REPLACED' && attempt > earlier);
}

/** "Unknown order" confirms an end, but no total. For an open order, `checkStatements` judges it. */
function settles({ type, status }: Statement, { total }: Doubt, order: OrderRecord): boolean {
  if (type !== 'STATUS') return false;
  return status !== 'UNKNOWN' || (total === undefined && (order.isOpen || endOf(order) !== undefined));
}

function doubtOfStatus(report: VenueReport, effect: Effect, order: OrderRecord): Doubt | undefined {
  const { id, type, executedAt } = report;
  const status = type === 'NEW' ? 'LIVE' : REPORTED_STATUSES.find((each) => each === report.orderStatus);
  if (status === undefined || fits(status, order)) return undefined;
  // Tekil itself judges the answers that it gets.
  if (type === 'STATUS' ? effect === 'published' : isOld(report, effect, order)) return undefined;
  const when = type === 'STATUS' || executedAt === undefined ? '' : ` at ${executedAt}`;
  const booked = endOf(order) ?? 'open';
  const text = `the venue reports ${id} as ${status}${when}, but the order is ${booked}`;
  return { text, status, ...(status === 'CANCELLED' && ofCancel(order)) };
}

function doubtOfTotal(report: VenueReport, effect: Effect, order: OrderRecord): Doubt | undefined {
  const { type, cumulativeQuantity, orderStatus } = report;
  const stated = decimalField.safeParse(cumulativeQuantity).data;
  if (stated === undefined || orderStatus === 'UNKNOWN') return undefined;
  const { filled } = orderStateOf(order);
  const text = `the venue reports a filled total of ${stated}, but its trades add up to ${decimalText(filled)}`;
  const isOfTrade = isNewTrade(report, effect);
  if (filled.lt(stated)) {
    // The total in a repetition may contain a trade that was busted since.
    const isExplained = effect === 'repeated' ? sumOfFills(order).gte(stated) : ANNOUNCING.has(type);
    return isExplained ? undefined : { text, total: decimalText(comparableTotal(stated, order)), isOfTrade };
  }
  if (filled.eq(stated) || mayBeLower(report, effect, order)) return undefined;
  return { text, filled: stated, isOfTrade };
}

/** Fills overtake each other, and `checkStatements` compares the total of an order that has ended. */
function mayBeLower(report: VenueReport, effect: Effect, order: OrderRecord): boolean {
  const { type, orderStatus } = report;
  if (type === 'STATUS') return orderStatus !== 'LIVE';
  return type === 'FILL' || (!isNewTrade(report, effect) && isOld(report, effect, order));
}

function isNewTrade({ type }: VenueReport, effect: Effect): boolean {
  return effect === 'published' && (type === 'FILL' || type === 'BUST' || type === 'CORRECT');
}

function doubtOfSequence(report: VenueReport, effect: Effect, order: OrderRecord): Doubt | undefined {
  return isNewTrade(report, effect) && contradictsTotals(order)
    ? { text: 'the filled totals that the venue reports do not follow from its trades', isOfTrade: true }
    : undefined;
}

/** True if a report is about an earlier state: it repeats an execution, or a later one has overtaken it. */
function isOld({ id, type, executedAt }: VenueReport, effect: Effect, order: OrderRecord): boolean {
  const timeMs = Date.parse(executedAt ?? '');
  if (order.executions.some((each) => Date.parse(each.executedAt) > timeMs)) return true;
  if (type !== 'NEW') return effect === 'repeated';
  // All acknowledgements of an order have one execution id, also that of a replacement which the venue enters as a new order.
  const first = order.executions.find((each) => each.type === type)?.executedAt ?? '';
  const isAnother = effect === 'repeated' && timeMs > Date.parse(first);
  return id === order.orderId && !isAnother;
}

function fits(status: ReportedStatus, order: OrderRecord): boolean {
  if (status === 'LIVE') return endOf(order) === undefined;
  const { terms, filled } = orderStateOf(order);
  if (status !== 'FILLED') return orderStateOf(order).status !== 'LIVE' || endOf(order) !== undefined;
  // The venue may still call an order filled after a bust.
  return terms === undefined || filled.gte(terms.quantity) || sumOfFills(order).gte(terms.quantity);
}

/** How the order has ended as far as Tekil was told, by an execution or by an answer. */
function endOf(order: OrderRecord): ReportedStatus | undefined {
  const { status } = orderStateOf(order);
  // Venues also reject duplicates of an order that they work.
  const isWorked =
    status === 'REJECTED' && order.executions.some(({ type }) => type === 'NEW' || type === 'FILL');
  if (status !== 'LIVE' && !isWorked) return status;
  return order.statements
    .map(({ type, status: stated, concluded = stated }) => (type === 'STATUS' ? concluded : undefined))
    .findLast((answer) => answer === 'CANCELLED' || answer === 'EXPIRED');
}
