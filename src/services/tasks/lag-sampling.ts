import type { Kafka } from 'kafkajs';
import { consumerLagSample } from '../../kafka/consumer-lag';
import type { ExecutionFeed } from '../../kafka/topics';
import { startSampler } from '../../platform/sampler';
import type { ProcessParts } from './task';

/** Samples the consumer lag independently of the consumer, so that it is also measured while the consumer is stuck. */
export function startLagSampling(parts: ProcessParts, kafka: Kafka, feeds: readonly ExecutionFeed[]): void {
  const { lifecycle, config, metrics } = parts;
  const { sample, close } = consumerLagSample(kafka, feeds, metrics);
  lifecycle.started('lag connection', close);
  startSampler(parts, [sample], config.SAMPLE_INTERVAL_MS);
}
