import { signedOf, type Booking, type VenueOrder } from './desk';

/** The stops that a position is due, by the venue's ledger. */

export interface Group {
  readonly id: string;
  /** What it protects without an entry, and how many bookings there were before it. */
  readonly given: { readonly quantity: number; readonly at: number };
  /** How many bookings there were when it was cancelled. */
  endedAt?: number;
  /** The stops that it had when the client cancelled it or its stop. It may place no other. */
  lastStops?: readonly string[];
  /** True if the venue has ended its stop. */
  isBroken?: boolean;
  /** True while a younger group has taken its place. */
  isReplaced?: boolean;
  /** How much of its own position its exits must leave out, as of the last time that everything was at rest. */
  lost?: number;
}

/** What each group must have a stop for: what it has entered and not closed, as far as the account has held it ever since. */
export function keptBy(
  groups: readonly Group[],
  ledger: readonly Booking[],
  heldNow: number,
  lot: number,
): Map<Group, number> {
  const figures = groups.map((group) => ({ group, open: 0, exited: 0, isCut: false }));
  const follow = (at: number, held: number, booking?: Booking): void => {
    let left = Math.max(held, 0);
    for (const each of figures) {
      const { id, given, endedAt = Infinity } = each.group;
      const own = booking?.order?.groupId === id ? signedOf(booking) : 0;
      const open = at >= endedAt ? 0 : each.open + own + (at === given.at ? given.quantity : 0);
      each.exited -= Math.min(own, 0);
      each.isCut ||= open > left;
      each.open = Math.min(open, left);
      left -= Math.max(each.open, 0);
    }
  };
  for (const [at, booking] of ledger.entries())
    follow(at, sum(ledger.slice(0, at + 1).map(signedOf)), booking);
  follow(ledger.length, heldNow);
  return new Map(
    figures.map(({ group, open, exited, isCut }) => [
      group,
      Math.max(isCut ? roundDown(open + exited, lot) - exited : open, 0),
    ]),
  );
}

/**
 * A replaced group only stands back while the client's new stop covers the position. If it has exits again, it moves ahead of the first
 * new stop that is due a quantity and that the venue has rejected or ended. Otherwise it stays behind, where its exits are too large.
 */
export function reinstate(
  groups: Group[],
  due: () => ReadonlyMap<Group, number>,
  exitsOf: (group: Group) => number,
  orders: readonly VenueOrder[],
): void {
  const hasFailed = ({ id, given }: Group): boolean =>
    given.quantity > 0 &&
    /REJECTED|EXPIRED/.test(orders.findLast(({ groupId }) => groupId === id)?.status ?? '');
  for (const group of groups.filter((each) => each.isReplaced === true && exitsOf(each) > 0)) {
    const [kept, from] = [due(), groups.indexOf(group)];
    const to = groups.findIndex((each) => kept.get(each)! > 0 && hasFailed(each));
    if (to < 0 || to >= from) continue;
    group.isReplaced = false;
    groups.splice(to, 0, ...groups.splice(from, 1));
  }
}

/**
 * Finds a group whose exits are larger than they may be at rest. A sale that was bought back before anybody looked needn't have made them
 * smaller. What was once seen to be gone only comes back as far as it is due.
 */
export function findOversized(
  due: ReadonlyMap<Group, number>,
  ledger: readonly Booking[],
  held: number,
  exitsOf: (group: Group) => number,
): Group | undefined {
  let left = held;
  return [...due].find(([group, quantity]) => {
    const own =
      group.given.quantity + sum(ledger.filter(({ order }) => order?.groupId === group.id).map(signedOf));
    const most = Math.max(quantity, Math.min(own - (group.lost ?? 0), left));
    group.lost = Math.max(own - most, 0);
    left -= exitsOf(group);
    return exitsOf(group) > most;
  })?.[0];
}

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
export const roundDown = (value: number, lot: number): number => Math.floor(value / lot) * lot;
