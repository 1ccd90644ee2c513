import { effectiveTrade } from './amendment';
import { decimal, largest, smallest, ZERO, type Decimal } from './decimal';
import {
  isEndedByOperator,
  isLater,
  reportedEnd,
  type FillHistory,
  type OrderFacts,
  type VenueReports,
} from './order-state';

/**
 * The quantity that the venue has stated as traded, and whose fills haven't arrived. It reduces what may still be placed, and never
 * enlarges an order. Groups, closes, close-outs and limits all read it from `orders.missing_quantity`.
 *
 * The venue's total travels in an end, not in a `STATUS`, for which the contract of executions allows no total.
 */
export function missingQuantity(order: OrderFacts): Decimal {
  return largest(ZERO, missingFromTotal(order), missingFromFilled(order));
}

/** True if fills may be missing. A total above the books counts even if a bust explains it: that trade may have been entered again. */
export function lacksFills(order: OrderFacts): boolean {
  return order.cumulativeQuantity.lt(order.reports.filledQuantity ?? '0') || missingQuantity(order).gt(ZERO);
}

/** True if the venue has said that the order has traded, other than by its fills. */
export function statesTrades({ answers, filledQuantity = '0' }: VenueReports): boolean {
  return answers?.FILLED !== undefined || filledQuantity !== '0';
}

/** A total contains what later busts and corrections take away, but not what earlier ones have taken. */
function missingFromTotal(order: OrderFacts): Decimal {
  const { filledQuantity, filledAt } = order.reports;
  // Some venues never amend their total, or date a bust like its trade.
  if (filledQuantity === undefined || sumOfFills(order, ({ fill }) => fill.quantity).eq(filledQuantity))
    return ZERO;
  const asStated = (history: FillHistory): Decimal => {
    if (filledAt === undefined) return largestQuantity(history);
    const amendments = history.amendments.filter(({ executedAt: at }) => isLater({ at: filledAt }, { at }));
    return largest(presentQuantity({ ...history, amendments }), presentQuantity(history));
  };
  return decimal(filledQuantity).minus(sumOfFills(order, asStated));
}

/** A venue may still call an order filled after a bust, and may have carried out a replacement that it hasn't answered. */
function missingFromFilled(order: OrderFacts): Decimal {
  if (!isCalledFilled(order.reports)) return ZERO;
  const stated = smallest(order.quantity, order.requestedQuantity ?? order.quantity);
  return stated.minus(sumOfFills(order, largestQuantity));
}

/** FILLED counts until the venue says something else. An end with a total, or by an operator, overrules it at any time. */
function isCalledFilled(reports: VenueReports): boolean {
  const { FILLED, LIVE, REJECTED } = reports.answers ?? {};
  if (FILLED === undefined) return false;
  const end = reportedEnd(reports);
  if (end !== undefined && (reports.filledQuantity !== undefined || isEndedByOperator(reports))) return false;
  return ![LIVE, REJECTED, end].some((report) => isLater(report, FILLED));
}

/** Adds up the fills, with `quantityOf` for the amended ones. */
function sumOfFills(order: OrderFacts, quantityOf: (history: FillHistory) => Decimal): Decimal {
  return (order.amended?.fills ?? []).reduce(
    (sum, history) => sum.minus(presentQuantity(history)).plus(quantityOf(history)),
    order.cumulativeQuantity,
  );
}

function presentQuantity({ fill, amendments }: FillHistory): Decimal {
  return effectiveTrade(fill, amendments).quantity;
}

function largestQuantity({ fill, amendments }: FillHistory): Decimal {
  return largest(fill.quantity, ...amendments.map(({ quantity = ZERO }) => quantity));
}
