import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField } from '../../contracts/fields';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import type { OrderRecord } from './journal';
import { orderStateOf, tradesOf } from './order-state';
import { wasAtVenue } from './unknown-order';
import type { Statement, VenueReport } from './venue-report';

/** Compares what a venue states with the order and its executions. Each check returns a fault, or undefined if they agree. */

const WITH_TOTAL: ReadonlySet<VenueReport['type']> = new Set(['FILL', 'STATUS', 'CANCELLED', 'EXPIRED']);

export function checkTerms({ stated = {} }: VenueReport, order: OrderRecord): string | undefined {
  const { symbol = order.symbol, side = order.side } = stated;
  const isSameSymbol =
    symbol === order.symbol || order.commands.some(({ instrument }) => instrument?.name === symbol);
  if (isSameSymbol && side.toLowerCase() === order.side) return undefined;
  return `the report has side and symbol ${side} ${symbol}, but the order has ${order.side} ${order.symbol}`;
}

/** The statement in a report; undefined if it has none. A total that isn't a decimal string states nothing. */
export function statementOf(
  { type, orderStatus: status, cumulativeQuantity, executionId }: VenueReport,
  order: OrderRecord,
): Statement | undefined {
  const hasTotal = cumulativeQuantity !== undefined && WITH_TOTAL.has(type) && status !== 'UNKNOWN';
  const stated = hasTotal ? decimalField.safeParse(cumulativeQuantity).data : undefined;
  if (stated === undefined) return status === undefined ? undefined : { type, status, total: undefined };
  const fillId = type === 'FILL' ? executionId : undefined;
  return { type, status, total: decimalText(comparableTotal(stated, order)), fillId };
}

/** Adds what busts and corrections have taken away to a filled total that the venue states. That is unknown while their fill is missing. */
export function comparableTotal(stated: string, order: OrderRecord): Decimal {
  const fillIds = new Set(
    order.executions.flatMap(({ type, executionId }) => (type === 'FILL' ? executionId : [])),
  );
  return tradesOf(order.executions)
    .filter(({ fillId }) => fillIds.has(fillId))
    .reduce((total, { quantity }) => total.minus(quantity), sumOfFills(order).plus(stated));
}

/** The filled total after each fill, by its id. Fills that don't state it are added up in their order of arrival. */
export function totalsAfterFills({ executions, statements }: OrderRecord): Map<string, Decimal> {
  const stated = new Map(statements.toReversed().map(({ fillId, total }) => [fillId, total]));
  const totals = new Map<string, Decimal>();
  let sum = ZERO;
  for (const { type, executionId, quantity = '0' } of executions) {
    if (type !== 'FILL' || totals.has(executionId)) continue;
    sum = sum.plus(quantity);
    totals.set(executionId, decimal(stated.get(executionId) ?? decimalText(sum)));
  }
  return totals;
}

/** False for a fill for which the venue's totals have no room. */
export function hasRoom(
  { type, executionId, quantity = '0' }: ExecutionEvent,
  total: string | undefined,
  order: OrderRecord,
): boolean {
  if (type !== 'FILL' || total === undefined) return true;
  // A known id with other content is a conflict, which Tekil shows with both versions.
  if (order.executions.some((each) => each.type === type && each.executionId === executionId)) return true;
  const isTaken = order.statements.some((each) => each.type === type && each.total === total);
  // Fills can overtake each other, so the highest total counts.
  return (
    !isTaken &&
    sumOfFills(order)
      .plus(quantity)
      .lte(highestTotal([...order.statements, { total }]))
  );
}

/**
 * Finds a disagreement that reports which are still on their way could settle.
 * @param areFillsExplained true if their totals are known to be right. That of a fill is too high if a later bust has overtaken it
 */
export function checkStatements(order: OrderRecord, areFillsExplained: boolean): string | undefined {
  // Tekil itself waits for the fills that CANCELLED and EXPIRED announce.
  const statements = order.statements.filter(({ type }) => type === 'FILL' || type === 'STATUS');
  const last = statements.at(-1);
  if (last === undefined) return undefined;
  const unexplained = statements.filter(({ type }) => type !== 'FILL' || !areFillsExplained);
  const missing = highestTotal(unexplained).minus(sumOfFills(order));
  if (missing.gt(ZERO))
    return `the venue has filled ${decimalText(missing)} more than it has reported in fills`;
  if (last.status !== 'UNKNOWN') return checkFinalTotal(last, order);
  return order.isOpen && (order.isIncomplete || wasAtVenue(order))
    ? 'the venue no longer knows the order and has not reported how it ended'
    : undefined;
}

/** The total of a live order may be older than its last fill, but not that of an order that has ended. */
function checkFinalTotal({ type, status, total }: Statement, order: OrderRecord): string | undefined {
  if (type !== 'STATUS' || status === 'LIVE' || total === undefined) return undefined;
  const excess = orderStateOf(order).filled.minus(total);
  return excess.gt(ZERO)
    ? `the venue has filled ${decimalText(excess)} less than it has reported in fills`
    : undefined;
}

/** The filled quantity without regard to busts and corrections. */
export function sumOfFills({ executions }: OrderRecord): Decimal {
  return orderStateOf({ commands: [], executions: executions.filter(({ type }) => type === 'FILL') }).filled;
}

function highestTotal(statements: readonly Pick<Statement, 'total'>[]): Decimal {
  return highest(statements.map(({ total = '0' }) => decimal(total)));
}

export function highest(totals: readonly Decimal[]): Decimal {
  return totals.reduce((a, b) => (a.gte(b) ? a : b), ZERO);
}
