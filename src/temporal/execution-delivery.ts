import { WorkflowNotFoundError, type Client } from '@temporalio/client';
import type { lateExecutionsWorkflow } from '../../workflows';
import { accountIdAttribute, executionsSignal } from '../../workflows/messages';
import type { ExecutionBatch } from '../domain/execution';
import { lateExecutionsWorkflowId, orderWorkflowId } from '../domain/order';
import { isInvalidArgument } from './connection';
import { TemporalUnavailableError, type ExecutionDelivery, type OrderWorkflows } from './interfaces';
import { writeToTemporal } from './write-failures';

export interface ExecutionDeliveryOptions {
  readonly taskQueue: string;
  readonly rpcTimeoutMs: number;
  readonly resume: OrderWorkflows['resume'];
}

/** A workflow can end between the signal and the start, or start between them. Twice is a coincidence. */
const MAX_ATTEMPTS = 5;

export function createExecutionDelivery(
  client: Client,
  options: ExecutionDeliveryOptions,
): ExecutionDelivery {
  return {
    deliver: async (batch) => {
      for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
        if (await signalOrder(client, options, batch)) return 'order';
        const resumed = await options.resume(batch.key, batch.executions);
        if (resumed === 'unknown') await signalLate(client, options, batch);
        if (resumed !== 'running') return 'late';
      }
      throw new TemporalUnavailableError(`the workflow ${orderWorkflowId(batch.key)} ended too often`);
    },
  };
}

/** Signals the order's workflow. Returns false if it is closed or doesn't exist. */
async function signalOrder(
  client: Client,
  options: ExecutionDeliveryOptions,
  batch: ExecutionBatch,
): Promise<boolean> {
  const handle = client.workflow.getHandle(orderWorkflowId(batch.key));
  try {
    await reportFullRun(handle.workflowId, () =>
      writeToTemporal(
        client,
        { workflowId: handle.workflowId, timeoutMs: options.rpcTimeoutMs },
        'the executions',
        () => handle.signal(executionsSignal, batch.executions),
      ),
    );
    return true;
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return false;
    throw error;
  }
}

/**
 * A run accepts at most 10,000 signals. After that the server answers INVALID_ARGUMENT, which normally means a faulty
 * request. It happens when no worker has run for a long time, concerns only this order, and ends when a worker
 * continues the run as new. So it is reported as an outage.
 */
async function reportFullRun(workflowId: string, signal: () => Promise<unknown>): Promise<void> {
  try {
    await signal();
  } catch (error) {
    if (!isInvalidArgument(error)) throw error;
    throw new TemporalUnavailableError(
      `the workflow ${workflowId} accepts no more signals until a worker continues it as new`,
      { cause: error },
    );
  }
}

/** Signals the workflow that parks executions of an unknown order, and starts it if it isn't running. */
async function signalLate(
  client: Client,
  options: ExecutionDeliveryOptions,
  { key, executions }: ExecutionBatch,
): Promise<void> {
  const workflowId = lateExecutionsWorkflowId(key);
  await reportFullRun(workflowId, () =>
    writeToTemporal(client, { workflowId, timeoutMs: options.rpcTimeoutMs }, 'the late executions', () =>
      client.workflow.signalWithStart<typeof lateExecutionsWorkflow, [typeof executions]>(
        'lateExecutionsWorkflow',
        {
          taskQueue: options.taskQueue,
          workflowId,
          args: [{ accountId: key.accountId, clientOrderId: key.clientOrderId }],
          signal: executionsSignal,
          signalArgs: [executions],
          staticSummary: 'late executions of an order that Tekil does not know',
          typedSearchAttributes: [{ key: accountIdAttribute, value: key.accountId }],
        },
      ),
    ),
  );
}
