import { randomUUID } from 'node:crypto';
import { Client, Connection } from '@temporalio/client';
import { serverAddress } from './environment';
import { waitFor } from './wait-for';

/** A client for what operators do with the Temporal CLI. */
export interface OperatorClient {
  readonly client: Client;
  /** Equals `temporal workflow reset --type FirstWorkflowTask`. */
  readonly resetToFirstTask: (workflowId: string, timeoutMs?: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

export async function temporalClient(address = serverAddress('TEMPORAL_ADDRESS')): Promise<OperatorClient> {
  const connection = await Connection.connect({ address });
  const client = new Client({ connection });
  return {
    client,
    resetToFirstTask: async (workflowId, timeoutMs) => {
      // A signal can start another run at any time.
      const { runId } = await client.workflow.getHandle(workflowId).describe();
      const findFirstTask = async () => {
        const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
        return events?.find((event) => event.workflowTaskCompletedEventAttributes != null);
      };
      const completed = await waitFor('the first workflow task', findFirstTask, timeoutMs);
      await client.workflowService.resetWorkflowExecution({
        namespace: 'default',
        workflowExecution: { workflowId, runId },
        reason: 'reset by a test',
        workflowTaskFinishEventId: completed.eventId ?? null,
        requestId: randomUUID(),
      });
    },
    close: () => connection.close(),
  };
}
