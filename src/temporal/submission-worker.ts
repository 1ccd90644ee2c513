import { WorkflowNotFoundError, type Client } from '@temporalio/client';
import type { Worker } from '@temporalio/worker';
import type { SubmissionActivities } from '../../activities';
import { wakeSignal } from '../../workflows/messages';
import { callTemporal } from './connection';
import { MAX_SUBMISSION_REQUESTS } from './interfaces';
import { workerOptions, type WorkerParts } from './worker';
import { createWorker } from './workflow-thread';

/** Few, so that a flood of submissions leaves processor time to the orders. */
const MAX_WORKFLOW_TASKS = 8;
const MAX_CACHED_WORKFLOWS = 1_000;
/** For the activities that read an order, or find that their account has no room. */
const SPARE_ACTIVITIES = 16;

/** Creates the worker of the public workflows. It has its own task queue and slots, so orders never wait for it. */
export async function createSubmissionWorker(
  parts: WorkerParts<SubmissionActivities>,
  accounts: number,
): Promise<Worker> {
  const options = {
    ...workerOptions(parts),
    // Every account can have all of its orders and cancels in progress at once.
    maxConcurrentActivityTaskExecutions: accounts * MAX_SUBMISSION_REQUESTS * 2 + SPARE_ACTIVITIES,
    maxConcurrentWorkflowTaskExecutions: MAX_WORKFLOW_TASKS,
    maxCachedWorkflows: MAX_CACHED_WORKFLOWS,
  };
  return createWorker(options, parts.sandbox);
}

/** Makes a submission look at its order now. Does nothing if it has ended. @throws {TemporalUnavailableError} */
export async function wakeSubmission(
  client: Client,
  rpcTimeoutMs: number,
  workflowId: string,
): Promise<void> {
  try {
    await callTemporal(client, rpcTimeoutMs, 'the signal', () =>
      client.workflow.getHandle(workflowId).signal(wakeSignal),
    );
  } catch (error) {
    if (!(error instanceof WorkflowNotFoundError)) throw error;
  }
}
