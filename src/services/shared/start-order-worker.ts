import { createActivities, createGroupActivities, type ActivityDependencies } from '../../../activities';
import type { Config } from '../../config/config';
import { createNameFinder } from '../../db/trading/instrument-names';
import { createTermsFinder } from '../../db/trading/terms-finder';
import type { DuplicateLog } from '../../db/orders/duplicates';
import type { Pool } from '../../db/pool';
import type { Checks } from '../../platform/admin-server';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { createGateClient } from '../../quotes/client/gate-client';
import type { TemporalWorkerConnection } from '../../temporal/worker-connection';
import type { AnswerBoard } from '../../http/orders/answer-board';
import {
  createOrderWorker,
  runWorker,
  workflowBundlePath,
  type OrderWorkerOptions,
} from '../../temporal/worker';
import { watchTaskFailures } from '../../temporal/worker-failures';
import { publisherOfPlans } from '../tasks/order-groups';
import { failureLogOf } from '../tasks/repairs';
import { startTasks } from '../tasks/start-task';
import { connectGroupActivities } from './order-workflows';
import type { VenueCommands } from './venue-commands';

export interface OrderWorkerParts {
  readonly config: Config;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly pool: Pool;
  /** The result of `awaitInstallation`. */
  readonly mark: string | undefined;
  readonly temporal: TemporalWorkerConnection;
  readonly commands: VenueCommands;
  readonly answers: AnswerBoard;
  readonly duplicates: DuplicateLog;
  readonly taskSlots: OrderWorkerOptions['taskSlots'];
  /** Replaces activity dependencies in fault tests. */
  readonly wrap: ((deps: ActivityDependencies) => ActivityDependencies) | undefined;
}

/**
 * Starts the Temporal worker that runs order workflows and their activities, in order-api and in order-worker.
 * Calls `fail` if the worker ends unexpectedly.
 * @returns the checks of what the worker needs beside PostgreSQL and Temporal
 */
export async function startOrderWorker(
  lifecycle: Lifecycle,
  parts: OrderWorkerParts,
  fail: (error: unknown) => void,
): Promise<Checks> {
  const { config, logger, metrics, pool, answers, duplicates, temporal } = parts;
  const wrap = parts.wrap ?? ((deps: ActivityDependencies) => deps);
  const { commands } = parts;
  const { producer } = commands;
  // Prometheus sees no increase in the first value of a series.
  for (const at of ['tekil', 'adapter']) metrics.ordersExpiredUnsent.inc({ at }, 0);
  const gate = createGateClient({
    url: config.QUOTE_GATE_URL,
    timeoutMs: config.QUOTE_GATE_TIMEOUT_MS,
    onFailover: (change) => {
      logger.warn(change, 'switched to another quote gate');
    },
  });
  const activities = createActivities(
    wrap({
      pool,
      metrics,
      askGate: (symbol) => gate.askGate(symbol),
      publishCommand: (...message) => producer.publish(...message),
      findInstruments: createNameFinder(pool),
      findTerms: createTermsFinder(pool),
      announceAnswer: (key, answer) => {
        answers.announce(key, answer);
      },
      recordDuplicate: (duplicate) => {
        duplicates.add(duplicate);
      },
    }),
  );
  const groups = connectGroupActivities(config, temporal.client, pool, {
    askGate: gate.askGate,
    publishMeanwhile: publisherOfPlans(commands),
  });
  const worker = await createOrderWorker({
    connection: temporal.connection,
    dataConverter: temporal.dataConverter,
    namespace: config.TEMPORAL_NAMESPACE,
    taskQueue: config.TEMPORAL_TASK_QUEUE,
    workflowBundlePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath(),
    sandbox: config.WORKFLOW_SANDBOX,
    activities: { ...activities, ...createGroupActivities(groups) },
    metrics,
    mark: parts.mark,
    poolSize: config.DATABASE_POOL_SIZE,
    taskSlots: parts.taskSlots,
    maxCachedWorkflows: config.WORKER_MAX_CACHED_WORKFLOWS,
    shutdownGraceMs: config.WORKER_SHUTDOWN_GRACE_MS,
    shutdownForceMs: config.WORKER_SHUTDOWN_FORCE_MS,
  });
  watchTaskFailures(worker, failureLogOf(commands).add);
  const running = runWorker(worker, fail);
  lifecycle.started('worker', () => running.stop());
  startTasks('worker', { ...commands, temporal });
  return { kafka: () => producer.check() };
}
