import { recordFailures, type TaskFailures } from '../db/orders/failing-runs';
import type { Pool } from '../db/pool';
import { weightOfFailure } from '../domain/repair';
import type { TaskFailure } from '../temporal/worker-failures';

const MAX_WAITING_RUNS = 10_000;

export interface FailureLog {
  readonly add: (failure: TaskFailure) => void;
  readonly store: () => Promise<void>;
}

/**
 * Collects the failed workflow tasks of this process's worker. They are stored in batches, so a bad deployment takes one connection
 * at most. They are kept while the database is away, because Temporal's pause before the next attempt grows meanwhile.
 */
export function createFailureLog(pool: Pool): FailureLog {
  const waiting = new Map<string, TaskFailures>();
  const keep = ({ runId, cause, failures }: TaskFailures): void => {
    if (waiting.size < MAX_WAITING_RUNS)
      waiting.set(runId, { runId, cause, failures: (waiting.get(runId)?.failures ?? 0) + failures });
  };
  return {
    add: (failure) => {
      keep({ ...failure, failures: weightOfFailure(failure.cause) });
    },
    store: async () => {
      if (waiting.size === 0) return;
      const runs = [...waiting.values()];
      waiting.clear();
      try {
        await recordFailures(pool, runs);
      } catch (error) {
        // If they were stored after all, their runs are only inspected earlier.
        for (const run of runs) keep({ ...run, cause: waiting.get(run.runId)?.cause ?? run.cause });
        throw error;
      }
    },
  };
}
