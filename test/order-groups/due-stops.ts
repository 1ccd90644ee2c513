import type { Trade } from './desk';

/** The stops that a position is due, by the venue's ledger. */

export interface Group {
  readonly id: string;
  /** What it protects without an entry, and how many trades there were before it. */
  readonly given: { readonly quantity: number; readonly at: number };
  /** How many trades there were when it was cancelled. */
  endedAt?: number;
  /** The stops that it had when the client cancelled it or its stop. It may place no other. */
  lastStops?: readonly string[];
  /** True if the venue has ended its stop, or a younger group has taken its place. */
  isBroken?: boolean;
  /** How much of its own position its exits must leave out, as of the last time that everything was at rest. */
  lost?: number;
}

/** What each group must have a stop for: what it has entered and not closed, as far as the account has held it ever since. */
export function keptBy(
  groups: readonly Group[],
  trades: readonly Trade[],
  heldNow: number,
  lot: number,
): Map<Group, number> {
  const figures = groups.map((group) => ({ group, open: 0, exited: 0, isCut: false }));
  const follow = (at: number, held: number, trade?: Trade): void => {
    let left = Math.max(held, 0);
    for (const each of figures) {
      const { id, given, endedAt = Infinity } = each.group;
      const own = trade?.order.groupId === id ? signedOf(trade) : 0;
      const open = at >= endedAt ? 0 : each.open + own + (at === given.at ? given.quantity : 0);
      each.exited -= Math.min(own, 0);
      each.isCut ||= open > left;
      each.open = Math.min(open, left);
      left -= Math.max(each.open, 0);
    }
  };
  for (const [at, trade] of trades.entries()) follow(at, sum(trades.slice(0, at + 1).map(signedOf)), trade);
  follow(trades.length, heldNow);
  return new Map(
    figures.map(({ group, open, exited, isCut }) => [
      group,
      Math.max(isCut ? roundDown(open + exited, lot) - exited : open, 0),
    ]),
  );
}

/**
 * Finds a group whose exits are larger than they may be at rest. A sale that was bought back before anybody looked needn't have made them
 * smaller. What was once seen to be gone only comes back as far as it is due.
 */
export function findOversized(
  due: ReadonlyMap<Group, number>,
  trades: readonly Trade[],
  held: number,
  exitsOf: (group: Group) => number,
): Group | undefined {
  let left = held;
  return [...due].find(([group, quantity]) => {
    const own =
      group.given.quantity + sum(trades.filter(({ order }) => order.groupId === group.id).map(signedOf));
    const most = Math.max(quantity, Math.min(own - (group.lost ?? 0), left));
    group.lost = Math.max(own - most, 0);
    left -= exitsOf(group);
    return exitsOf(group) > most;
  })?.[0];
}

const signedOf = ({ order, quantity }: Trade): number => (order.side === 'buy' ? quantity : -quantity);
export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
export const roundDown = (value: number, lot: number): number => Math.floor(value / lot) * lot;
