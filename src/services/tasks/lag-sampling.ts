import type { Kafka } from 'kafkajs';
import { consumerLagSample } from '../../kafka/consumer-lag';
import { startSampler } from '../../platform/sampler';
import { executionFeeds } from '../shared/kafka-settings';
import type { ProcessParts } from './task';

/** Samples the consumer lag independently of the consumer, so that it is also measured while the consumer is stuck. */
export function startLagSampling({ lifecycle, config, metrics, logger }: ProcessParts, kafka: Kafka): void {
  const { sample, close } = consumerLagSample(kafka, executionFeeds(config), metrics);
  lifecycle.started('lag connection', close);
  const sampler = startSampler([sample], config.SAMPLE_INTERVAL_MS, metrics, logger);
  lifecycle.started('lag sampler', () => sampler.stop());
}
