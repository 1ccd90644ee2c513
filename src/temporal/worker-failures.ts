import { EventEmitter } from 'node:events';
import { coresdk } from '@temporalio/proto';
import {
  ReplayError,
  Runtime,
  Worker,
  type ReplayResult,
  type ReplayWorkerOptions,
} from '@temporalio/worker';
import { settleWithin } from '../platform/deadline';
import type { HistoryEvent, RunId } from './run-history';
import { inSandbox, type WorkflowSandbox } from './workflow-thread';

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

export interface RecordedRun extends RunId {
  readonly events: readonly HistoryEvent[];
}

/** Ends an endless loop in workflow code. */
const REPLAY_TIMEOUT_MS = 240_000;

/**
 * Replays histories in a thread of its own, without a server and without activities. Returns one result for each.
 * @throws if that takes longer than `timeoutMs`
 */
export function replayHistories(
  options: ReplayWorkerOptions,
  histories: Parameters<typeof Worker.runReplayHistories>[1],
  sandbox?: WorkflowSandbox,
  timeoutMs = REPLAY_TIMEOUT_MS,
): Promise<ReplayResult[]> {
  // The SDK's type lacks this option. Without it, the SDK replays in this thread, and hooks all of its promises from then on.
  const inThread = { ...options, debugMode: false };
  const replay = async (): Promise<ReplayResult[]> => {
    const results = [];
    for await (const result of Worker.runReplayHistories(inThread, histories)) results.push(result);
    return results;
  };
  return inSandbox(sandbox, async (threads) => {
    try {
      return await settleWithin(replay(), timeoutMs, () => {
        throw new Error(`the replay took longer than ${timeoutMs} ms`);
      });
    } finally {
      // The SDK also leaves its thread running if the workflow code can't be loaded.
      await Promise.all(threads.map((thread) => thread.terminate()));
    }
  });
}

/** Returns the runs whose replay fails. */
export async function replayRuns(
  options: ReplayWorkerOptions,
  runs: readonly RecordedRun[],
  sandbox?: WorkflowSandbox,
): Promise<TaskFailure[]> {
  const histories = runs.map(({ workflowId, events }) => ({ workflowId, history: { events: [...events] } }));
  const results = await replayHistories(options, histories, sandbox);
  // The SDK reports a run that was reset under the id of the original one.
  return runs.flatMap(({ runId }, index) => {
    const error = results[index]?.error;
    return error === undefined || isInconclusive(error) ? [] : [{ runId, cause: error.message }];
  });
}

/** True if the SDK has failed, or the replay has passed the time limit of the standard sandbox. That says nothing about the run. */
function isInconclusive(error: Error): boolean {
  const isOfTheSdk = error instanceof ReplayError && error.message.includes('internal SDK issue');
  return isOfTheSdk || error.message.includes('TMPRL1101');
}
