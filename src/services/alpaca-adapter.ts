import { loadAdapterConfig } from '../config/config';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { showProbeIn } from '../platform/probe/show-result';
import { startSampler } from '../platform/sampler';
import { ALPACA_SOURCE, startAlpacaAdapter } from '../venues/alpaca/alpaca-adapter';
import { OutageError } from '../venues/alpaca/http';
import { readAlpacaSettings } from '../venues/alpaca/settings';
import { TradingApi } from '../venues/alpaca/trading-api';
import { awaitJournal } from './shared/await-installation';
import { awaitServers } from './shared/await-servers';
import { sampleOfJournal } from './shared/journal-sample';
import { executionTopicOf, kafkaServers } from './shared/kafka-settings';
import { openAdminServer } from './shared/process-resources';
import { traceOrders } from './shared/tracing';

const SAMPLE_INTERVAL_MS = 5_000;

const isAlpacaAway = (error: unknown): boolean => error instanceof OutageError;

/** Connects a paper account at Alpaca. */
export async function runAlpacaAdapter(): Promise<void> {
  const config = loadAdapterConfig();
  const settings = readAlpacaSettings(config);
  const api = new TradingApi(settings);
  const logger = createLogger('alpaca-adapter', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'alpaca-adapter');
    const account = await awaitServers(() => api.account(), logger, { isAway: isAlpacaAway });
    const { KAFKA_TOPIC_PREFIX: topicPrefix } = config;
    const options = {
      settings,
      api,
      alpacaAccountId: account.id,
      groupId: `${topicPrefix}alpaca-adapter`,
      databaseUrl: config.VENUE_DATABASE_URL ?? config.DATABASE_URL,
      keepEndedOrdersMs: config.VENUE_KEEP_ENDED_ORDERS_MS,
      kafka: {
        ...kafkaServers(config),
        topicPrefix,
        executionTopic: executionTopicOf(config, ALPACA_SOURCE),
      },
      logger,
      onFatal: fail,
      onProbe: showProbeIn(metrics),
    };
    await awaitJournal(lifecycle, { config, logger, metrics }, options);
    const adapter = await awaitServers(() => startAlpacaAdapter(options), logger);
    lifecycle.started('Alpaca adapter', adapter.stop);
    startSampler(
      { lifecycle, metrics, logger },
      [sampleOfJournal(adapter, ALPACA_SOURCE, metrics)],
      SAMPLE_INTERVAL_MS,
    );
    const { kafka, ...sending } = adapter.checks;
    const checks = { alpaca: () => api.http.check(), ...sending };
    await openAdminServer(lifecycle, config, { logger, metrics }, checks, { kafka });
  });
}

if (require.main === module) void runAlpacaAdapter();
