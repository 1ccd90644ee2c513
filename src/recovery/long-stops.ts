import { isolateAtOnce } from '../db/isolation';
import { findKnownStops, recordFailures } from '../db/orders/failing-runs';
import { isDue, nextTry, type Reminder } from '../domain/reminder';
import { FAILURES_OF_A_STOP } from '../domain/repair';
import { createLimiter } from '../platform/limiter';
import { isInvalidArgument } from '../temporal/connection';
import { TemporalUnavailableError } from '../temporal/interfaces';
import { listRuns } from '../temporal/list-runs';
import { hasSeveralBuilds } from '../temporal/pollers';
import type { RunId } from '../temporal/run-history';
import { findPendingTask, wakeRun } from '../temporal/run-tasks';
import type { RecordedRun, TaskFailure } from '../temporal/worker-failures';
import { withOrderKeys, type RepairParts } from './repair-run';

/** Temporal sets this search attribute after five attempts of a task. */
const HAS_PROBLEMS = `ExecutionStatus = 'Running' AND TemporalReportedProblems IS NOT NULL`;
const MAX_LISTED = 10_000;
/** Maximum number of histories that one call replays, and of runs that it wakes. */
const MAX_RUNS_PER_CALL = 50;
const PARALLEL_RUNS = 10;
/** A run is woken this often at most, with growing pauses, because each time adds events to its history. */
const MAX_WAKES = 8;
/** From this attempt on, Temporal lets the time limit of a task grow. A signal takes it back. */
const PATIENT_ATTEMPT = 3;

/**
 * Returns a function that looks after runs at which the workers of an earlier release fail. They report only the first failure, so
 * each further attempt lasts until its time limit, which grows to ten minutes. Each history is therefore replayed here once. If that
 * fails, the run is repaired. Otherwise it needs a worker of this release, and gets a signal if its history shows a failure, or if
 * workers of several releases run: after a first attempt that has timed out, their failures look like timeouts. Any other task that
 * has only timed out keeps its longer limit.
 * @param isBehind nothing is done while it is true, because tasks then time out for lack of time
 */
export function watchLongStops(
  parts: RepairParts,
  replay: (runs: readonly RecordedRun[]) => Promise<readonly TaskFailure[]>,
  isBehind: () => Promise<boolean>,
): () => Promise<void> {
  /** The next signal of each examined run; undefined if it gets none. */
  let wakes = new Map<string, Reminder | undefined>();
  /** The runs whose history the last call could not read. They go behind the others. */
  let unread = new Set<string>();
  return async () => {
    const listed = await withoutKnownStops(parts, await listRunsWithProblems(parts));
    const ids = new Set(listed.map(({ runId }) => runId));
    wakes = new Map([...wakes].filter(([runId]) => ids.has(runId)));
    if (listed.length === 0 || (await isBehind())) return;
    const next = listed
      .filter(({ runId }) => !wakes.has(runId))
      .toSorted((a, b) => Number(unread.has(a.workflowId)) - Number(unread.has(b.workflowId)))
      .slice(0, MAX_RUNS_PER_CALL);
    const failing: RecordedRun[] = [];
    unread = await forEachRun(parts, next, async (run) => {
      const task = await findPendingTask(parts, run);
      // If the first attempt has timed out, the history shows none of the later failures.
      if (task !== undefined) failing.push({ ...run, events: task.events });
    });
    const replayable = await examine(parts, failing, replay);
    const nowMs = Date.now();
    for (const { runId } of next.filter(({ workflowId }) => !unread.has(workflowId)))
      wakes.set(runId, replayable.has(runId) ? { atMs: nowMs, tries: 0 } : undefined);
    const due = listed.flatMap((run) => {
      const wake = wakes.get(run.runId);
      return isDue(wake, nowMs) && wake.tries < MAX_WAKES ? [{ ...run, wake }] : [];
    });
    const isUpgrading = due.length > 0 && (await hasSeveralBuilds(parts));
    await forEachRun(parts, due.slice(0, MAX_RUNS_PER_CALL), async ({ wake, ...run }) => {
      wakes.set(run.runId, nextTry(wake, nowMs));
      const task = await findPendingTask(parts, run);
      if (task === undefined || task.attempt < PATIENT_ATTEMPT) return;
      if (task.failures.length > 0 || isUpgrading) await wakeRun(parts, run);
    });
  };
}

/** Returns the ids of the workflows for which the work has failed. */
async function forEachRun<T extends RunId>(
  { pool }: RepairParts,
  runs: readonly T[],
  work: (run: T) => Promise<void>,
): Promise<Set<string>> {
  const limited = createLimiter(PARALLEL_RUNS);
  const items = runs.map((run) => ({
    run,
    accountId: withOrderKeys([run])[0]?.accountId ?? '',
    item: run.workflowId,
  }));
  const failures = await isolateAtOnce(pool, 'long_stops', items, ({ run }) =>
    limited(() => work(run)).catch(blameRun),
  );
  return new Set(failures.map(({ item }) => item));
}

/** A call about one run can time out, as for a long history. Temporal has just listed the runs, and an outage fails the next list. */
function blameRun(error: unknown): never {
  throw error instanceof TemporalUnavailableError ? new Error(error.message, { cause: error }) : error;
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
  failing: readonly RecordedRun[],
  replay: Parameters<typeof watchLongStops>[1],
): Promise<Set<string>> {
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
