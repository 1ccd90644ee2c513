import type { ActivityDependencies, MaintenanceDependencies } from '../../activities';
import { loadConfig } from '../config/config';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { connectWorker } from '../temporal/worker-connection';
import { AnswerBoard } from '../http/orders/answer-board';
import { createTaskSlots, installRuntime } from '../temporal/worker';
import { startBacklogSampling } from './tasks/backlog-sampling';
import { startTasks } from './tasks/start-task';
import { eventPublisherOf } from './tasks/event-publisher';
import { startForeignSampling } from './tasks/foreign-sampling';
import { startLossSampling } from '../recovery/loss-sampling';
import { awaitInstallation } from './shared/await-installation';
import { startMaintenance } from './shared/maintenance';
import { databaseCheck, openAdminServer, openDatabase } from './shared/process-resources';
import { temporalWorkCheck } from './shared/temporal-client';
import { temporalServer } from './shared/temporal-server';
import { startOrderWorker } from './shared/start-order-worker';
import { storesOf } from './shared/stores';
import { traceOrders } from './shared/tracing';
import { startVenueCommands } from './shared/venue-commands';

/**
 * Runs the order workflows, the scheduled workflows and their activities. Start more of these processes if one can't
 * keep up.
 * @param wrap replaces activity dependencies in fault tests, and so does `wrapMaintenance`.
 */
export async function runOrderWorker(
  wrap?: (deps: ActivityDependencies) => ActivityDependencies,
  wrapMaintenance?: (deps: MaintenanceDependencies) => MaintenanceDependencies,
): Promise<void> {
  const config = loadConfig();
  const logger = createLogger('order-worker', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  installRuntime(logger, { host: config.ADMIN_HOST, port: config.TEMPORAL_METRICS_PORT });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'order-worker');
    const mark = await awaitInstallation(lifecycle, { config, logger, metrics }, 'order-worker');
    const pool = await openDatabase(lifecycle, { config, logger, metrics, fail }, 'tekil order-worker', {
      kept: 1,
    });
    const own = { lifecycle, config, logger, metrics, mainPool: pool };
    startTasks('order-worker at once', own);
    const commands = startVenueCommands(own, 'order-worker');
    const temporal = await connectWorker(temporalServer(config), logger);
    lifecycle.started('temporal connection', () => temporal.close());
    const answers = new AnswerBoard();
    const taskSlots = createTaskSlots(config.WORKFLOW_TASK_TIMEOUT_MS);
    const parts = { ...commands, temporal, answers, taskSlots, mark, wrap };
    await startMaintenance(parts, fail, wrapMaintenance);
    // The last worker to start, and so the first to stop, because it comes with eager starts of workflows. For each of them, the SDK
    // waits for `taskSlots` with a lock that starting or stopping a worker needs on this thread: the process would hang for good.
    const workerChecks = await startOrderWorker(parts, fail);
    startTasks('order-worker', parts);
    startBacklogSampling(parts);
    const stores = storesOf(config, 'tekil-losses', { temporal: temporal.client, metrics, logger, pool });
    const { guard } = eventPublisherOf(parts);
    startLossSampling(lifecycle, { ...stores, guard, intervalMs: config.SAMPLE_INTERVAL_MS });
    startForeignSampling(parts);
    const others = { ...workerChecks, temporal: temporalWorkCheck(temporal.client, config) };
    await openAdminServer(lifecycle, config, { logger, metrics }, { database: databaseCheck(pool) }, others);
  });
}

if (require.main === module) void runOrderWorker();
