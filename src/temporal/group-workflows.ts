import { WorkflowIdConflictPolicy, type Client } from '@temporalio/client';
import type { orderGroupWorkflow } from '../../workflows';
import { accountIdAttribute, symbolAttribute, wakeSignal } from '../../workflows/messages';
import { groupSummary, groupWorkflowId, type GroupRequest } from '../domain/order-groups/group';
import { callTemporal } from './connection';
import type { OrderQueue } from './list-runs';

export interface GroupQueue extends OrderQueue {
  readonly workflowTaskTimeoutMs: number;
}

/**
 * Makes a group plan, and starts its workflow if it has none.
 * @param replacesRun terminates the present run first, which loses nothing
 * @throws {TemporalUnavailableError}
 */
export async function wakeGroupWorkflow(
  client: Client,
  { taskQueue, rpcTimeoutMs, workflowTaskTimeoutMs }: GroupQueue,
  request: GroupRequest,
  replacesRun = false,
): Promise<void> {
  const { accountId, groupId, symbol } = request;
  await callTemporal(client, rpcTimeoutMs, 'the order group', () =>
    client.workflow.signalWithStart<typeof orderGroupWorkflow>('orderGroupWorkflow', {
      taskQueue,
      workflowId: groupWorkflowId(request),
      workflowTaskTimeout: workflowTaskTimeoutMs,
      ...(replacesRun ? { workflowIdConflictPolicy: WorkflowIdConflictPolicy.TERMINATE_EXISTING } : {}),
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
