import { executionIdentityText, type Execution } from './execution';

/** Maximum number of bookings in a set. Each of them waits until the last one is done. */
const MAX_BOOKINGS = 50;
/** Maximum number of executions in a set of several bookings. */
const MAX_EXECUTIONS = 500;

/** Executions of one order. */
interface Booking {
  readonly clientOrderId: string;
  readonly executions: readonly Execution[];
  readonly includeParked?: boolean | undefined;
}

/** One booking of a set has turned out to depend on another. Nothing is wrong with them: they have to be booked one by one. */
export class DependentBookingsError extends Error {
  override readonly name = 'DependentBookingsError';
}

export function isAmendment({ type }: Execution): boolean {
  return type === 'BUST' || type === 'CORRECT';
}

export function movesPosition(execution: Execution): boolean {
  return execution.type === 'FILL' || isAmendment(execution);
}

/**
 * Counts how many of the bookings that wait for a position form the next set: the first, and those after it until one could
 * depend on another. So a set has no order and no execution twice, and a booking that may change earlier fills is alone.
 */
export function nextSetLength(waiting: readonly Booking[]): number {
  const candidates = waiting.slice(0, MAX_BOOKINGS);
  const orders = new Set<string>();
  const identities = new Set<string>();
  let size = 0;
  for (const { clientOrderId, executions, includeParked = false } of candidates) {
    const own = executions.map(executionIdentityText);
    const mayAmend = includeParked || executions.some(isAmendment);
    const overlaps = orders.has(clientOrderId) || own.some((identity) => identities.has(identity));
    size += executions.length;
    if (mayAmend || overlaps || size > MAX_EXECUTIONS) return Math.max(1, orders.size);
    orders.add(clientOrderId);
    for (const identity of own) identities.add(identity);
  }
  return candidates.length;
}

/**
 * Returns the position that the event of each move shows. A batch books amendments and late fills first, but its events keep the
 * sequence of arrival. So an event shows the latest state of those up to it, and the last one shows the batch's result.
 * @param moves in the sequence of their booking
 */
export function positionsOfEvents<P>(
  arrived: readonly Execution[],
  moves: readonly { readonly execution: Execution; readonly after: P }[],
): Map<Execution, P> {
  const placed = new Map(moves.map(({ execution, after }, place) => [execution, { place, after }]));
  const shown = new Map<Execution, P>();
  let latest: { readonly place: number; readonly after: P } | undefined;
  for (const execution of arrived) {
    const own = placed.get(execution);
    if (own === undefined) continue;
    if (latest === undefined || own.place > latest.place) latest = own;
    shown.set(execution, latest.after);
  }
  return shown;
}
