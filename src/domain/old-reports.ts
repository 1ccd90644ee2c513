import {
  REASONS,
  withoutReason,
  withReasons,
  type Attention,
  type Reason,
  type WatchedOrder,
} from './attention';
import type { Execution } from './execution';
import { isTerminal, type OrderStatus } from './order';
import { isFarAhead } from './trading-day';

/**
 * An old report is dated before its order was accepted, so it probably belongs to an earlier order with the same id. If it has also
 * arrived before the order, it stays parked. Otherwise it is booked, because the venue's clock may be wrong. But the order was sent, and
 * the venue may work it whatever its status.
 *
 * Its status request, and a cancel of the ended order, leave through the outbox, because the workflow has ended. So no timer
 * repeats them.
 */

/** How far a venue's clock may be behind that of the database. */
export const MAX_CLOCK_LAG_MS = 300_000;

interface DatedOrder extends Pick<WatchedOrder, 'status' | 'reports' | 'attention'> {
  readonly acceptedAtMs: number;
}

/**
 * The reasons of an order to which an execution was just applied. `may_be_live` is put first, where every reader sees it.
 * @param report undefined if an operator has chosen the execution's order
 */
export function attentionWithOldReports(order: DatedOrder, report: Execution | undefined): Attention {
  if (order.status === 'REFUSED') return order.attention;
  const hasOldReport =
    report !== undefined && report.fromStatement !== true && isOld(report.executedAt, order);
  const attention = hasOldReport ? withReasons(order.attention, 'old_report') : order.attention;
  if (!attention.some(isDoubt)) return attention;
  return isTerminal(order.status) && !isEndConfirmed(order)
    ? withReasons(['may_be_live'], ...attention)
    : withoutReason(attention, 'may_be_live');
}

/** True if the venue must be asked. Only a new reason counts, so an answer with a wrong date causes no further request. */
export function raisesDoubt(before: Attention, after: Attention): boolean {
  return after.some((reason) => isDoubt(reason) && !before.includes(reason));
}

/** True if the venue may work the order, so that its cancel is sent. `attention` is its first reason, as the API shows it. */
export function isCancellable(order: { readonly status: OrderStatus; readonly attention: unknown }): boolean {
  return !isTerminal(order.status) || order.attention === REASONS.may_be_live;
}

function isDoubt(reason: Reason): boolean {
  return reason === 'old_report' || reason === 'may_be_live';
}

export function isOld(timestamp: string, { acceptedAtMs }: Pick<DatedOrder, 'acceptedAtMs'>): boolean {
  return Date.parse(timestamp) < acceptedAtMs - MAX_CLOCK_LAG_MS;
}

/**
 * The time at which a trade counts for positions and money. Swaps, conversions and splits follow it, so a date before the order or far
 * in the future gives way to the time of the booking. A statement's date stands, and so does an early one that an operator has adopted.
 */
export function countedTime(
  { executedAt, fromStatement }: Pick<Execution, 'executedAt' | 'fromStatement'>,
  order: Pick<DatedOrder, 'acceptedAtMs'>,
  { nowMs, isDecided }: { readonly nowMs: number; readonly isDecided: boolean },
): string {
  const isImpossible = isFarAhead(executedAt, nowMs) || (!isDecided && isOld(executedAt, order));
  if (!isImpossible || fromStatement === true) return executedAt;
  return new Date(Math.max(nowMs, Math.ceil(order.acceptedAtMs))).toISOString();
}

/** True if the venue's last word on the present order is that it has ended. Fills don't say so, because old ones count in their sum. */
function isEndConfirmed(order: DatedOrder): boolean {
  const { REJECTED, ...ends } = order.reports.ends ?? {};
  const { LIVE, ...answers } = order.reports.answers ?? {};
  // Venues also reject duplicates of an order that they work.
  const rejections = order.status === 'REJECTED' && REJECTED !== undefined ? [REJECTED] : [];
  const liveAtMs = LIVE === undefined ? -Infinity : Date.parse(LIVE.at);
  return [...Object.values(ends), ...Object.values(answers), ...rejections].some(
    ({ at }) => !isOld(at, order) && Date.parse(at) >= liveAtMs,
  );
}
