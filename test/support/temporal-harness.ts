import { randomUUID } from 'node:crypto';
import { activityInfo } from '@temporalio/activity';
import { Client, type WorkflowHandle, type WorkflowHandleWithSignaledRunId } from '@temporalio/client';
import { NativeConnection } from '@temporalio/worker';
import type { Activities } from '../../activities';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import { lateExecutionsWorkflowId, type OrderRequest, orderWorkflowId } from '../../src/domain/order';
import { createMetrics } from '../../src/platform/metrics';
import { createOrderWorker, createTaskSlots } from '../../src/temporal/worker';
import type { WorkflowSandbox } from '../../src/temporal/workflow-thread';
import type { lateExecutionsWorkflow, orderWorkflow } from '../../workflows';
import { cancelUpdate, cancelUpdateId, executionsSignal } from '../../workflows/messages';
import { serverAddress } from './environment';
import { anExecutionOf, anOrderCommand } from './orders';
import { recordingActivities, type Recorded, type RecordingOptions } from '../temporal/recording-activities';
import { provideRuntime, runningWorkers } from './test-worker';
import { waitFor } from './wait-for';
import { patientBundlePath } from '../temporal/workflow-bundles';

/** A stall of the machine must not repeat a step. A local activity gets 10 s of it, like a regular one. */
const TASK_TIMEOUT_MS = 25_000;

export interface HarnessOptions {
  readonly sandbox?: WorkflowSandbox | undefined;
  readonly address?: string;
  readonly bundlePath?: string;
}

/** A connection to a real server, with a task queue for this test only. */
export interface TemporalHarness extends WorkflowTarget {
  readonly connection: NativeConnection;
  readonly startWorker: (activities: Activities) => Promise<{ readonly stop: () => Promise<void> }>;
  /** Starts the workflow of a new order, with recording activities. All orders share a worker. */
  readonly startOrder: (options?: StartOrderOptions) => Promise<RunningOrder>;
  /** Stops the worker of these orders and starts another one, which replays their histories. */
  readonly replaceWorker: () => Promise<void>;
  /** Stops all workers and closes the connection. */
  readonly close: () => Promise<void>;
}

export interface WorkflowTarget {
  readonly client: Client;
  readonly taskQueue: string;
}

export interface OrderWorkflowOptions {
  readonly answerTimeoutMs?: number;
  readonly maxSignalsPerRun?: number;
  readonly taskTimeoutMs?: number;
}

export interface StartOrderOptions extends OrderWorkflowOptions, Pick<RecordingOptions, 'override'> {
  readonly request?: Partial<OrderRequest>;
  /** The order expires this time after the start of its workflow: it is good till then, or the trading day ends. */
  readonly expireAfterMs?: number;
}

/** The workflow of one order, with the requests and executions that it receives. */
export interface RunningOrder {
  readonly command: AcceptOrderCommand;
  readonly recorded: Recorded;
  /** Refers to the latest run. */
  readonly handle: WorkflowHandle<typeof orderWorkflow>;
  /** Requests a cancel with this attempt number. */
  readonly cancel: (attempt?: number) => Promise<unknown>;
  /** Signals one execution. */
  readonly report: (type: ExecutionType, change?: Partial<Execution>) => Promise<void>;
  /** Stops the worker of all orders. The next order starts another one. */
  readonly stopWorker: () => Promise<void>;
}

/** The activities of a worker that runs several orders, by workflow id. */
function activitiesOf(orders: ReadonlyMap<string, Activities>): Activities {
  const own = (): Activities => orders.get(activityInfo().workflowExecution!.workflowId)!;
  return {
    acceptOrder: (command) => own().acceptOrder(command),
    sendToVenue: (command) => own().sendToVenue(command),
    applyExecutions: (command) => own().applyExecutions(command),
    requestCancel: (command) => own().requestCancel(command),
    requestReplacement: (command) => own().requestReplacement(command),
    giveUpCommand: (given) => own().giveUpCommand(given),
    endUnsentOrder: (end) => own().endUnsentOrder(end),
  };
}

export async function connectHarness({
  sandbox,
  address = serverAddress('TEMPORAL_ADDRESS'),
  bundlePath = patientBundlePath(),
}: HarnessOptions = {}): Promise<TemporalHarness> {
  provideRuntime();
  const connection = await NativeConnection.connect({ address });
  const target = { client: new Client({ connection }), taskQueue: `test-${randomUUID()}` };
  const workers = runningWorkers();
  const startWorker: TemporalHarness['startWorker'] = async (activities) =>
    workers.run(
      await createOrderWorker({
        connection,
        namespace: 'default',
        taskQueue: target.taskQueue,
        workflowBundlePath: bundlePath,
        sandbox,
        activities,
        metrics: createMetrics(),
        poolSize: 16,
        taskSlots: createTaskSlots(5_000),
        maxCachedWorkflows: 2_000,
        shutdownGraceMs: 1_000,
        shutdownForceMs: 60_000,
      }),
    );
  const orders = new Map<string, Activities>();
  let orderWorker: ReturnType<typeof startWorker> | undefined;
  return {
    ...target,
    connection,
    startWorker,
    startOrder: async ({ request = {}, expireAfterMs, override, ...options } = {}) => {
      const { activities, recorded } = recordingActivities({
        ...(request.quantity === undefined ? {} : { quantity: request.quantity }),
        ...(override === undefined ? {} : { override }),
      });
      // Creating a worker can take seconds, so the expiry is set afterwards.
      const { stop } = await (orderWorker ??= startWorker(activitiesOf(orders)));
      const command = anExpiringCommand(request, expireAfterMs);
      orders.set(orderWorkflowId(command.request), activities);
      const handle = await startOrderWorkflow(target, command, options);
      return {
        command,
        recorded,
        handle,
        cancel: (attempt = 1) =>
          handle.executeUpdate(cancelUpdate, { updateId: cancelUpdateId(attempt), args: [undefined] }),
        report: (type, change) => handle.signal(executionsSignal, [anExecutionOf(command, type, change)]),
        stopWorker: async () => {
          orderWorker = undefined;
          await stop();
        },
      };
    },
    replaceWorker: async () => {
      const stopped = Promise.resolve(orderWorker?.then(({ stop }) => stop()));
      await (orderWorker = stopped.then(() => startWorker(activitiesOf(orders))));
    },
    close: async () => {
      await workers.stopAll();
      await connection.close();
    },
  };
}

function anExpiringCommand(request: Partial<OrderRequest>, expireAfterMs?: number): AcceptOrderCommand {
  if (expireAfterMs === undefined) return anOrderCommand(request);
  return { ...anOrderCommand({ ...request, timeInForce: 'day' }), expiresAt: timeAfter(expireAfterMs) };
}

function timeAfter(ms: number): string {
  return new Date(Date.now() + ms).toISOString();
}

/** Starts an order's workflow. The handle refers to the latest run. */
export async function startOrderWorkflow(
  { client, taskQueue }: WorkflowTarget,
  command: AcceptOrderCommand,
  {
    answerTimeoutMs = 60_000,
    maxSignalsPerRun = 2_000,
    taskTimeoutMs = TASK_TIMEOUT_MS,
  }: OrderWorkflowOptions = {},
): Promise<WorkflowHandle<typeof orderWorkflow>> {
  const workflowId = orderWorkflowId(command.request);
  await client.workflow.start<typeof orderWorkflow>('orderWorkflow', {
    taskQueue,
    workflowId,
    workflowTaskTimeout: taskTimeoutMs,
    args: [{ command, sendWindowMs: 10_000, answerTimeoutMs, maxSignalsPerRun }],
  });
  return client.workflow.getHandle<typeof orderWorkflow>(workflowId);
}

/** Signals executions to an order's late-executions workflow, which starts if it isn't running. */
export function signalLateExecutions(
  { client, taskQueue }: WorkflowTarget,
  { request: { accountId, clientOrderId } }: AcceptOrderCommand,
  executions: readonly Execution[],
): Promise<WorkflowHandleWithSignaledRunId<typeof lateExecutionsWorkflow>> {
  return client.workflow.signalWithStart<typeof lateExecutionsWorkflow, [readonly Execution[]]>(
    'lateExecutionsWorkflow',
    {
      taskQueue,
      workflowId: lateExecutionsWorkflowId({ accountId, clientOrderId }),
      args: [{ accountId, clientOrderId }],
      signal: executionsSignal,
      signalArgs: [executions],
    },
  );
}

/** Runs `work` and waits until the workflow has continued as new. */
export async function untilContinuedAsNew(
  handle: WorkflowHandle,
  work: () => Promise<unknown>,
  timeoutMs?: number,
): Promise<void> {
  const { runId } = await handle.describe();
  await work();
  await waitFor('the next run', async () => (await handle.describe()).runId !== runId, timeoutMs);
}
