import { createMaintenanceActivities, type MaintenanceDependencies } from '../../../activities';
import type { Config } from '../../config/config';
import { QUOTE_HISTORY_DAYS } from '../../contracts/quote-history';
import type { PurgePlan } from '../../db/retention/purge-run';
import { longestRetention } from '../../domain/dedup-window';
import { readTopicRetention, topicNames } from '../../kafka/topics';
import type { Logger } from '../../platform/logger';
import { findForciblyEndedRuns } from '../../temporal/ended-runs';
import { createMaintenanceWorker } from '../../temporal/maintenance-worker';
import { maintenanceTaskQueue } from '../../temporal/schedules';
import { runWorker } from '../../temporal/worker';
import type { TemporalParts } from '../tasks/task';
import { createKafkaClient, executionFeeds } from './kafka-settings';
import { connectExecutionDelivery } from './order-workflows';
import { poolOf } from './process-resources';
import { workerOptionsOf } from './worker-options';

const DAY_MS = 86_400_000;

/** The longest batch and the pause after it, which can be as long, together take less than the heartbeat timeout. */
export const PURGE_SESSION = { lockTimeoutMs: 1_000, statementTimeoutMs: 10_000 };
const PURGE_BATCH_SIZING = { minRows: 100, slowMs: 500 };
const PURGE_MAX_RUN_MS = 10 * 60_000;

/** Positions verified per activity call; a failed attempt repeats at most one page. */
const PAGE_POSITIONS = 500;

/**
 * Starts the worker of the scheduled workflows.
 * @param wrap replaces dependencies of the activities. Fault tests use it to kill the process during an activity
 */
export async function startMaintenance(
  parts: TemporalParts,
  fail: (error: unknown) => void,
  wrap = (deps: MaintenanceDependencies) => deps,
): Promise<void> {
  const { lifecycle, config, logger, metrics, temporal } = parts;
  const pool = poolOf(parts, 'maintenance');
  const delivery = connectExecutionDelivery(config, temporal.client, pool);
  const deps = wrap({
    pool,
    metrics,
    logger,
    pagePositions: PAGE_POSITIONS,
    plan: purgePlan(config),
    session: PURGE_SESSION,
    readRetention: retentionReader(config, logger),
    tradingDayEnd: config.TRADING_DAY_END,
    statementsDirectory: config.STATEMENTS_DIRECTORY,
    findForciblyEndedRuns: (since) =>
      findForciblyEndedRuns(
        temporal.client,
        { taskQueue: config.TEMPORAL_TASK_QUEUE, rpcTimeoutMs: config.TEMPORAL_RPC_TIMEOUT_MS },
        since,
      ),
    deliver: (batch) => delivery.deliver(batch),
  });
  const worker = await createMaintenanceWorker({
    ...workerOptionsOf(parts),
    taskQueue: maintenanceTaskQueue(config.TEMPORAL_TASK_QUEUE),
    activities: createMaintenanceActivities(deps),
  });
  lifecycle.started('maintenance worker', runWorker(worker, fail).stop);
}

export function retentionReader(config: Config, logger: Logger): MaintenanceDependencies['readRetention'] {
  const kafka = createKafkaClient(config, logger, 'tekil-maintenance');
  const executions = executionFeeds(config).map(({ topic }) => topic);
  const { deadLetters } = topicNames(config.KAFKA_TOPIC_PREFIX);
  return async () => {
    const [retention] = await readTopicRetention(kafka, [deadLetters] as const);
    return [longestRetention(await readTopicRetention(kafka, executions)), retention];
  };
}

/** Settings of the cleanup; the benchmark uses the same ones. */
export function purgePlan(config: Config): PurgePlan {
  return {
    windowMs: {
      processed_events: config.DEDUP_WINDOW_DAYS * DAY_MS,
      idempotency_keys: config.DEDUP_KEY_WINDOW_DAYS * DAY_MS,
      quote_minutes: QUOTE_HISTORY_DAYS * DAY_MS,
      publications: config.DEDUP_WINDOW_DAYS * DAY_MS,
    },
    batchSizing: { ...PURGE_BATCH_SIZING, maxRows: config.DEDUP_PURGE_BATCH_ROWS },
    maxBatches: config.DEDUP_PURGE_MAX_BATCHES,
    maxRunMs: PURGE_MAX_RUN_MS,
    pauseMs: config.DEDUP_PURGE_PAUSE_MS,
  };
}
