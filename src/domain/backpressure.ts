/** How many new orders Tekil takes while it books the venue's reports late. docs/overload.md has the rules for operators. */

/** Booking is late from this delay on. Closes allow twice as much, so new risk stops first. */
export const LATE_AFTER_MS = 2_500;
/** From this delay on, a person should know: the console's header and `tekil status` show it. */
export const BEHIND_AFTER_MS = 10_000;
/** A heartbeat that has advanced this far beyond a waiting execution shows that other reports have passed it. */
export const PASSED_AFTER_MS = 240_000;
/** An execution is recorded when it has waited in its workflow for at least this time, and at most twice as long. */
export const NOTICED_AFTER_MS = 1_000;
/** One that waits for longer while others are booked is stuck, and left to the repairs. */
export const STUCK_AFTER_MS = 30_000;

/** Numbers of orders, by account. */
export type OrderCounts = ReadonlyMap<string, number>;

export interface LateOrders {
  /** The limit. Counts beyond it may be too low. */
  readonly maxOrders: number;
  /** The open orders that were accepted or enlarged since their venue's reports are booked late. Undefined if no venue's are. */
  readonly atVenues: OrderCounts | undefined;
  /** The orders whose own fills are late, or any report if they have never rested. */
  readonly ofAccounts: OrderCounts;
}

export interface Backpressure {
  readonly refusesAll: boolean;
  /** The accounts that have reached their own limit. */
  readonly accountIds: readonly string[];
}

/**
 * Says whose new orders are refused. An account may have half of the limit, and counts for no more, so it can't stop the others.
 * @param unstored the orders that were admitted, and aren't in the database yet
 */
export function judgeBackpressure(
  { maxOrders, atVenues, ofAccounts }: LateOrders,
  unstored: OrderCounts = new Map(),
): Backpressure {
  const share = Math.ceil(maxOrders / 2);
  const waiting = new Map(atVenues);
  for (const [id, count] of atVenues === undefined ? [] : unstored)
    waiting.set(id, (waiting.get(id) ?? 0) + count);
  const total = [...waiting.values()].reduce((sum, count) => sum + Math.min(count, share), 0);
  const full = [...waiting, ...ofAccounts].flatMap(([id, count]) => (count >= share ? [id] : []));
  return { refusesAll: total >= maxOrders, accountIds: [...new Set(full)] };
}

export function refusesAccount({ refusesAll, accountIds }: Backpressure, accountId: string): boolean {
  return refusesAll || accountIds.includes(accountId);
}
