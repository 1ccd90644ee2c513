/** How many new orders Tekil takes while it books the venue's reports late. docs/operations.md has the rules for operators. */

/** Booking is late from this delay on. Closes allow twice as much, so new risk stops first. */
export const LATE_AFTER_MS = 2_500;
/** fill-bridge reports no longer delay. An execution that has waited in its workflow for longer is stuck, and left to the repairs. */
export const MAX_DELAY_MS = 30_000;

/** Numbers of orders, by account. */
export type OrderCounts = ReadonlyMap<string, number>;

/** The open orders that were accepted since booking fell behind. */
export interface LateOrders {
  /** The limit. Counts beyond it may be too low. */
  readonly maxOrders: number;
  /** Those at a venue whose reports are booked late. */
  readonly atVenues: OrderCounts;
  /** Those of an account whose own executions wait in their workflows. */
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
  const countIn = (counts: OrderCounts, accountId: string): number =>
    Math.min(share, (counts.get(accountId) ?? 0) + (unstored.get(accountId) ?? 0));
  const accountIds = [...new Set([...atVenues.keys(), ...ofAccounts.keys(), ...unstored.keys()])];
  const total = accountIds.reduce((sum, accountId) => sum + countIn(atVenues, accountId), 0);
  return {
    refusesAll: total >= maxOrders,
    accountIds: accountIds.filter((id) => Math.max(countIn(atVenues, id), countIn(ofAccounts, id)) >= share),
  };
}
