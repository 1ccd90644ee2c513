import type { EventEmitter } from 'node:events';
import { coresdk } from '@temporalio/proto';
import { Worker, type ReplayWorkerOptions } from '@temporalio/worker';
import type { HistoryEvent, RunId } from './run-history';

/** The two ways to learn that this release's code fails at a run. Temporal's history has only the failures of first attempts. */

export interface TaskFailure {
  readonly runId: string;
  readonly cause: string;
}

interface Eviction {
  readonly runId: string;
  readonly evictJob: coresdk.workflow_activation.IRemoveFromCache;
}

const { EvictionReason } = coresdk.workflow_activation.RemoveFromCache;

/** A task that has timed out, and a full cache, have other reasons. */
const FAILURES: ReadonlySet<unknown> = new Set([
  EvictionReason.UNSPECIFIED,
  EvictionReason.NONDETERMINISM,
  EvictionReason.LANG_FAIL,
  EvictionReason.FATAL,
]);

/** Calls `onFailure` whenever the worker fails at a workflow task. The SDK then removes the run from its cache, and says why. */
export function watchTaskFailures(worker: Worker, onFailure: (failure: TaskFailure) => void): void {
  (worker['evictionsEmitter'] as EventEmitter).on('eviction', ({ runId, evictJob }: Eviction) => {
    // A worker that shuts down evicts all its runs as FATAL.
    if (worker.getState() === 'RUNNING' && FAILURES.has(evictJob.reason))
      onFailure({ runId, cause: evictJob.message ?? '' });
  });
}

export interface RecordedRun extends RunId {
  readonly events: readonly HistoryEvent[];
}

/** Replays histories in a thread of its own, without a server and without activities. Returns the runs that fail. */
export async function replayRuns(
  options: ReplayWorkerOptions,
  runs: readonly RecordedRun[],
): Promise<TaskFailure[]> {
  const histories = runs.map(({ workflowId, events }) => ({ workflowId, history: { events: [...events] } }));
  const errors: (Error | undefined)[] = [];
  for await (const { error } of Worker.runReplayHistories(options, histories)) errors.push(error);
  // The SDK reports a run that was reset under the id of the original one.
  return runs.flatMap(({ runId }, index) => {
    const error = errors[index];
    return error === undefined ? [] : [{ runId, cause: error.message }];
  });
}
