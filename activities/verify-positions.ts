import { heartbeat, sleep } from '@temporalio/activity';
import { CancelledFailure } from '@temporalio/common';
import type { PositionDifference, VerifyPage, VerifyProgress } from '../src/contracts/maintenance';
import { verifyBalancePage } from '../src/db/positions/verify-balances';
import type { Pool } from '../src/db/pool';
import type { PositionKey } from '../src/db/positions/positions';
import { verifyPositionPage } from '../src/db/positions/verify-positions';
import type { Metrics } from '../src/platform/metrics';
import { activityFailure } from './failures';

export interface VerifyDependencies {
  readonly pool: Pool;
  readonly metrics: Metrics;
  /** Maximum positions, and maximum accounts with balances, per call. */
  readonly pagePositions: number;
}

/** Maximum differences that are listed; further ones are only counted. */
const MAX_LISTED_DIFFERENCES = 100;
/** Verifying one position can take longer than the heartbeat timeout, so heartbeats are sent by a timer. */
const HEARTBEAT_INTERVAL_MS = 5_000;

/**
 * Verifies one page of positions against their fills and adds the result to that of the previous pages. Nothing in the
 * database is changed. The balances follow in pages, too, and the last call sets the metrics.
 */
export async function verifyPositions(
  { pool, metrics, pagePositions: limit }: VerifyDependencies,
  previous: VerifyProgress,
): Promise<VerifyPage> {
  let { positions, differing, after, balancesAfter } = previous;
  const differences = [...previous.differences];
  const progress = (): Omit<VerifyProgress, 'after'> => ({ positions, differing, differences });
  const add = (found: readonly PositionDifference[]): void => {
    if (found.length > 0) differing += 1;
    differences.push(...found.slice(0, MAX_LISTED_DIFFERENCES - differences.length));
  };
  const timer = setInterval(() => {
    heartbeat(progress());
  }, HEARTBEAT_INTERVAL_MS);
  try {
    const count = (found: readonly PositionDifference[], key: PositionKey): void => {
      positions += 1;
      after = key;
      add(found);
    };
    const hasMorePositions =
      balancesAfter === undefined && (await verifyPositionPage(pool, { after, limit }, count)) !== undefined;
    if (!hasMorePositions)
      balancesAfter = await verifyBalancePage(pool, { after: balancesAfter, limit }, add);
    // Throws if the activity was cancelled or the worker is shutting down.
    await sleep(0);
    const unfinished = { ...progress(), ...(after && { after }), done: false };
    if (hasMorePositions) return unfinished;
    if (balancesAfter !== undefined) return { ...unfinished, balancesAfter };
    recordResult(metrics, differing);
    return { ...progress(), done: true };
  } catch (error) {
    throw error instanceof CancelledFailure ? error : activityFailure(error, 'verifying positions');
  } finally {
    clearInterval(timer);
  }
}

function recordResult(metrics: Metrics, differing: number): void {
  metrics.positionsDiffering.set(differing);
  metrics.positionsVerifiedTimestamp.setToCurrentTime();
  metrics.positionsVerifications.inc({ outcome: differing === 0 ? 'equal' : 'differing' });
}
