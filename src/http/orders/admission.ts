import { judgeBackpressure, refusesAccount, type LateOrders } from '../../domain/backpressure';
import { ProblemError, retryAfterHeader } from '../responses';
import type { OrderQueue, QueueKey } from './order-queue';
import type { SharedReads } from './shared-reads';

/** Admission control for new orders, groups, replacements and closes. Nothing that it refuses has been started. */

export interface AdmissionDeps {
  readonly reads: SharedReads;
  readonly orderQueue: OrderQueue;
}

const CAUSES = {
  late: 'fills are booked late, so only orders that reduce risk are accepted',
  busy: 'too many new orders are in progress',
  groups: 'earlier order groups are late',
} as const;

/** Why a request got no turn, and when it should come back. */
export interface Overload {
  readonly cause: keyof typeof CAUSES;
  readonly retryAfterMs: number;
}

interface Applicant {
  /** It isn't refused for late fills, and gets the next free turn. */
  readonly reducesRisk: boolean;
  /** True for the exits and the close of a position that is held. They are most needed when Tekil is behind, so they wait for no other account. */
  readonly onlyProtects?: boolean;
  /** True if the queue had this key before its lookup. That attempt may have been accepted since. */
  readonly wasInQueue: boolean;
  /** False if booking is known to be in time, which saves a statement. */
  readonly mayBeLate: boolean;
}

/** Waits for a turn in the queue of new orders, which the caller has to end. Returns an overload instead if there is none. */
export async function takeTurn(
  { reads, orderQueue }: AdmissionDeps,
  key: QueueKey,
  { reducesRisk, onlyProtects = false, wasInQueue, mayBeLate }: Applicant,
): Promise<Overload | undefined> {
  const late = mayBeLate && !reducesRisk && !wasInQueue ? await reads.findLateOrders() : undefined;
  // Nothing is awaited from here to `begin`, so the next request counts this one.
  if (isHeldBack(orderQueue, key, late))
    return { cause: 'late', retryAfterMs: orderQueue.retries.next(key.accountId) };
  // A retry whose order has left the queue only needs its turn to fetch the answer.
  const goesFirst = reducesRisk || (wasInQueue && !orderQueue.has(key));
  if (await orderQueue.begin(key, goesFirst, !onlyProtects)) return undefined;
  return { cause: 'busy', retryAfterMs: goesFirst ? 0 : orderQueue.retries.next(key.accountId) };
}

/** Runs `work` in a turn. @throws {ProblemError} OVERLOADED */
export async function inTurn<T>(
  deps: AdmissionDeps,
  key: QueueKey,
  applicant: Applicant,
  work: () => Promise<T>,
): Promise<T> {
  const overload = await takeTurn(deps, key, applicant);
  if (overload !== undefined) throw overloaded(overload);
  try {
    return await work();
  } finally {
    deps.orderQueue.end(key);
  }
}

function isHeldBack(orderQueue: OrderQueue, key: QueueKey, late: LateOrders | undefined): boolean {
  if (late === undefined || orderQueue.has(key)) return false;
  return refusesAccount(judgeBackpressure(late, orderQueue.countByAccount()), key.accountId);
}

/** Another process may be working on an earlier request with the same key, so the answer speaks only of this one. */
export function overloaded({ cause, retryAfterMs }: Overload): ProblemError {
  const detail = `${CAUSES[cause]}; nothing was done for this request; send the same one again`;
  return new ProblemError('OVERLOADED', detail, { headers: retryAfterHeader(retryAfterMs) });
}
