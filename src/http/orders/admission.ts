import { judgeBackpressure } from '../../domain/backpressure';
import { ProblemError, RETRY_AFTER_SECONDS } from '../responses';
import type { OrderQueue, QueueKey } from './order-queue';
import type { SharedReads } from './shared-reads';

/** Admission control for new orders and groups. Nothing that it refuses has been started. */

export interface AdmissionDeps {
  readonly reads: SharedReads;
  readonly orderQueue: OrderQueue;
}

const CAUSES = {
  late: 'fills are booked late, so only orders that reduce risk are accepted',
  busy: 'too many new orders are in progress',
  groups: 'earlier order groups are late',
} as const;

export type OverloadCause = keyof typeof CAUSES;

interface Applicant {
  /** It isn't refused for late fills, and gets the next free turn. */
  readonly reducesRisk: boolean;
  /** False if booking is known to be in time, which saves a statement. */
  readonly mayBeLate: boolean;
}

/** Waits for a turn in the queue of new orders, which the caller has to end. Returns a cause instead if there is none. */
export async function takeTurn(
  { reads, orderQueue }: AdmissionDeps,
  key: QueueKey,
  { reducesRisk, mayBeLate }: Applicant,
): Promise<OverloadCause | undefined> {
  const late = mayBeLate && !reducesRisk ? await reads.findLateOrders() : undefined;
  // Nothing is awaited from here to `begin`, so the next request counts this one.
  if (late !== undefined && !orderQueue.has(key)) {
    const { refusesAll, accountIds } = judgeBackpressure(late, orderQueue.countByAccount());
    if (refusesAll || accountIds.includes(key.accountId)) return 'late';
  }
  return (await orderQueue.begin(key, reducesRisk)) ? undefined : 'busy';
}

export function overloaded(
  { orderQueue }: Pick<AdmissionDeps, 'orderQueue'>,
  accountId: string,
  cause: OverloadCause,
): ProblemError {
  const seconds = Math.max(RETRY_AFTER_SECONDS, Math.ceil(orderQueue.retries.next(accountId) / 1_000));
  return new ProblemError('OVERLOADED', `${CAUSES[cause]}; nothing was done; send the same request again`, {
    headers: { 'Retry-After': String(seconds) },
  });
}
