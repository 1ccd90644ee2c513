import type { ActivityDependencies } from '../../activities';
import { loadConfig } from '../config/config';
import { startApiServer } from '../http/server';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { createQuoteReader } from '../quotes/client/quote-reader';
import { connectWorker } from '../temporal/worker-connection';
import { AnswerBoard } from '../http/orders/answer-board';
import { API_TASK_SLOTS, installRuntime } from '../temporal/worker';
import { startBooksGuard } from '../recovery/books-guard';
import { awaitInstallation } from './shared/await-installation';
import { connectOperatorParts } from './shared/operator-connections';
import { connectOrderWorkflows } from './shared/order-workflows';
import { openAdminServer, openDatabase, openDuplicateLog, poolOf } from './shared/process-resources';
import { temporalCheck, temporalWorkCheck } from './shared/temporal-client';
import { startTemporalReadiness } from './shared/temporal-readiness';
import { temporalServer } from './shared/temporal-server';
import { startOrderWorker } from './shared/start-order-worker';
import { storesOf } from './shared/stores';
import { startSubmissions } from './shared/submissions';
import { traceOrders } from './shared/tracing';
import { startVenueCommands } from './shared/venue-commands';
import { cancelPublisherOf, commandPublisherOf } from './tasks/outbox';
import { startTasks } from './tasks/start-task';

/** An order on a quiet system finds an open connection, also while a check uses one. */
const KEPT_CONNECTIONS = 2;

/**
 * Serves the HTTP API and the public workflows. Unless ORDER_API_WORKER is off, the process also contains an order worker: it accepts the
 * orders that this API receives, without a detour through Temporal's task queue.
 * @param wrap replaces activity dependencies in fault tests.
 */
export async function runOrderApi(
  wrap?: (deps: ActivityDependencies) => ActivityDependencies,
): Promise<void> {
  const config = loadConfig();
  const logger = createLogger('order-api', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  installRuntime(logger, { host: config.ADMIN_HOST, port: config.TEMPORAL_METRICS_PORT });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'order-api');
    const hasWorker = config.ORDER_API_WORKER || config.TEMPORAL_SUBMISSION_ACCOUNTS.length > 0;
    const mark = hasWorker
      ? await awaitInstallation(lifecycle, { config, logger, metrics }, 'order-api')
      : undefined;
    const pool = await openDatabase(lifecycle, { config, logger, metrics, fail }, 'tekil order-api', {
      kept: KEPT_CONNECTIONS,
    });
    const own = { lifecycle, config, logger, metrics, mainPool: pool };
    const keyPool = poolOf(own, 'order-api keys');
    const commands = config.ORDER_API_WORKER ? startVenueCommands(own, 'order-api') : undefined;
    const temporal = await connectWorker(temporalServer(config), logger);
    lifecycle.started('temporal connection', () => temporal.close());
    const answers = new AnswerBoard();
    const duplicates = openDuplicateLog(lifecycle, pool, logger);
    const parts = { ...own, temporal, answers, mark, wrap, taskSlots: API_TASK_SLOTS };
    const workerChecks = commands && (await startOrderWorker({ ...commands, ...parts }, fail));
    const workflows = connectOrderWorkflows(config, temporal.client, pool, config.ORDER_API_WORKER);
    const stores = storesOf(config, 'tekil-books', { pool, temporal: temporal.client, logger });
    const books = await startBooksGuard(lifecycle, stores);
    const server = await startApiServer({
      config,
      pool,
      keyPool,
      ...connectOperatorParts(lifecycle, config, temporal.client, pool, logger),
      ...(commands && {
        publishCancels: cancelPublisherOf(commands).publish,
        publishGroupCommands: commandPublisherOf(commands).publish,
      }),
      quotesOf: createQuoteReader({ url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS }),
      workflows,
      answers,
      books,
      duplicates,
      metrics,
      logger,
    });
    lifecycle.started('api server', () => server.close());
    logger.info({ host: config.API_HOST, port: server.port }, 'API server started');
    startTasks('order-api', { ...commands, ...parts });
    await startSubmissions(parts, server.deps, fail);
    const others = { ...workerChecks, temporal: temporalWorkCheck(temporal.client, config) };
    const checkReach = temporalCheck(temporal.client, config);
    const checks = startTemporalReadiness(lifecycle, { config, logger }, 'order-api', checkReach);
    await openAdminServer(lifecycle, config, { logger, metrics }, checks, others);
  });
}

if (require.main === module) void runOrderApi();
