import { EventEmitter } from 'node:events';
import { coresdk } from '@temporalio/proto';
import { Runtime, type Worker } from '@temporalio/worker';

/** How a process learns that its worker fails at a run. Temporal's history has only the failures of first attempts. */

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

/**
 * Calls `onFailure` whenever the worker fails at a workflow task. The SDK then removes the run from its cache, and says why. That
 * event isn't public.
 */
export function watchTaskFailures(worker: Worker, onFailure: (failure: TaskFailure) => void): void {
  const evictions: unknown = worker['evictionsEmitter'];
  if (!(evictions instanceof EventEmitter)) {
    Runtime.instance().logger.warn(
      "this version of Temporal's SDK doesn't report failed tasks, so stopped workflows are repaired later",
    );
    return;
  }
  evictions.on('eviction', ({ runId, evictJob }: Eviction) => {
    // A worker that shuts down evicts all its runs as FATAL.
    if (worker.getState() === 'RUNNING' && FAILURES.has(evictJob.reason))
      onFailure({ runId, cause: evictJob.message ?? '' });
  });
}
