import type { Client } from '@temporalio/client';
import { callTemporal } from './connection';
import type { RunId } from './run-history';

/** The task queue belongs to one installation, so others in the same namespace keep their runs to themselves. */
export interface OrderQueue {
  readonly taskQueue: string;
  readonly rpcTimeoutMs: number;
}

/**
 * Lists runs of the workflows of orders and of their late executions. Temporal's list can be some seconds behind.
 * @param condition in Temporal's query language
 * @throws {TemporalUnavailableError}
 */
export async function listRuns(
  client: Client,
  { taskQueue, rpcTimeoutMs }: OrderQueue,
  condition: string,
  limit: number,
): Promise<RunId[]> {
  const { namespace } = client.options;
  const query = `TaskQueue = '${taskQueue}' AND WorkflowType IN ('orderWorkflow', 'lateExecutionsWorkflow') AND ${condition}`;
  const runs: RunId[] = [];
  let nextPageToken: Uint8Array = Buffer.alloc(0);
  do {
    const request = { namespace, query, nextPageToken };
    const page = await callTemporal(client, rpcTimeoutMs, 'the list of runs', () =>
      client.workflowService.listWorkflowExecutions(request),
    );
    for (const { execution } of page.executions)
      runs.push({ workflowId: execution?.workflowId ?? '', runId: execution?.runId ?? '' });
    ({ nextPageToken } = page);
  } while (nextPageToken.length > 0 && runs.length < limit);
  return runs.slice(0, limit);
}
