import { findKnownStops, recordFailures } from '../db/orders/failing-runs';
import { FAILURES_OF_A_STOP } from '../domain/repair';
import { forEachLimited } from '../platform/limiter';
import { isInvalidArgument } from '../temporal/connection';
import { listRuns } from '../temporal/list-runs';
import type { RunId } from '../temporal/run-history';
import { findPendingTask, wakeRun } from '../temporal/run-tasks';
import type { RecordedRun, TaskFailure } from '../temporal/worker-failures';
import type { RepairParts } from './repair-run';

/** Temporal sets this search attribute after five attempts of a task. */
const HAS_PROBLEMS = `ExecutionStatus = 'Running' AND TemporalReportedProblems IS NOT NULL`;
const MAX_LISTED = 10_000;
/** Maximum number of histories that one call replays, and of runs that it wakes. */
const MAX_RUNS_PER_CALL = 50;
const PARALLEL_RUNS = 10;
/** A run is woken this often at most, because each time adds events to its history. */
const MAX_WAKES = 20;
/** From this attempt on, Temporal pauses before the next one. */
const PAUSED_ATTEMPT = 3;

/**
 * Returns a function that looks after runs at which the workers of an earlier release fail. Temporal pauses for up to ten minutes
 * between their attempts, so each history is replayed here once, instead of waiting until a worker gets the task. If that fails, the
 * run is repaired. Otherwise it only needs a worker of this release, and after a signal the pauses are short again.
 */
export function watchLongStops(
  parts: RepairParts,
  replay: (runs: readonly RecordedRun[]) => Promise<readonly TaskFailure[]>,
): () => Promise<void> {
  /** How often each examined run may still be woken. */
  let wakes = new Map<string, number>();
  return async () => {
    const listed = await withoutKnownStops(parts, await listRunsWithProblems(parts));
    const ids = new Set(listed.map(({ runId }) => runId));
    wakes = new Map([...wakes].filter(([runId]) => ids.has(runId)));
    const next = listed.filter(({ runId }) => !wakes.has(runId)).slice(0, MAX_RUNS_PER_CALL);
    const replayable = await examine(parts, next, replay);
    for (const { runId } of next) wakes.set(runId, replayable.has(runId) ? MAX_WAKES : 0);
    const waiting = listed.filter(({ runId }) => (wakes.get(runId) ?? 0) > 0).slice(0, MAX_RUNS_PER_CALL);
    await forEachLimited(waiting, PARALLEL_RUNS, async (run) => {
      wakes.set(run.runId, (wakes.get(run.runId) ?? 0) - 1);
      if (((await findPendingTask(parts, run))?.attempt ?? 0) >= PAUSED_ATTEMPT) await wakeRun(parts, run);
    });
  };
}

function listRunsWithProblems(parts: RepairParts): Promise<RunId[]> {
  return listRuns(parts.temporal, parts, HAS_PROBLEMS, MAX_LISTED).catch((error: unknown) => {
    // An older server doesn't know the attribute. These runs are then repaired after their next attempts.
    if (isInvalidArgument(error)) return [];
    throw error;
  });
}

/** These wait for their repair. Replaying or waking them would only take time from it. */
async function withoutKnownStops({ pool }: RepairParts, runs: readonly RunId[]): Promise<RunId[]> {
  if (runs.length === 0) return [];
  const runIds = runs.map(({ runId }) => runId);
  const known = await findKnownStops(pool, runIds);
  return runs.filter(({ runId }) => !known.has(runId));
}

/** Records the runs that this release can't replay either, and returns the ids of the other failing ones. */
async function examine(
  parts: RepairParts,
  runs: readonly RunId[],
  replay: Parameters<typeof watchLongStops>[1],
): Promise<Set<string>> {
  const failing: RecordedRun[] = [];
  await forEachLimited(runs, PARALLEL_RUNS, async (run) => {
    const task = await findPendingTask(parts, run);
    // If the first attempt has timed out, the history shows none of the later failures.
    if (task !== undefined) failing.push({ ...run, events: task.events });
  });
  // A replay has the same result each time, so one failure is enough.
  const failures = failing.length === 0 ? [] : await replay(failing);
  if (failures.length > 0)
    await recordFailures(
      parts.pool,
      failures.map((failure) => ({ ...failure, failures: FAILURES_OF_A_STOP })),
      true,
    );
  const replayable = new Set(failing.map(({ runId }) => runId));
  for (const { runId } of failures) replayable.delete(runId);
  return replayable;
}
