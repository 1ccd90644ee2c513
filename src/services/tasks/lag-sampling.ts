import type { Kafka } from 'kafkajs';
import type { Config } from '../../config/config';
import { consumerLagSample } from '../../kafka/consumer-lag';
import type { ExecutionFeed } from '../../kafka/topics';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { startSampler } from '../../platform/sampler';

/** Samples the consumer lag independently of the consumer, so that it is also measured while the consumer is stuck. */
export function startLagSampling(
  lifecycle: Lifecycle,
  config: Config,
  { kafka, feeds }: { readonly kafka: Kafka; readonly feeds: readonly ExecutionFeed[] },
  metrics: Metrics,
  logger: Logger,
): void {
  const { sample, close } = consumerLagSample(kafka, feeds, metrics);
  lifecycle.started('lag connection', close);
  const sampler = startSampler([sample], config.SAMPLE_INTERVAL_MS, metrics, logger);
  lifecycle.started('lag sampler', () => sampler.stop());
}
