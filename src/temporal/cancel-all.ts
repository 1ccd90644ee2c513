import { WorkflowIdConflictPolicy, type Client, type WorkflowHandle } from '@temporalio/client';
import type { cancelAllWorkflow } from '../../workflows';
import type { CancelAllRequest } from '../contracts/trading';
import { callTemporal } from './connection';
import type { OrderWorkflowsOptions } from './order-workflows';
import { maintenanceTaskQueue } from './schedules';

/**
 * Starts the workflow that cancels all open orders of an account, a symbol or everything. If it is running already, a
 * repeated request attaches to it. Its id contains the task queue, because several installations may share a namespace.
 * @throws {TemporalUnavailableError}
 */
export async function startCancelAll(
  client: Client,
  { taskQueue, rpcTimeoutMs }: Pick<OrderWorkflowsOptions, 'taskQueue' | 'rpcTimeoutMs'>,
  request: CancelAllRequest,
  reason: string,
): Promise<WorkflowHandle<typeof cancelAllWorkflow>> {
  const {
    accountId = 'all accounts',
    symbol = 'all symbols',
    keepReducing = false,
    acceptedBefore,
    venue,
  } = request;
  const variant = `${keepReducing ? ':keep-reducing' : ''}${acceptedBefore === undefined ? '' : `:${acceptedBefore}`}`;
  return callTemporal(client, rpcTimeoutMs, 'the cancel request', () =>
    client.workflow.start<typeof cancelAllWorkflow>('cancelAllWorkflow', {
      taskQueue: maintenanceTaskQueue(taskQueue),
      workflowId: `cancel-all:${taskQueue}:${accountId}:${symbol}${venue === undefined ? '' : `@${venue}`}${variant}`,
      workflowIdConflictPolicy: WorkflowIdConflictPolicy.USE_EXISTING,
      staticSummary: reason,
      args: [request],
    }),
  );
}
