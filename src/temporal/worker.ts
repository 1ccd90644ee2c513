import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { ApplicationFailure, CancelledFailure, type DataConverter } from '@temporalio/common';
import {
  DefaultLogger,
  Runtime,
  type ActivityInterceptorsFactory,
  type FixedSizeSlotSupplier,
  type LogEntry,
  type NativeConnection,
  type RuntimeOptions,
  type Worker,
  type WorkerOptions,
} from '@temporalio/worker';
import type { Activities, GroupActivities } from '../../activities';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { packageRoot } from '../platform/package-root';
import { MAX_EAGER_STARTS } from './interfaces';
import { limitLocalActivities } from './local-activity-slots';
import { TaskSlots } from './task-slots';
import { traceActivities } from './trace-activities';
import { ENCRYPT_FAILURES } from './workflow-failures';
import { createWorker, type WorkflowSandbox } from './workflow-thread';

/** The options that the order worker and the maintenance worker share. */
export interface WorkerParts<A extends object> {
  readonly connection: NativeConnection;
  readonly dataConverter?: DataConverter;
  readonly namespace: string;
  readonly taskQueue: string;
  readonly workflowBundlePath: string;
  readonly sandbox?: WorkflowSandbox | undefined;
  readonly activities: A;
  readonly metrics: Metrics;
  readonly shutdownGraceMs: number;
  readonly shutdownForceMs: number;
}

export interface OrderWorkerOptions extends WorkerParts<Activities & Partial<GroupActivities>> {
  /** The size of the database pool that the activities share. */
  readonly poolSize: number;
  readonly taskSlots: TaskSlots | FixedSizeSlotSupplier;
  /** Maximum number of workflows kept in memory. Others are replayed from their history when they continue. */
  readonly maxCachedWorkflows: number;
  /** The mark of the installation, which is appended to the SDK's usual identity. */
  readonly mark?: string | undefined;
}

/**
 * A worker under load must not accept more tasks than it can finish within their time limit. The others wait in Temporal.
 * After ten seconds they move to the shared queue, which has no time limit.
 */
const MAX_WORKFLOW_TASKS = 24;
/** Further slots beside an API. A first task goes on after the answer until Kafka has the order, and the fill's task follows. */
const EAGER_WORKFLOW_TASKS = MAX_EAGER_STARTS * 3;

const fixed = (numSlots: number): FixedSizeSlotSupplier => ({ type: 'fixed-size', numSlots });

/** The slots of order-api. They don't adapt, because the calls into JavaScript would add a tenth to its work for each order. */
export const API_TASK_SLOTS = fixed(MAX_WORKFLOW_TASKS + EAGER_WORKFLOW_TASKS);

/** The slots of order-worker, which mostly gets the tasks that are in no cache. */
export function createTaskSlots(taskTimeoutMs: number): TaskSlots {
  return new TaskSlots(MAX_WORKFLOW_TASKS, taskTimeoutMs);
}

/**
 * The SDK's defaults: five polls of each kind. For workflow tasks, that is one of the shared queue and four of the sticky one. They are
 * set because a namespace can enrol unset pollers into autoscaling, with up to 100 polls each.
 */
const POLLS = {
  maxConcurrentWorkflowTaskPolls: 5,
  nonStickyToStickyPollRatio: 0.2,
  maxConcurrentActivityTaskPolls: 5,
  maxConcurrentNexusTaskPolls: 5,
};

/**
 * Six polls of the shared queue, where order-api has one. Repeated tasks wait there. An order-api that is busy with new
 * orders would get every second one, and let it time out again. Once they have waited for five seconds, Temporal also gives them to
 * sticky polls, but only those whose priority is higher than that of the poller's own tasks. So none overtakes a stop.
 */
const ORDER_WORKER_POLLS = { maxConcurrentWorkflowTaskPolls: 12, nonStickyToStickyPollRatio: 0.5 };

/** Creates the worker that runs orders, their groups and late executions, in order-api and in order-worker. */
export async function createOrderWorker(options: OrderWorkerOptions): Promise<Worker> {
  // Local activities get half of the pool. Bookings, which their queue limits, and the rare regular activities use the rest.
  const slots = Math.max(1, Math.floor(options.poolSize / 2));
  const { taskSlots, maxCachedWorkflows, mark } = options;
  const all = {
    ...workerOptions(options, [traceActivities, limitLocalActivities(slots)]),
    ...(mark === undefined ? {} : { identity: `${process.pid}@${hostname()} ${mark}` }),
    tuner: {
      workflowTaskSlotSupplier: taskSlots,
      // A workflow runs one local activity at a time, so none waits in the SDK.
      localActivityTaskSlotSupplier: fixed(taskSlots.numSlots),
      activityTaskSlotSupplier: fixed(slots),
      // The SDK requires it; this worker has no Nexus service.
      nexusTaskSlotSupplier: fixed(1),
    },
    maxCachedWorkflows,
    ...(taskSlots instanceof TaskSlots ? ORDER_WORKER_POLLS : {}),
  };
  return createWorker(all, options.sandbox);
}

/** The options of every worker; only the numbers of slots and order-worker's polls differ. */
export function workerOptions<A extends object>(
  parts: WorkerParts<A>,
  interceptors: readonly ActivityInterceptorsFactory[] = [],
): WorkerOptions {
  return {
    connection: parts.connection,
    namespace: parts.namespace,
    ...(parts.dataConverter === undefined ? {} : { dataConverter: parts.dataConverter }),
    taskQueue: parts.taskQueue,
    workflowBundle: workflowBundle(parts),
    activities: parts.activities,
    interceptors: { activity: [...interceptors, countActivityAttempts(parts.metrics)] },
    ...POLLS,
    shutdownGraceTime: parts.shutdownGraceMs,
    shutdownForceTime: parts.shutdownForceMs,
  };
}

function workflowBundle<A extends object>({
  dataConverter,
  workflowBundlePath: codePath,
}: WorkerParts<A>): NonNullable<WorkerOptions['workflowBundle']> {
  if (dataConverter?.failureConverterPath === undefined) return { codePath };
  // The SDK reads its version from the first line.
  return { code: readFileSync(codePath, 'utf8').replace('\n', `\n${ENCRYPT_FAILURES}`) };
}

/** Runs a worker until `stop` is called. If it ends by itself, `fail` is called. */
export function runWorker(
  worker: Worker,
  fail: (error: unknown) => void,
): { readonly stop: () => Promise<void> } {
  let stopping = false;
  const running = worker.run().then(
    () => {
      if (!stopping) fail(new Error('the worker stopped unexpectedly'));
    },
    (error: unknown) => {
      if (!stopping) fail(error);
    },
  );
  return {
    stop: async () => {
      stopping = true;
      if (worker.getState() === 'RUNNING') worker.shutdown();
      await running;
    },
  };
}

/**
 * Counts retries and failures of activities. Retries are the better alarm: an activity whose worker was killed is
 * retried but never fails. Failures show the cause.
 */
export function countActivityAttempts(metrics: Metrics): ActivityInterceptorsFactory {
  return ({ info }) => ({
    inbound: {
      execute: async (input, next) => {
        const activity = info.activityType;
        if (info.attempt > 1) metrics.activityRetries.inc({ activity });
        try {
          return await next(input);
        } catch (error) {
          metrics.activityFailures.inc({ activity, type: failureType(error) });
          throw error;
        }
      },
    },
  });
}

/** The failure's type as the Temporal UI shows it. It is a name from our code, so the metric has few label values. */
function failureType(error: unknown): string {
  if (error instanceof CancelledFailure) return 'Cancelled';
  if (error instanceof ApplicationFailure) return error.type ?? 'ApplicationFailure';
  return error instanceof Error ? error.name : 'UnknownError';
}

const LOG_LEVELS = { TRACE: 'trace', DEBUG: 'debug', INFO: 'info', WARN: 'warn', ERROR: 'error' } as const;

/** The address at which the SDK serves its own metrics. Without a port it doesn't serve any. */
export interface SdkMetricsAddress {
  readonly host: string;
  readonly port?: number | undefined;
}

/** On a large machine, V8 lets a heap grow to four times its live objects, which cached workflows would turn into 300 MiB of garbage. */
const HEAP_GROWTH = '--heap-growing-percent=25';

/**
 * Configures the SDK: it logs through our logger and leaves signals such as SIGTERM to us. Call it once per process,
 * before any connection.
 * @throws if the metrics address isn't an IP address.
 */
export function installRuntime(logger: Logger, metrics: SdkMetricsAddress): void {
  setFlagsFromString(HEAP_GROWTH);
  const sdkLogger = logger.child({ part: 'temporal-sdk' });
  Runtime.install({
    logger: new DefaultLogger('WARN', (entry: LogEntry) => {
      sdkLogger[LOG_LEVELS[entry.level]](entry.meta ?? {}, entry.message);
    }),
    shutdownSignals: [],
    ...telemetryOptions(metrics),
  });
}

/** The SDK's own Prometheus exporter, with the naming and units that Prometheus recommends. */
function telemetryOptions({ host, port }: SdkMetricsAddress): Pick<RuntimeOptions, 'telemetryOptions'> {
  if (port === undefined) return {};
  // The SDK's own error would be "invalid socket address syntax".
  if (isIP(host) === 0) {
    throw new Error(`ADMIN_HOST must be an IP address if TEMPORAL_METRICS_PORT is set, not ${host}`);
  }
  const prometheus = {
    bindAddress: isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`,
    countersTotalSuffix: true,
    unitSuffix: true,
    useSecondsForDurations: true,
  };
  return { telemetryOptions: { metrics: { prometheus } } };
}

/** The file into which `npm run build` bundles the workflow code. */
export function workflowBundlePath(): string {
  return join(packageRoot(), 'dist', 'workflow-bundle.js');
}
