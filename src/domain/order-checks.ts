import type { Reason } from './attention';
import { decimal } from './decimal';
import type { ReportedStatus } from './execution';

/**
 * Decides what follows from the answer to a check of an open order: nothing, one status request, or `attention`.
 *
 * The answer is compared and never booked, because among thousands of answers some are outdated or wrong. So a lost report needs a
 * second request.
 */

export interface StatedOrder {
  /** Undefined if it proves nothing. */
  readonly status: ReportedStatus | 'UNKNOWN' | undefined;
  /** The filled total, as decimal text. It is 0 if the answer has none. */
  readonly total: string;
  /** True if the total is the venue's. An adapter's records may lack fills that have come another way. */
  readonly hasTotal?: boolean;
  /** True if the total is that of the adapter's records. */
  readonly isFromRecords?: boolean;
}

/** An answer that the books don't show. It is stored. */
export interface Difference {
  readonly stated: StatedOrder;
  readonly sinceMs: number;
  /** True if more is booked than the venue states. */
  readonly isSurplus?: boolean;
  readonly requestedAtMs?: number;
  /** True once nothing further follows from it. */
  readonly isConcluded?: boolean;
  /** The reason for attention that the order has got. */
  readonly reason?: Reason | undefined;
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
  readonly wasReplaced: boolean;
  /** True if the check was outside the trading hours, when venues may not know a resting order. */
  readonly wasMarketClosed: boolean;
}

export interface Verdict {
  readonly difference: Difference | null;
  /** True if the venue itself states what is booked: the order's total, and whether it has ended. */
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
  /** Between two checks that the venue answers with "unknown order", or with the same lower total. */
  secondLook: 2,
  /** For a replacement that holds up the status request. */
  replacement: 6,
} as const;

export function judgeCheck(order: CheckedOrder, turn: CheckTurn): Verdict {
  const stated = reliablePart(order);
  if (agrees(order)) return { difference: null, isConfirmed: order.answer.hasTotal === true };
  const difference = differenceOf(stated, order, turn.nowMs) ?? surplusOf(stated, order, turn.nowMs);
  if (difference === null || isOver(difference, order)) return { difference };
  if (lacksReports(difference.stated, order)) return pursueReports(difference, order, turn);
  // One answer may be older than the last fill, or just wrong.
  if (order.askedAtMs < difference.sinceMs + WAITS.secondLook * turn.intervalMs) return { difference };
  return isSurplus(difference) ? pursueSurplus(difference, order, turn) : pursueUnknown(difference, order);
}

/** An open order's difference ends with a person. */
function isOver({ isConcluded, reason }: Difference, { isOpen }: CheckedOrder): boolean {
  return isConcluded === true && (reason !== undefined || !isOpen);
}

/**
 * A lower total doesn't take back an earlier one, unless a booked bust or correction explains it. An adapter's records may lack the
 * same bust as the books, so they end no surplus.
 */
function agrees({ answer, isOpen, filled, everFilled, difference }: CheckedOrder): boolean {
  const { status, total, hasTotal, isFromRecords } = answer;
  const isStated = hasTotal === true || (isFromRecords === true && !isSurplus(difference));
  const isSameState = isOpen ? status === 'LIVE' : isEnd(status);
  const earlier = difference?.stated.total ?? '0';
  return isStated && isSameState && decimal(total).eq(filled) && decimal(earlier).lte(everFilled);
}

function isSurplus(difference: Difference | null): boolean {
  return difference?.isSurplus === true;
}

function reliablePart(order: CheckedOrder): StatedOrder {
  const { answer, isCrossed, wasMarketClosed } = order;
  const status = mayMeanPredecessor(order) ? 'UNKNOWN' : answer.status;
  const isVoid = status !== 'LIVE' && (isCrossed || (status === 'UNKNOWN' && wasMarketClosed));
  return { ...answer, status: isVoid ? undefined : status };
}

/** Some venues replace an order by cancelling it. The answer may be about that half, however long ago it was cancelled. */
function mayMeanPredecessor({ answer, isOpen, wasReplaced }: CheckedOrder): boolean {
  return answer.status === 'CANCELLED' && isOpen && wasReplaced;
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
  const known = lastingDifference(stated, order);
  if (known === null) return differs(stated, order) ? { stated, sinceMs: nowMs } : null;
  const isPursued = known.isConcluded !== true && lacksReports(known.stated, order);
  const merged = mergeStated(known.stated, stated);
  const isNews = merged.status !== known.stated.status || merged.total !== known.stated.total;
  if (isPursued || !isNews || !differs(stated, order)) return known;
  return { stated: merged, sinceMs: nowMs, reason: known.reason };
}

/** A live order is known to the venue, so that answer ends "unknown order". */
function lastingDifference(stated: StatedOrder, order: CheckedOrder): Difference | null {
  const { difference: known } = order;
  if (known === null || isSurplus(known)) return null;
  const lasts = stated.status === 'LIVE' ? lacksReports(known.stated, order) : differs(known.stated, order);
  return lasts ? known : null;
}

function statesLiveTotal({ status, hasTotal }: StatedOrder): boolean {
  return status === 'LIVE' && hasTotal === true;
}

/** The wait begins anew while the order goes on filling, because each answer may then be older than the last fill. */
function surplusOf(stated: StatedOrder, order: CheckedOrder, nowMs: number): Difference | null {
  const known = isSurplus(order.difference) ? order.difference : null;
  const latest = statesLiveTotal(stated) ? stated : known?.stated;
  if (latest === undefined || decimal(latest.total).gte(order.filled)) return null;
  if (known !== null && isSameSurplus(known, latest, order)) return known;
  return order.isOpen ? { stated: latest, sinceMs: nowMs, isSurplus: true } : null;
}

function isSameSurplus(known: Difference, { total }: StatedOrder, { isOpen }: CheckedOrder): boolean {
  return known.requestedAtMs !== undefined || (isOpen && known.stated.total === total);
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
  const { sinceMs, requestedAtMs } = difference;
  const { nowMs, intervalMs, mayRequest } = turn;
  const hasWaited = (wait: keyof typeof WAITS, fromMs: number): boolean =>
    nowMs >= fromMs + WAITS[wait] * intervalMs;
  // The answer to a status request would settle an open replacement, or end an order whose successor is live.
  if (requestedAtMs === undefined && !order.isReplacing && !mayMeanPredecessor(order)) {
    if (!mayRequest || !hasWaited('reports', sinceMs)) return { difference };
    return { difference: { ...difference, requestedAtMs: nowMs }, needsRequest: true };
  }
  const isOverdue =
    requestedAtMs === undefined ? hasWaited('replacement', sinceMs) : hasWaited('request', requestedAtMs);
  if (!isOverdue) return { difference };
  const isConcluded = requestedAtMs !== undefined;
  return {
    difference: { ...difference, isConcluded, reason: reasonOf(difference, order) },
    isNews: isConcluded,
  };
}

function pursueSurplus(difference: Difference, order: CheckedOrder, turn: CheckTurn): Verdict {
  const isRepeated = difference.requestedAtMs !== undefined || statesLiveTotal(order.answer);
  return isRepeated ? pursueReports(difference, order, turn) : { difference };
}

/** An ended order isn't checked again, so its last answer may just be older than a bust or correction. */
function reasonOf(difference: Difference, { isOpen, everFilled }: CheckedOrder): Reason | undefined {
  if (isSurplus(difference)) return 'check_surplus';
  return isOpen || decimal(difference.stated.total).gt(everFilled) ? 'check_differs' : undefined;
}

/** A status request would only get the same answer, and an adapter may end the order for it. */
function pursueUnknown(difference: Difference, order: CheckedOrder): Verdict {
  if (reliablePart(order).status !== 'UNKNOWN') return { difference };
  const reason = mayMeanPredecessor(order) ? 'check_replaced' : 'check_unknown';
  return { difference: { ...difference, isConcluded: true, reason } };
}

export const DEFAULT_CHECKS_PER_MINUTE = 30;

/**
 * The ranks of orders. An account's first exits and entries of brackets are its `share`, so that an account with very many orders
 * delays those of no other.
 */
export const RANKS = { share: 0, exit: 1, entry: 2, other: 3 } as const;
/** The number of exits in an account's share, and that of entries. */
export const SHARE_OF_ACCOUNT = 10;
/** The turns of a cycle are for the orders up to rank 0, up to rank 1, and so on. */
export const TURNS_PER_CYCLE = Object.keys(RANKS).length;

/**
 * Chooses the orders to check. A turn that its ranks don't need goes to the next rank.
 * @param due the order that has waited longest comes first
 * @param firstTurn the number of turns so far
 */
export function shareTurns<T extends { readonly rank: number }>(
  due: readonly T[],
  firstTurn: number,
  count: number,
): T[] {
  const waiting = [...due];
  return Array.from({ length: Math.min(count, due.length) }).flatMap((_, index) => {
    const lastRank = Math.max(
      (firstTurn + index) % TURNS_PER_CYCLE,
      Math.min(...waiting.map(({ rank }) => rank)),
    );
    return waiting.splice(
      waiting.findIndex(({ rank }) => rank <= lastRank),
      1,
    );
  });
}
