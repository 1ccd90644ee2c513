import { recordFailures, type TaskFailures } from '../db/orders/failing-runs';
import type { Pool } from '../db/pool';
import type { TaskFailure } from '../temporal/worker-failures';

const MAX_WAITING_RUNS = 10_000;

export interface FailureLog {
  readonly add: (failure: TaskFailure) => void;
  readonly store: () => Promise<void>;
}

/**
 * Collects the failed workflow tasks of this process's worker. They are stored in batches, so a bad deployment takes one connection
 * at most. One that gets lost is no harm: Temporal repeats the task.
 */
export function createFailureLog(pool: Pool): FailureLog {
  const waiting = new Map<string, TaskFailures>();
  return {
    add: ({ runId, cause }) => {
      if (waiting.size < MAX_WAITING_RUNS)
        waiting.set(runId, { runId, cause, failures: (waiting.get(runId)?.failures ?? 0) + 1 });
    },
    store: async () => {
      if (waiting.size === 0) return;
      const runs = [...waiting.values()];
      waiting.clear();
      await recordFailures(pool, runs);
    },
  };
}
