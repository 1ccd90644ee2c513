import { join } from 'node:path';
import { loadConfig } from '../config/config';
import { signOnSettingsOf } from '../config/sign-on';
import { createConsole } from '../http/console';
import { createStartingConsole } from '../http/console-pages';
import { SignOn } from '../http/operators/sign-on';
import { AnswerBoard } from '../http/orders/answer-board';
import { EventStreams } from '../http/orders/event-streams';
import { orderSettingsOf, requestLimitsOf } from '../http/server';
import { certificateOf, createServer, serve } from '../platform/http-server';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { packageRoot } from '../platform/package-root';
import { connectClient } from '../temporal/connection';
import { startBooksGuard } from '../recovery/books-guard';
import { CONSOLE_CONNECTIONS } from './shared/connection-budget';
import { connectOperatorParts } from './shared/operator-connections';
import { connectOrderWorkflows } from './shared/order-workflows';
import { openAdminServer, openDatabase, openDuplicateLog } from './shared/process-resources';
import { temporalCheck, temporalWorkCheck } from './shared/temporal-client';
import { startTemporalReadiness } from './shared/temporal-readiness';
import { temporalServer } from './shared/temporal-server';
import { storesOf } from './shared/stores';
import { traceOrders } from './shared/tracing';

const REQUEST_DEADLINE_MS = 15_000;

/** Serves the operators' console. It has its own process, so it also works while order-api is down. */
export async function runConsole(): Promise<void> {
  const config = loadConfig();
  const settings = signOnSettingsOf(config);
  const logger = createLogger('console', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'console');
    const pages = join(packageRoot(), 'dist', 'console');
    // The manual is needed most in an outage, so it doesn't wait for the servers.
    let app = createStartingConsole(pages);
    const certificate = certificateOf(config.CONSOLE_TLS_CERT_FILE, config.CONSOLE_TLS_KEY_FILE);
    const server = await serve(
      createServer({ keepAliveTimeout: config.HTTP_KEEP_ALIVE_MS }, certificate, (request, response) => {
        app(request, response);
      }),
      {
        host: config.CONSOLE_HOST,
        port: config.CONSOLE_PORT,
      },
    );
    const pool = await openDatabase(lifecycle, { config, logger, metrics, fail }, 'tekil console', {
      size: CONSOLE_CONNECTIONS,
    });
    const temporal = await connectClient(temporalServer(config), logger, { metrics });
    lifecycle.started('temporal connection', () => temporal.close());
    const stores = storesOf(config, 'tekil-books', { pool, temporal: temporal.client, logger });
    const books = await startBooksGuard(lifecycle, stores);
    const eventStreams = new EventStreams(pool, logger, metrics);
    app = createConsole({
      ...connectOperatorParts(lifecycle, config, temporal.client, pool, logger),
      ...orderSettingsOf(config, pool),
      answers: new AnswerBoard(),
      eventStreams,
      books,
      duplicates: openDuplicateLog(lifecycle, pool, logger),
      workflows: connectOrderWorkflows(config, temporal.client, pool),
      pool,
      keyPool: pool,
      metrics,
      logger,
      requestLimits: requestLimitsOf(config),
      trustedProxies: config.API_TRUSTED_PROXIES,
      bodyLimitBytes: config.API_BODY_LIMIT_BYTES,
      requestDeadlineMs: REQUEST_DEADLINE_MS,
      pages,
      signOn: settings === undefined ? undefined : new SignOn({ settings, pool, logger, metrics }),
      temporalUiUrl: config.TEMPORAL_UI_URL,
      temporalNamespace: config.TEMPORAL_NAMESPACE,
    });
    // Registered only now, so that it closes before the connections that its requests use.
    lifecycle.started('console server', () => server.close());
    lifecycle.started('event streams', () => eventStreams.close());
    logger.info({ host: config.CONSOLE_HOST, port: server.port }, 'console started');
    const others = { temporal: temporalWorkCheck(temporal.client, config) };
    const checkReach = temporalCheck(temporal.client, config);
    const checks = startTemporalReadiness(lifecycle, { config, logger }, 'console', checkReach);
    await openAdminServer(lifecycle, config, { logger, metrics }, checks, others);
  });
}

if (require.main === module) void runConsole();
