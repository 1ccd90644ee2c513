import { randomInt } from 'node:crypto';
import { WorkflowIdConflictPolicy, type Client } from '@temporalio/client';
import type { askVenueWorkflow } from '../../workflows';
import { accountIdAttribute } from '../../workflows/messages';
import { orderWorkflowId, type OrderRequest } from '../domain/order';
import type { Routed } from '../domain/venue';
import { FREE_STATUS_REQUESTS } from '../domain/venue-command';
import { callTemporal } from './connection';
import type { OrderWorkflowsOptions } from './order-workflows';

const SEND_WINDOW_MS = 3_600_000;

/**
 * Asks the venue about an order, whether or not it has ended. Requests at the same time are one.
 * @throws {TemporalUnavailableError}
 */
export async function askVenue(
  client: Client,
  { taskQueue, rpcTimeoutMs }: Pick<OrderWorkflowsOptions, 'taskQueue' | 'rpcTimeoutMs'>,
  request: Routed<OrderRequest>,
): Promise<void> {
  await callTemporal(client, rpcTimeoutMs, 'the question to the venue', () =>
    client.workflow.start<typeof askVenueWorkflow>('askVenueWorkflow', {
      taskQueue,
      workflowId: `ask-venue:${orderWorkflowId(request)}`,
      workflowIdConflictPolicy: WorkflowIdConflictPolicy.USE_EXISTING,
      typedSearchAttributes: [{ key: accountIdAttribute, value: request.accountId }],
      args: [
        {
          command: 'STATUS_REQUEST',
          attempt: randomInt(...FREE_STATUS_REQUESTS),
          sendBy: new Date(Date.now() + SEND_WINDOW_MS).toISOString(),
          ...request,
        },
      ],
    }),
  );
}
