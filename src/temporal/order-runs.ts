import { WorkflowNotFoundError, type Client, type WorkflowExecutionDescription } from '@temporalio/client';
import { decodeOptionalFailureToOptionalError } from '@temporalio/common/internal/internal-non-workflow';
import type { RunBody } from '../contracts/operator-views';
import { lateExecutionsWorkflowId, orderWorkflowId, type OrderKey } from '../domain/order';
import { callTemporal } from './connection';

/**
 * Describes the latest run of each workflow of an order, and the activities that it waits for.
 * @throws {TemporalUnavailableError}
 */
export async function findOrderRuns(client: Client, rpcTimeoutMs: number, key: OrderKey): Promise<RunBody[]> {
  const runs = await Promise.all(
    [orderWorkflowId(key), lateExecutionsWorkflowId(key)].map(async (workflowId) => {
      try {
        const handle = client.workflow.getHandle(workflowId);
        const run = await callTemporal(client, rpcTimeoutMs, 'the question', () => handle.describe());
        return [await runOf(client, run)];
      } catch (error) {
        if (error instanceof WorkflowNotFoundError) return [];
        throw error;
      }
    }),
  );
  return runs.flat();
}

async function runOf(client: Client, description: WorkflowExecutionDescription): Promise<RunBody> {
  const { workflowId, runId, status, startTime, closeTime, raw } = description;
  return {
    workflowId,
    runId,
    status: status.name,
    startedAt: startTime.toISOString(),
    closedAt: closeTime?.toISOString() ?? null,
    activities: await Promise.all(
      (raw.pendingActivities ?? []).map(async ({ activityType, attempt, lastFailure, scheduledTime }) => {
        const { loadedDataConverter } = client.options;
        const error = await decodeOptionalFailureToOptionalError(loadedDataConverter, lastFailure);
        return {
          name: activityType?.name ?? '',
          attempt: attempt ?? 1,
          lastFailure: error?.message ?? null,
          nextAttemptAt:
            scheduledTime?.seconds == null
              ? null
              : new Date(Number(scheduledTime.seconds) * 1_000).toISOString(),
        };
      }),
    ),
  };
}
