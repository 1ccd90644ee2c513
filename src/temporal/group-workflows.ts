import {
  WorkflowExecutionAlreadyStartedError,
  WorkflowNotFoundError,
  type Client,
  type WorkflowStartOptions,
} from '@temporalio/client';
import type { orderGroupWorkflow } from '../../workflows';
import { accountIdAttribute, symbolAttribute, wakeSignal } from '../../workflows/messages';
import { markdownCode } from '../domain/markdown';
import { groupSummary, groupWorkflowId, type GroupRequest } from '../domain/order-groups/group';
import { callTemporal } from './connection';
import { writeToTemporal } from './write-failures';
import type { OrderQueue } from './list-runs';

export interface GroupQueue extends OrderQueue {
  readonly workflowTaskTimeoutMs: number;
}

const WHERE_ORDERS_ARE =
  "The orders of this group are not children of this workflow. Each has a workflow of its own, whose id begins like this one's, with `order:` instead of `group:`.";

/**
 * Makes the workflow of a group look at it, and starts one if it has none.
 * @throws {TemporalUnavailableError}
 */
export async function wakeGroupWorkflow(
  client: Client,
  queue: GroupQueue,
  request: GroupRequest,
): Promise<void> {
  await write(client, queue, request, (options) =>
    client.workflow.signalWithStart('orderGroupWorkflow', { ...options, signal: wakeSignal, signalArgs: [] }),
  );
}

/**
 * Does the same for a group that probably has no workflow yet. The worker on the client's connection gets the first task with the
 * response, which a signal can't ask for.
 * @throws {TemporalUnavailableError}
 */
export async function startGroupWorkflow(
  client: Client,
  queue: GroupQueue,
  request: GroupRequest,
): Promise<void> {
  try {
    await write(client, queue, request, (options) =>
      client.workflow.start('orderGroupWorkflow', { ...options, requestEagerStart: true }),
    );
  } catch (error) {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
    await wakeGroupWorkflow(client, queue, request);
  }
}

type StartOptions = WorkflowStartOptions<typeof orderGroupWorkflow>;

function write(
  client: Client,
  { taskQueue, workflowTaskTimeoutMs, rpcTimeoutMs: timeoutMs }: GroupQueue,
  request: GroupRequest,
  call: (options: StartOptions) => Promise<unknown>,
): Promise<unknown> {
  const { accountId, groupId, symbol } = request;
  const workflowId = groupWorkflowId(request);
  const options: StartOptions = {
    taskQueue,
    workflowId,
    workflowTaskTimeout: workflowTaskTimeoutMs,
    args: [{ accountId, groupId }, groupSummary(request)],
    staticSummary: markdownCode(groupSummary(request)),
    staticDetails: WHERE_ORDERS_ARE,
    typedSearchAttributes: [
      { key: accountIdAttribute, value: accountId },
      { key: symbolAttribute, value: symbol },
    ],
  };
  return writeToTemporal(client, { workflowId, timeoutMs }, 'the order group', () => call(options));
}

/**
 * Returns true if a workflow has a task or an activity whose first attempt hasn't ended yet. Temporal needs its database to answer.
 * @throws {TemporalUnavailableError}
 */
export async function isInQueue(client: Client, rpcTimeoutMs: number, workflowId: string): Promise<boolean> {
  const handle = client.workflow.getHandle(workflowId);
  try {
    const { raw } = await callTemporal(client, rpcTimeoutMs, 'the order group', () => handle.describe());
    return [raw.pendingWorkflowTask, ...(raw.pendingActivities ?? [])].some((task) => task?.attempt === 1);
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return false;
    throw error;
  }
}
