import { randomUUID } from 'node:crypto';
import {
  ApplicationFailure,
  ServiceError,
  WorkflowExecutionAlreadyStartedError,
  WorkflowFailedError,
  WorkflowIdConflictPolicy,
  WorkflowIdReusePolicy,
  WorkflowNotFoundError,
  type Client,
  type WorkflowHandle,
} from '@temporalio/client';
import type { orderWorkflow } from '../../workflows';
import {
  cancelUpdate,
  cancelUpdateId,
  replaceUpdate,
  orderStartOptions,
  type ChangingInput,
} from '../../workflows/messages';
import type { AcceptOrderCommand, OrderRunSettings } from '../contracts/order-messages';
import { deadlinesOf, type DeadlineRules } from '../domain/deadlines';
import type { Execution } from '../domain/execution';
import { isTerminal, type OrderKey, orderWorkflowId } from '../domain/order';
import { withoutQuestion } from '../domain/ledger-reports';
import { INVALID_INPUT } from '../domain/order-input';
import { storedDispatch } from '../domain/order-story/dispatch';
import { resumeReason, START_REASONS, type ResumeCause } from '../domain/order-story/start';
import { firstLedger, requestOf, resumedLedger, type ResumableOrder } from '../domain/resumed-order';
import { callTemporal } from './connection';
import { TemporalNotReadyError, type ClosedRun, type OrderWorkflows } from './interfaces';
import { PlainPayloadError } from './payload-encryption';
import { readInput } from './recorded-orders';
import { storeOverdueTask } from './run-tasks';
import { writeToTemporal } from './write-failures';

export interface OrderWorkflowsOptions extends DeadlineRules, OrderRunSettings {
  readonly taskQueue: string;
  readonly rpcTimeoutMs: number;
  /** Gives the first workflow task to the worker on the same connection, in the response to the start request. */
  readonly eagerStart: boolean;
  readonly findOrder: (key: OrderKey) => Promise<ResumableOrder | undefined>;
}

/** While Tekil is behind, many updates fail at once. A lost task is rare, so one look at a time with a pause is enough. */
const LOST_TASK_PAUSE_MS = 1_000;

export function createOrderWorkflows(client: Client, options: OrderWorkflowsOptions): OrderWorkflows {
  const calls = { ...options, onFailure: watchLostTasks(client, options) };
  return {
    start: (command, isRepeated = false) => start(client, options, command, isRepeated),
    findClosedRun: (key) => findClosedRun(client, options, key),
    resume: (key, executions, cause) => resume(client, options, key, executions, cause),
    requestCancel: (key, attempt, sentBy) =>
      update(client, calls, key, 'the cancel request', (handle) =>
        handle.executeUpdate(cancelUpdate, { updateId: cancelUpdateId(attempt), args: [sentBy] }),
      ),
    requestReplacement: (key, request, sentBy) =>
      update(client, calls, key, 'the replacement', (handle) =>
        handle.executeUpdate(replaceUpdate, { args: [{ ...request, ...(sentBy && { sentBy }) }] }),
      ),
  };
}

async function start(
  client: Client,
  options: OrderWorkflowsOptions,
  command: AcceptOrderCommand,
  isRepeated: boolean,
): Promise<'here' | 'elsewhere' | 'closed'> {
  try {
    const target = { workflowId: orderWorkflowId(command.request), timeoutMs: options.rpcTimeoutMs };
    const handle = await writeToTemporal(client, target, 'the order', () =>
      client.workflow.start<typeof orderWorkflow>('orderWorkflow', {
        taskQueue: options.taskQueue,
        ...orderStartOptions(options, {
          ...(isRepeated && { startReason: START_REASONS.undecided }),
          command,
        }),
        workflowIdConflictPolicy: WorkflowIdConflictPolicy.USE_EXISTING,
        workflowIdReusePolicy: isRepeated
          ? WorkflowIdReusePolicy.ALLOW_DUPLICATE
          : WorkflowIdReusePolicy.REJECT_DUPLICATE,
        requestEagerStart: options.eagerStart,
      }),
    );
    return handle.eagerlyStarted ? 'here' : 'elsewhere';
  } catch (error) {
    if (error instanceof WorkflowExecutionAlreadyStartedError) return 'closed';
    if (lacksSearchAttributes(error)) {
      const message = 'Temporal has no search attributes of Tekil; the operator has to run "tekil bootstrap"';
      throw new TemporalNotReadyError(message, { cause: error });
    }
    throw error;
  }
}

/** See `OrderWorkflows.resume`. */
async function resume(
  client: Client,
  options: OrderWorkflowsOptions,
  key: OrderKey,
  executions: readonly Execution[] = [],
  cause: ResumeCause = 'missing',
): ReturnType<OrderWorkflows['resume']> {
  const order = await options.findOrder(key);
  if (order === undefined) return 'unknown';
  if (isTerminal(order.status) && executions.length === 0) return 'ended';
  const { publication, ...rest } = order;
  if (publication !== undefined && (await startRun(client, options, order, executions, cause)))
    return 'started';
  return (await startRun(client, options, rest, executions, cause)) ? 'started' : 'running';
}

/**
 * Returns false if the order has a workflow. What its group knows about the publication only counts if it never had one, because
 * that may have sent it.
 */
async function startRun(
  client: Client,
  options: OrderWorkflowsOptions,
  order: ResumableOrder,
  executions: readonly Execution[],
  cause: ResumeCause,
): Promise<boolean> {
  const input = {
    startReason: resumeReason(order, executions, cause),
    ...resumedInput(order, executions, cause, options, Date.now()),
  };
  try {
    const target = { workflowId: orderWorkflowId(input.command.request), timeoutMs: options.rpcTimeoutMs };
    await writeToTemporal(client, target, 'the order', () =>
      client.workflow.start<typeof orderWorkflow>('orderWorkflow', {
        taskQueue: options.taskQueue,
        ...orderStartOptions(options, input),
        workflowIdConflictPolicy: WorkflowIdConflictPolicy.FAIL,
        workflowIdReusePolicy:
          order.publication === undefined
            ? WorkflowIdReusePolicy.ALLOW_DUPLICATE
            : WorkflowIdReusePolicy.REJECT_DUPLICATE,
        requestEagerStart: options.eagerStart,
      }),
    );
    return true;
  } catch (error) {
    if (error instanceof WorkflowExecutionAlreadyStartedError) return false;
    throw error;
  }
}

/** The input of a run that goes on with an order, as if another run had continued as new. */
function resumedInput(
  order: ResumableOrder,
  queue: readonly Execution[],
  cause: ResumeCause,
  rules: OrderWorkflowsOptions,
  nowMs: number,
): ChangingInput {
  const {
    requestHash,
    acceptedAt,
    status,
    cumulativeQuantity,
    needsAttention,
    replacement,
    route,
    commission,
    publication,
  } = order;
  const request = requestOf(order);
  const deadlines = deadlinesOf(request, Date.parse(acceptedAt), rules);
  const { expiresAt } = deadlines;
  const asking = resumedLedger(
    order,
    rules,
    nowMs,
    expiresAt === undefined ? undefined : Date.parse(expiresAt),
  );
  const ledger = cause === 'repair' ? withoutQuestion(asking) : asking;
  return {
    command: { request, requestHash, requestId: randomUUID(), receivedAt: acceptedAt, ...deadlines },
    carried: {
      accepted: {
        outcome: status === 'REFUSED' ? 'refused' : 'accepted',
        status,
        ...order.refused,
        parkedExecutions: false,
        route,
        commission,
      },
      status,
      cumulativeQuantity,
      needsAttention,
      ledger: publication === undefined ? ledger : firstLedger(ledger, publication, rules),
      dispatch: storedDispatch(order),
      cancel: undefined,
      terms: {},
      replacement: replacement?.terms ?? {},
      queue,
    },
  };
}

/** See `OrderWorkflows.findClosedRun`. */
async function findClosedRun(
  client: Client,
  { rpcTimeoutMs }: OrderWorkflowsOptions,
  key: OrderKey,
): Promise<ClosedRun | undefined> {
  const handle = client.workflow.getHandle<typeof orderWorkflow>(orderWorkflowId(key));
  try {
    const { workflowId, runId, memo, status } = await callTemporal(
      client,
      rpcTimeoutMs,
      'the workflow lookup',
      () => handle.describe(),
    );
    const acceptBy = memo?.['acceptBy'];
    const readResult = () =>
      callTemporal(client, rpcTimeoutMs, 'the result of the order', () => handle.result());
    const run = { acceptBy: typeof acceptBy === 'string' ? acceptBy : undefined, result: undefined };
    if (status.name === 'COMPLETED') return { ...run, result: await readResult() };
    if (status.name === 'FAILED' && (await readResult().then(() => false, hasRefusedInput))) return undefined;
    return (await readInput(client, rpcTimeoutMs, { workflowId, runId })) && run;
  } catch (error) {
    if (error instanceof WorkflowNotFoundError || error instanceof PlainPayloadError) return undefined;
    throw error;
  }
}

/** True if a run has failed before its first step. Version 0.5.0 did so with some valid inputs. */
function hasRefusedInput(error: unknown): boolean {
  if (!(error instanceof WorkflowFailedError)) throw error;
  return error.cause instanceof ApplicationFailure && error.cause.type === INVALID_INPUT;
}

/** Sends a request to the order's workflow. If an open order has none, it gets one first. */
async function update(
  client: Client,
  options: OrderWorkflowsOptions & { readonly onFailure: (workflowId: string) => void },
  key: OrderKey,
  request: string,
  execute: (handle: WorkflowHandle) => Promise<unknown>,
): Promise<'requested' | 'closed'> {
  const handle = client.workflow.getHandle(orderWorkflowId(key));
  const send = async (): Promise<'requested' | 'closed'> => {
    try {
      await callTemporal(client, options.rpcTimeoutMs, request, () => execute(handle));
      return 'requested';
    } catch (error) {
      if (error instanceof WorkflowNotFoundError) return 'closed';
      options.onFailure(handle.workflowId);
      throw error;
    }
  };
  const result = await send();
  if (result === 'requested') return result;
  const resumed = await resume(client, options, key);
  return resumed === 'started' || resumed === 'running' ? send() : result;
}

/** Returns a function that looks for a lost task after a failed update. The request is repeated, and so is this. */
function watchLostTasks(temporal: Client, options: OrderWorkflowsOptions): (workflowId: string) => void {
  let nextAtMs = 0;
  return (workflowId) => {
    if (performance.now() < nextAtMs) return;
    nextAtMs = Infinity;
    void storeOverdueTask(
      { temporal, rpcTimeoutMs: options.rpcTimeoutMs },
      workflowId,
      options.workflowTaskTimeoutMs,
    )
      .catch(() => undefined)
      .then(() => (nextAtMs = performance.now() + LOST_TASK_PAUSE_MS));
  };
}

/** An empty Temporal doesn't know the search attributes with which orders start. */
function lacksSearchAttributes(error: unknown): boolean {
  if (!(error instanceof ServiceError) || !(error.cause instanceof Error)) return false;
  return /search attribute .+ is not defined|has no mapping defined for search attribute/i.test(
    error.cause.message,
  );
}
