import { recordFailures, type TaskFailures } from '../db/orders/failing-runs';
import type { Pool } from '../db/pool';
import type { Lifecycle } from '../platform/lifecycle';
import type { Logger } from '../platform/logger';
import { repeat } from '../platform/repeat';
import type { TaskFailure } from '../temporal/worker-failures';

const STORE_INTERVAL_MS = 250;
const MAX_WAITING_RUNS = 10_000;

/**
 * Returns a function that records a failed workflow task of this process's worker. Failures are stored in batches, so a bad
 * deployment takes one connection at most. One that gets lost is no harm: Temporal repeats the task.
 */
export function openFailureLog(
  lifecycle: Lifecycle,
  pool: Pool,
  logger: Logger,
): (failure: TaskFailure) => void {
  const waiting = new Map<string, TaskFailures>();
  const storing = repeat(async () => {
    if (waiting.size === 0) return;
    const runs = [...waiting.values()];
    waiting.clear();
    await recordFailures(pool, runs).catch((error: unknown) => {
      logger.warn({ err: error }, 'failed workflow tasks could not be recorded');
    });
  }, STORE_INTERVAL_MS);
  lifecycle.started('failure log', storing.stop);
  return ({ runId, cause }) => {
    if (waiting.size < MAX_WAITING_RUNS)
      waiting.set(runId, { runId, cause, failures: (waiting.get(runId)?.failures ?? 0) + 1 });
  };
}
