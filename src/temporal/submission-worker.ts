import { WorkflowNotFoundError, type Client } from '@temporalio/client';
import type { Worker, WorkerOptions } from '@temporalio/worker';
import type { SubmissionActivities } from '../../activities';
import { wakeSignal } from '../../workflows/messages';
import { callTemporal } from './connection';
import { MAX_SUBMISSION_REQUESTS } from './interfaces';
import { createNexusService, refusingPlainCalls, type NexusOptions } from './nexus-service';
import { workerOptions, type WorkerParts } from './worker';
import { createWorker } from './workflow-thread';

/** Few, so that a flood of submissions leaves processor time to the orders. */
const MAX_WORKFLOW_TASKS = 8;
const MAX_CACHED_WORKFLOWS = 1_000;
/** For the activities that read an order, or find that their account has no room. */
const SPARE_ACTIVITIES = 16;
/** Each one only starts or cancels a workflow. */
const MAX_NEXUS_TASKS = 8;

/** Creates the worker of the public workflows. It has its own task queue and slots, so orders never wait for it. */
export async function createSubmissionWorker(
  parts: WorkerParts<SubmissionActivities>,
  accounts: number,
  nexus?: NexusOptions,
): Promise<Worker> {
  const options = {
    ...workerOptions(parts),
    ...(nexus === undefined ? {} : nexusOptions(parts, nexus)),
    // Every account can have all of its orders and cancels in progress at once.
    maxConcurrentActivityTaskExecutions: accounts * MAX_SUBMISSION_REQUESTS * 2 + SPARE_ACTIVITIES,
    maxConcurrentWorkflowTaskExecutions: MAX_WORKFLOW_TASKS,
    maxCachedWorkflows: MAX_CACHED_WORKFLOWS,
  };
  return createWorker(options, parts.sandbox);
}

function nexusOptions(
  { dataConverter = {} }: WorkerParts<SubmissionActivities>,
  nexus: NexusOptions,
): Partial<WorkerOptions> {
  return {
    nexusServices: [createNexusService(nexus)],
    maxConcurrentNexusTaskExecutions: MAX_NEXUS_TASKS,
    dataConverter: {
      ...dataConverter,
      payloadCodecs: (dataConverter.payloadCodecs ?? []).map(refusingPlainCalls),
    },
  };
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
