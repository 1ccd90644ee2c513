import { WorkflowNotFoundError, type Client } from '@temporalio/client';
import type { orderGroupWorkflow } from '../../workflows';
import { accountIdAttribute, symbolAttribute, wakeSignal } from '../../workflows/messages';
import { groupSummary, groupWorkflowId, type GroupRequest } from '../domain/order-groups/group';
import { callTemporal } from './connection';
import type { OrderQueue } from './list-runs';

export interface GroupQueue extends OrderQueue {
  readonly workflowTaskTimeoutMs: number;
}

/**
 * Makes the workflow of a group look at it, and starts one if it has none.
 * @throws {TemporalUnavailableError}
 */
export async function wakeGroupWorkflow(
  client: Client,
  { taskQueue, rpcTimeoutMs, workflowTaskTimeoutMs }: GroupQueue,
  request: GroupRequest,
): Promise<void> {
  const { accountId, groupId, symbol } = request;
  await callTemporal(client, rpcTimeoutMs, 'the order group', () =>
    client.workflow.signalWithStart<typeof orderGroupWorkflow>('orderGroupWorkflow', {
      taskQueue,
      workflowId: groupWorkflowId(request),
      workflowTaskTimeout: workflowTaskTimeoutMs,
      args: [{ accountId, groupId }],
      signal: wakeSignal,
      signalArgs: [],
      staticSummary: groupSummary(request),
      typedSearchAttributes: [
        { key: accountIdAttribute, value: accountId },
        { key: symbolAttribute, value: symbol },
      ],
    }),
  );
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
