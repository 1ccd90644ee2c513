import type { Admin } from 'kafkajs';
import { loadKafkaConfig } from '../config/config';
import { DecoderThread } from '../fill-relay/decoder-thread';
import { createFillRelay, type RelaySettings } from '../fill-relay/fill-relay';
import { keepAdmin, type KeptClient } from '../kafka/connections';
import { readConsumerLag } from '../kafka/consumer-lag';
import { createAcknowledgedProducer, halvingBatches } from '../kafka/producers';
import { movementTopicOf } from '../kafka/topics';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics, type Metrics } from '../platform/metrics';
import { startSampler, type Sample } from '../platform/sampler';
import { awaitServers } from './shared/await-servers';
import { guardCommand } from './shared/installation-pin';
import { createKafkaClient } from './shared/kafka-settings';
import { openAdminServer } from './shared/process-resources';
import { readRelaySettings } from './shared/relay-settings';

/** The fill-relay: translates a firm's own topic into executions and movements. It needs no server but Kafka. */
export async function runFillRelay(): Promise<void> {
  const config = loadKafkaConfig({});
  const settings = readRelaySettings(config);
  const logger = createLogger('fill-relay', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle, onFatal) => {
    await guardCommand(config);
    if (settings.startMs > Date.now())
      logger.warn({ start: config.FILL_START }, 'FILL_START is in the future; fills are skipped until then');
    const decoder = new DecoderThread(settings.decoder, logger);
    await decoder.start();
    const kafka = createKafkaClient(config, logger, 'tekil-fill-relay');
    // Each of its users tries again.
    const admin = keepAdmin(kafka, { retry: { retries: 1 } });
    lifecycle.started('admin connection', admin.close);
    const producer = halvingBatches(createAcknowledgedProducer(kafka, config.KAFKA_REQUEST_TIMEOUT_MS));
    lifecycle.started('producer', () => producer.close());
    const relay = createFillRelay(kafka, settings, { admin, producer, decoder, metrics, logger, onFatal });

    await awaitServers(() => admin.use((client) => requireTopics(client, settings)), logger);
    startSampler(
      { lifecycle, metrics, logger },
      [lagSample(admin, settings, metrics)],
      config.SAMPLE_INTERVAL_MS,
    );
    lifecycle.started('consumer', () => relay.stop());
    await awaitServers(() => relay.start(), logger);
    const checks = { fills: () => relay.check() };
    await openAdminServer(lifecycle, config, { logger, metrics }, checks, { kafka: () => producer.check() });
  });
}

/** The relay creates no topic. Without that of movements, the first fee would hold up the fills behind it. */
async function requireTopics(admin: Admin, { topic, executionTopic }: RelaySettings): Promise<void> {
  const existing = await admin.listTopics();
  const missing = [topic, executionTopic, movementTopicOf(executionTopic)].find(
    (name) => !existing.includes(name),
  );
  if (missing === undefined) return;
  const remedy = missing === topic ? 'check FILL_TOPIC' : 'run "tekil bootstrap"';
  throw new Error(`the topic ${missing} is missing or not allowed; ${remedy}, and see "tekil kafka-acls"`);
}

function lagSample(admin: KeptClient<Admin>, { topic, groupId }: RelaySettings, metrics: Metrics): Sample {
  return {
    name: 'fill_relay_lag',
    take: async () => {
      const lags = await admin.use((client) => readConsumerLag(client, topic, groupId));
      for (const { partition, lag, committed } of lags) {
        metrics.fillRelayLagMessages.set({ topic, partition }, Number(lag));
        metrics.fillRelayCommittedOffset.set({ topic, partition }, Number(committed));
      }
    },
    forget: () => {
      metrics.fillRelayLagMessages.reset();
      metrics.fillRelayCommittedOffset.reset();
    },
  };
}

if (require.main === module) void runFillRelay();
