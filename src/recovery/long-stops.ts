import { recordFailures } from '../db/orders/failing-runs';
import { FAILURES_OF_A_STOP } from '../domain/repair';
import { isInvalidArgument } from '../temporal/connection';
import { listRuns } from '../temporal/list-runs';
import { findPendingTask } from '../temporal/run-tasks';
import type { RecordedRun, TaskFailure } from '../temporal/worker-failures';
import type { RepairParts } from './repair-run';

/** Temporal sets this search attribute after five attempts of a task. */
const HAS_PROBLEMS = `ExecutionStatus = 'Running' AND TemporalReportedProblems IS NOT NULL`;
const MAX_LISTED = 10_000;
/** Maximum number of histories that one call replays. */
const MAX_REPLAYS = 50;

/**
 * Returns a function that looks for runs which had stopped before this release was deployed. Temporal pauses for up to ten minutes
 * between their attempts, so each history is replayed here once, instead of waiting until a worker gets the task.
 */
export function watchLongStops(
  parts: RepairParts,
  replay: (runs: readonly RecordedRun[]) => Promise<readonly TaskFailure[]>,
): () => Promise<void> {
  let examined = new Set<string>();
  return async () => {
    const listed = await listRuns(parts.temporal, parts, HAS_PROBLEMS, MAX_LISTED).catch((error: unknown) => {
      // An older server doesn't know the attribute. These runs are then repaired after their next attempts.
      if (isInvalidArgument(error)) return [];
      throw error;
    });
    examined = new Set(listed.map(({ runId }) => runId).filter((runId) => examined.has(runId)));
    const next = listed.filter(({ runId }) => !examined.has(runId)).slice(0, MAX_REPLAYS);
    const failing: RecordedRun[] = [];
    for (const run of next) {
      const task = await findPendingTask(parts, run);
      if (task !== undefined && task.failures.length > 0) failing.push({ ...run, events: task.events });
    }
    // A replay has the same result each time, so one failure is enough.
    const failures = failing.length === 0 ? [] : await replay(failing);
    if (failures.length > 0)
      await recordFailures(
        parts.pool,
        failures.map((failure) => ({ ...failure, failures: FAILURES_OF_A_STOP })),
      );
    for (const { runId } of next) examined.add(runId);
  };
}
