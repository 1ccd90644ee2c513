import { WorkflowNotFoundError, type Client, type WorkflowHandle } from '@temporalio/client';
import { executionsSignal } from '../../workflows/messages';
import { callTemporal } from './connection';
import { readHistory, recordedFailures, type HistoryEvent, type RunId } from './run-history';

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
 * Wakes a workflow whose task has been pending for longer than `afterMs`. Temporal keeps the task of an update, and its time limit,
 * only in memory. An overloaded server can lose both, and further updates then wait for that task forever. A signal makes it store the
 * task, so one is enough.
 */
export async function storeOverdueTask(
  calls: TemporalCalls,
  workflowId: string,
  afterMs: number,
): Promise<void> {
  const description = await callRun(calls, { workflowId }, 'the question', (handle) => handle.describe());
  const task = description?.raw.pendingWorkflowTask;
  // Temporal stores every later attempt.
  if (description === undefined || task?.attempt !== 1) return;
  if (Date.now() < Number(task.scheduledTime?.seconds) * 1_000 + afterMs) return;
  const run = { workflowId, runId: description.runId };
  const events = await readHistory(calls.temporal, run);
  if (events.at(-1)?.workflowExecutionSignaledEventAttributes == null) await wakeRun(calls, run);
}

/** Terminates this run and never a later one. Its history then has every signal that it has accepted. */
export async function terminateRun(calls: TemporalCalls, run: RunId): Promise<void> {
  const reason = 'Its workflow task kept failing. Tekil continues the order in a new run.';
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
