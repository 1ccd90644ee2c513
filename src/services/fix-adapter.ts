import { loadAdapterConfig } from '../config/config';
import { openEngineDatabase } from '../fix/engine-database';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics, type Metrics } from '../platform/metrics';
import { showProbeIn } from '../platform/probe/show-result';
import { startSampler, type Sample } from '../platform/sampler';
import { readFixSettings, startFixAdapter, type FixAdapter } from '../venues/fix';
import { awaitJournal } from './shared/await-installation';
import { awaitServers } from './shared/await-servers';
import { fixEngineOf, fixLoginOf, openFixAddress, readFixFile } from './shared/fix-session';
import { sampleOfJournal } from './shared/journal-sample';
import { executionTopicOf, kafkaServers } from './shared/kafka-settings';
import { openAdminServer } from './shared/process-resources';
import { traceOrders } from './shared/tracing';

const SAMPLE_INTERVAL_MS = 5_000;

/** The metrics of the line. */
function sampleOfLine({ line }: FixAdapter, source: string, metrics: Metrics): Sample {
  return {
    name: 'fix-line',
    take: () => {
      const { logons, halted, lastMessageAt, nextNumbers } = line.state;
      metrics.fixLineUp.set({ source }, line.canSend ? 1 : 0);
      metrics.fixOutsideSchedule.set({ source }, line.isScheduled ? 0 : 1);
      metrics.fixLogons.set({ source }, logons);
      metrics.fixHalted.set({ source }, halted === undefined ? 0 : 1);
      if (lastMessageAt !== undefined)
        metrics.fixLastMessageTimestamp.set({ source }, lastMessageAt.getTime() / 1000);
      if (nextNumbers !== undefined) {
        metrics.fixNextNumber.set({ source, direction: 'incoming' }, nextNumbers.incoming);
        metrics.fixNextNumber.set({ source, direction: 'outgoing' }, nextNumbers.outgoing);
      }
      // The engine answers before the next sample.
      line.askForNumbers();
      return Promise.resolve();
    },
    forget: () => undefined,
  };
}

/** Connects a venue that speaks FIX. */
export async function runFixAdapter(): Promise<void> {
  const config = loadAdapterConfig();
  const logger = createLogger('fix-adapter', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'fix-adapter');
    const settings = readFixFile(config, 'FIX_SETTINGS_FILE', readFixSettings);
    const { FIX_SOURCE: source } = config;
    const databaseUrl = config.VENUE_DATABASE_URL ?? config.DATABASE_URL;
    const engineDatabase = await openEngineDatabase(databaseUrl, logger);
    lifecycle.started('database tunnel', engineDatabase.close);
    const started = {
      checkLine: (): Promise<void> => Promise.reject(new Error('it is starting')),
      adminUrl: '',
    };
    const options = {
      reportedLine: { check: () => started.checkLine(), adminUrl: () => started.adminUrl },
      settings,
      engine: await fixEngineOf(config, logger),
      login: fixLoginOf(config),
      address: await openFixAddress(lifecycle, config, settings, logger),
      source,
      groupId: config.FIX_GROUP_ID,
      databaseUrl,
      engineDatabaseUrl: engineDatabase.url,
      keepEndedOrdersMs: config.VENUE_KEEP_ENDED_ORDERS_MS,
      kafka: {
        ...kafkaServers(config),
        topicPrefix: config.KAFKA_TOPIC_PREFIX,
        executionTopic: executionTopicOf(config, source),
      },
      logger,
      onFatal: fail,
      onProbe: showProbeIn(metrics),
      onDifferingTotal: () => {
        metrics.fixDifferingTotals.inc({ source });
      },
    };
    await awaitJournal(lifecycle, { config, logger, metrics }, options);
    const adapter = await awaitServers(() => startFixAdapter(options), logger);
    lifecycle.started('FIX adapter', () => adapter.stop());
    const samples = [sampleOfLine(adapter, source, metrics), sampleOfJournal(adapter, source, metrics)];
    startSampler({ lifecycle, metrics, logger }, samples, SAMPLE_INTERVAL_MS);
    const checks = { line: () => adapter.line.checkReady() };
    started.checkLine = checks.line;
    // Outside the session's hours the process is ready, but orders would expire.
    const tradingChecks = {
      schedule: () =>
        adapter.line.isScheduled ? Promise.resolve() : Promise.reject(new Error('the session is closed')),
    };
    const { kafka, ...sending } = adapter.checks;
    started.adminUrl = await openAdminServer(
      lifecycle,
      config,
      { logger, metrics, tradingChecks },
      { ...checks, ...sending },
      { kafka },
    );
  });
}

if (require.main === module) void runFixAdapter();
