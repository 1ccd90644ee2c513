import { createActivities, createGroupActivities, type ActivityDependencies } from '../../../activities';
import { createNameFinder } from '../../db/trading/instrument-names';
import { createTermsFinder } from '../../db/trading/terms-finder';
import type { Checks } from '../../platform/admin-server';
import { createGateClient } from '../../quotes/client/gate-client';
import type { TemporalWorkerConnection } from '../../temporal/worker-connection';
import type { AnswerBoard } from '../../http/orders/answer-board';
import { createOrderWorker, runWorker, type OrderWorkerOptions } from '../../temporal/worker';
import { watchTaskFailures } from '../../temporal/worker-failures';
import { publisherOfPlans } from '../tasks/order-groups';
import { failureLogOf } from '../tasks/repairs';
import { startTasks } from '../tasks/start-task';
import { connectGroupActivities } from './order-workflows';
import type { VenueCommands } from './venue-commands';
import { workerOptionsOf } from './worker-options';

export interface OrderWorkerParts extends VenueCommands {
  /** The result of `awaitInstallation`. */
  readonly mark: string | undefined;
  readonly temporal: TemporalWorkerConnection;
  readonly answers: AnswerBoard;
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
  parts: OrderWorkerParts,
  fail: (error: unknown) => void,
): Promise<Checks> {
  const { config, logger, metrics, mainPool: pool, answers, temporal, producer } = parts;
  const wrap = parts.wrap ?? ((deps: ActivityDependencies) => deps);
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
    }),
  );
  const groups = connectGroupActivities(config, temporal.client, pool, {
    askGate: gate.askGate,
    publishMeanwhile: publisherOfPlans(parts),
  });
  const worker = await createOrderWorker({
    ...workerOptionsOf(parts),
    taskQueue: config.TEMPORAL_TASK_QUEUE,
    activities: { ...activities, ...createGroupActivities(groups) },
    mark: parts.mark,
    poolSize: config.DATABASE_POOL_SIZE,
    taskSlots: parts.taskSlots,
    maxCachedWorkflows: config.WORKER_MAX_CACHED_WORKFLOWS,
  });
  watchTaskFailures(worker, failureLogOf(parts).add);
  parts.lifecycle.started('worker', runWorker(worker, fail).stop);
  startTasks('worker', parts);
  return { kafka: () => producer.check() };
}
