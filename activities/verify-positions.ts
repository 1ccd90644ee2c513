import { heartbeat, sleep } from '@temporalio/activity';
import { CancelledFailure } from '@temporalio/common';
import type { PositionDifference, VerifyPage, VerifyProgress } from '../src/contracts/maintenance';
import { verifyBalances } from '../src/db/positions/verify-balances';
import type { Pool } from '../src/db/pool';
import { verifyPositionPage } from '../src/db/positions/verify-positions';
import type { Metrics } from '../src/platform/metrics';
import { activityFailure } from './failures';

export interface VerifyDependencies {
  readonly pool: Pool;
  readonly metrics: Metrics;
  /** Maximum positions per call. */
  readonly pagePositions: number;
}

/** Maximum differences that are listed; further ones are only counted. */
const MAX_LISTED_DIFFERENCES = 100;
/** Verifying one position can take longer than the heartbeat timeout, so heartbeats are sent by a timer. */
const HEARTBEAT_INTERVAL_MS = 5_000;

/**
 * Verifies one page of positions against their fills and adds the result to that of the previous pages. Nothing in the
 * database is changed. The last call also verifies the balances, and sets the metrics.
 */
export async function verifyPositions(
  { pool, metrics, pagePositions }: VerifyDependencies,
  previous: VerifyProgress,
): Promise<VerifyPage> {
  let { positions, differing } = previous;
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
    const page = { after: previous.after, limit: pagePositions };
    const after = await verifyPositionPage(pool, page, (found) => {
      positions += 1;
      add(found);
    });
    if (after === undefined) await verifyBalances(pool, undefined, add);
    // Throws if the activity was cancelled or the worker is shutting down.
    await sleep(0);
    if (after !== undefined) return { ...progress(), after, done: false };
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
