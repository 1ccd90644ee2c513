import { CHECK_REASONS } from './attention';
import { decimal } from './decimal';
import type { ReportedStatus } from './execution';

/** Decides what follows from the answer to a check of an open order: nothing, one status request, or `attention`. */

export interface StatedOrder {
  /** Undefined if it proves nothing. */
  readonly status: ReportedStatus | 'UNKNOWN' | undefined;
  /** The filled total, as decimal text. */
  readonly total: string;
}

/** An answer that the books don't show. It is stored. */
export interface Difference {
  readonly stated: StatedOrder;
  readonly sinceMs: number;
  readonly requestedAtMs?: number;
  /** True once nothing further follows from it. */
  readonly isConcluded?: boolean;
  /** The reason for attention that the order has got. */
  readonly reason?: string | undefined;
}

export interface CheckedOrder {
  /** The latest answer, and the time of its check. */
  readonly answer: StatedOrder;
  readonly askedAtMs: number;
  readonly difference: Difference | null;
  readonly isOpen: boolean;
  /** The sum of what the booked fills count for. */
  readonly filled: string;
  /** The same, plus what busts and corrections have taken away. The answer may not know of those. */
  readonly everFilled: string;
  /** True if a cancel or a replacement may have crossed the check. Some venues replace an order by cancelling it. */
  readonly isCrossed: boolean;
  readonly isReplacing: boolean;
  /** True if the check was outside the trading hours, when venues may not know a resting order. */
  readonly wasMarketClosed: boolean;
}

export interface Verdict {
  readonly difference: Difference | null;
  /** True if the venue works the order, and has filled no more than is booked. */
  readonly isConfirmed?: boolean;
  readonly needsRequest?: boolean;
  /** True if the difference has just been concluded. Its reason counts even if an operator has seen the same one before. */
  readonly isNews?: boolean;
}

export interface CheckTurn {
  readonly nowMs: number;
  readonly intervalMs: number;
  /** False if the venue's rate leaves no room for a status request. */
  readonly mayRequest: boolean;
}

/** In multiples of the interval. */
export const WAITS = {
  /** For reports that are on their way. */
  reports: 0.5,
  /** For the answer to the status request, and its booking. */
  request: 2.5,
  /** Between two checks that the venue answers with "unknown order". */
  unknown: 2,
  /** For a replacement that holds up the status request. */
  replacement: 6,
} as const;

export function judgeCheck(order: CheckedOrder, turn: CheckTurn): Verdict {
  const stated = reliablePart(order);
  if (confirms(stated, order)) return { difference: null, isConfirmed: true };
  const difference = differenceOf(stated, order, turn.nowMs);
  if (difference === null) return { difference };
  if (difference.isConcluded === true)
    return { difference, isConfirmed: stated.status === 'LIVE' && difference.reason === undefined };
  return lacksReports(difference.stated, order)
    ? pursueReports(difference, order, turn)
    : pursueUnknown(difference, order, turn);
}

/** A lower total doesn't take back an earlier one, unless a booked bust or correction explains it. */
function confirms({ status, total }: StatedOrder, { filled, everFilled, difference }: CheckedOrder): boolean {
  const earlier = difference?.stated.total ?? '0';
  return status === 'LIVE' && decimal(total).lte(filled) && decimal(earlier).lte(everFilled);
}

function reliablePart({ answer, isCrossed, wasMarketClosed }: CheckedOrder): StatedOrder {
  const { status, total } = answer;
  const isVoid = status !== 'LIVE' && (isCrossed || (status === 'UNKNOWN' && wasMarketClosed));
  return { status: isVoid ? undefined : status, total };
}

/** True if the venue has stated a trade or an end that isn't booked. */
function lacksReports(
  { status, total }: StatedOrder,
  { isOpen, filled }: Pick<CheckedOrder, 'isOpen' | 'filled'>,
): boolean {
  return decimal(total).gt(filled) || (isOpen && isEnd(status));
}

function isEnd(status: StatedOrder['status']): boolean {
  return status !== undefined && status !== 'LIVE' && status !== 'UNKNOWN';
}

function differs(stated: StatedOrder, order: CheckedOrder): boolean {
  return lacksReports(stated, order) || (order.isOpen && stated.status === 'UNKNOWN');
}

/** A difference lasts until the books show it, whatever the venue forgets. Once it is concluded, news gets a request of its own. */
function differenceOf(stated: StatedOrder, order: CheckedOrder, nowMs: number): Difference | null {
  const { difference: known } = order;
  if (known === null || !differs(known.stated, order))
    return differs(stated, order) ? { stated, sinceMs: nowMs } : null;
  const isPursued = known.isConcluded !== true && lacksReports(known.stated, order);
  const merged = mergeStated(known.stated, stated);
  const isNews = merged.status !== known.stated.status || merged.total !== known.stated.total;
  if (isPursued || !isNews || !differs(stated, order)) return known;
  return { stated: merged, sinceMs: nowMs, reason: known.reason };
}

function mergeStated(earlier: StatedOrder, later: StatedOrder): StatedOrder {
  return {
    status: rankOf(later.status) > rankOf(earlier.status) ? later.status : earlier.status,
    total: decimal(later.total).gt(earlier.total) ? later.total : earlier.total,
  };
}

/** An end says more than "unknown order", and that says more than "live". */
function rankOf(status: StatedOrder['status']): number {
  return isEnd(status) ? 2 : Number(status === 'UNKNOWN');
}

function pursueReports(difference: Difference, order: CheckedOrder, turn: CheckTurn): Verdict {
  const { stated, sinceMs, requestedAtMs } = difference;
  const { nowMs, intervalMs, mayRequest } = turn;
  const isOver = (wait: keyof typeof WAITS, fromMs: number): boolean =>
    nowMs >= fromMs + WAITS[wait] * intervalMs;
  // The answer to a status request would settle an open replacement.
  if (requestedAtMs === undefined && !order.isReplacing) {
    if (!mayRequest || !isOver('reports', sinceMs)) return { difference };
    return { difference: { ...difference, requestedAtMs: nowMs }, needsRequest: true };
  }
  const isOverdue =
    requestedAtMs === undefined ? isOver('replacement', sinceMs) : isOver('request', requestedAtMs);
  if (!isOverdue) return { difference };
  const isUnexplained = differs(stated, { ...order, filled: order.everFilled });
  const reason = isUnexplained ? CHECK_REASONS.differs : undefined;
  const isConcluded = requestedAtMs !== undefined;
  return { difference: { ...difference, isConcluded, reason }, isNews: isConcluded };
}

/** A status request would only get the same answer, and an adapter may end the order for it. */
function pursueUnknown(difference: Difference, order: CheckedOrder, { intervalMs }: CheckTurn): Verdict {
  const isRepeated =
    reliablePart(order).status === 'UNKNOWN' &&
    order.askedAtMs >= difference.sinceMs + WAITS.unknown * intervalMs;
  if (!isRepeated) return { difference };
  return { difference: { ...difference, isConcluded: true, reason: CHECK_REASONS.unknown } };
}

/** Exits and the entries of brackets get all turns but one in this many. */
export const TURNS_PER_CYCLE = 4;

/**
 * Chooses the orders to check. A turn that one list doesn't need goes to the other.
 * @param firstTurn the number of turns so far
 */
export function shareTurns<T>(
  due: { readonly urgent: readonly T[]; readonly others: readonly T[] },
  firstTurn: number,
  count: number,
): T[] {
  const [urgent, others] = [[...due.urgent], [...due.others]];
  return Array.from({ length: count }, (_, index) => firstTurn + index + 1).flatMap((turn) => {
    const [first, second] = turn % TURNS_PER_CYCLE === 0 ? [others, urgent] : [urgent, others];
    return (first.length > 0 ? first : second).splice(0, 1);
  });
}
