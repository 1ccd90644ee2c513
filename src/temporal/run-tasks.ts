import { WorkflowNotFoundError, type Client, type WorkflowHandle } from '@temporalio/client';
import { temporal as proto } from '@temporalio/proto';
import { executionsSignal } from '../../workflows/messages';
import type { RunState } from '../domain/overdue';
import { callTemporal } from './connection';
import type { OrderQueue } from './list-runs';
import { readHistory, recordedFailures, sinceLastTask, type HistoryEvent, type RunId } from './run-history';

/** The calls with which a run whose task fails is examined and ended. All throw `TemporalUnavailableError`. */

export interface TemporalCalls {
  readonly temporal: Client;
  readonly rpcTimeoutMs: number;
}

/** A workflow task that no worker has completed yet. */
export interface PendingTask {
  /** Counts failures and timeouts alike. It is 1 again after each new event, such as a signal. */
  readonly attempt: number;
  /** See `recordedFailures`. */
  readonly failures: readonly string[];
  /** The run's history. */
  readonly events: readonly HistoryEvent[];
}

/** Returns undefined if the run has ended or has nothing to do. */
export async function findPendingTask(calls: TemporalCalls, run: RunId): Promise<PendingTask | undefined> {
  const description = await callRun(calls, run, 'the question', (handle) => handle.describe());
  const task = description?.raw.pendingWorkflowTask;
  if (description?.status.name !== 'RUNNING' || task == null) return undefined;
  const events = await readHistory(calls.temporal, run);
  return { attempt: task.attempt ?? 1, failures: recordedFailures(events), events };
}

/** Signals no executions. A worker then has to run a task, and if that fails, Temporal records it. */
export async function wakeRun(calls: TemporalCalls, run: RunId): Promise<void> {
  await callRun(calls, run, 'the signal', (handle) => handle.signal(executionsSignal, []));
}

/** Wakes a run whose first attempt has timed out. Temporal records no later failure until the run has a new event. */
export async function revealFailures(calls: TemporalCalls, run: RunId, task: PendingTask): Promise<void> {
  if (task.failures.length === 0 && task.attempt > 1) await wakeRun(calls, run);
}

/**
 * Wakes a workflow whose task is only in Temporal's memory, and has been pending for longer than `afterMs`. That is where the task of
 * an update and its time limit are kept. An overloaded server can lose both, and further updates then wait for that task forever. A
 * signal makes it store the task. One that merely waits in a long queue is stored already.
 */
export async function storeOverdueTask(
  calls: TemporalCalls,
  workflowId: string,
  afterMs: number,
): Promise<void> {
  const description = await callRun(calls, { workflowId }, 'the question', (handle) => handle.describe());
  if (description === undefined || !isUnserved(description.raw.pendingWorkflowTask, afterMs)) return;
  const run = { workflowId, runId: description.runId };
  // A server may append the events of a task that it has not stored.
  const stored = (await readHistory(calls.temporal, run)).slice(0, description.historyLength);
  if (!sinceLastTask(stored).some((event) => event.workflowTaskScheduledEventAttributes != null))
    await wakeRun(calls, run);
}

/** Temporal stores every later attempt, and has a timer for it. */
function isUnserved(
  task: proto.api.workflow.v1.IPendingWorkflowTaskInfo | null | undefined,
  afterMs: number,
): boolean {
  return task?.attempt === 1 && Date.now() >= Number(task.scheduledTime?.seconds) * 1_000 + afterMs;
}

/**
 * Finds out what the latest run of a workflow is doing, without any work for a worker. `runId` is absent if there is none.
 * @param taskMs the time within which a worker should have completed a task
 */
export async function findRunState(
  calls: TemporalCalls,
  workflowId: string,
  taskMs = Infinity,
): Promise<{ readonly state: RunState; readonly runId?: string }> {
  const description = await callRun(calls, { workflowId }, 'the question', (handle) => handle.describe());
  if (description === undefined) return { state: 'ended' };
  const { runId, status, raw } = description;
  if (status.name !== 'RUNNING' && status.name !== 'CONTINUED_AS_NEW') return { state: 'ended', runId };
  if (isUnserved(raw.pendingWorkflowTask, taskMs)) return { state: 'unserved', runId };
  const isBusy = raw.pendingWorkflowTask != null || (raw.pendingActivities ?? []).length > 0;
  return { state: isBusy || status.name !== 'RUNNING' ? 'busy' : 'idle', runId };
}

const { TaskQueueType } = proto.api.enums.v1;
/** Workers that keep up take a task within milliseconds. */
const LONG_QUEUE_SECONDS = 2;

/** True if workflow tasks or activities wait in the shared queue. A server that has no statistics gives false. */
export async function isQueueLong({
  temporal,
  taskQueue,
  rpcTimeoutMs,
}: TemporalCalls & OrderQueue): Promise<boolean> {
  const queue = { namespace: temporal.options.namespace, taskQueue: { name: taskQueue }, reportStats: true };
  for (const taskQueueType of [
    TaskQueueType.TASK_QUEUE_TYPE_WORKFLOW,
    TaskQueueType.TASK_QUEUE_TYPE_ACTIVITY,
  ]) {
    const { stats } = await callTemporal(temporal, rpcTimeoutMs, 'the question', () =>
      temporal.workflowService.describeTaskQueue({ ...queue, taskQueueType }),
    );
    const ageSeconds = Number(stats?.approximateBacklogAge?.seconds ?? 0);
    if (Number(stats?.approximateBacklogCount ?? 0) > 0 && ageSeconds >= LONG_QUEUE_SECONDS) return true;
  }
  return false;
}

/** Terminates this run and never a later one. Its history then has every signal that it has accepted. */
export async function terminateRun(calls: TemporalCalls, run: RunId): Promise<void> {
  const reason = 'It had stopped. Tekil continues the order in a new run.';
  await callRun(calls, run, 'the termination', (handle) => handle.terminate(reason));
}

/** Returns the id of a workflow's latest run; undefined if Temporal has none. */
export async function findLatestRunId(calls: TemporalCalls, workflowId: string): Promise<string | undefined> {
  return (await callRun(calls, { workflowId }, 'the question', (handle) => handle.describe()))?.runId;
}

/** Returns undefined if the run doesn't exist, or has ended and can't take the call. */
async function callRun<T>(
  { temporal, rpcTimeoutMs }: TemporalCalls,
  { workflowId, runId }: Pick<RunId, 'workflowId'> & Partial<RunId>,
  request: string,
  call: (handle: WorkflowHandle) => Promise<T>,
): Promise<T | undefined> {
  try {
    return await callTemporal(temporal, rpcTimeoutMs, request, () =>
      call(temporal.workflow.getHandle(workflowId, runId)),
    );
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return undefined;
    throw error;
  }
}
