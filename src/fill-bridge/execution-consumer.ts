import type { Kafka } from 'kafkajs';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { processSlice, type ExecutionPorts } from './execution-slice';
import { FeedConsumer, type FeedConsumerOptions, type SliceProcessor } from './feed-consumer';
import { ReadReports } from './read-reports';

/** Reads a topic of executions and delivers each to the workflow of its order. It is done when Temporal has accepted it. */
export class ExecutionConsumer extends FeedConsumer {
  constructor(
    kafka: Kafka,
    ports: ExecutionPorts,
    options: FeedConsumerOptions,
    metrics: Metrics,
    logger: Logger,
  ) {
    const read = new ReadReports();
    const processor: SliceProcessor = {
      process: (slice, control) => processSlice(slice, ports, control, read),
      unavailableServer: (error) => ports.unavailableServer(error),
    };
    super(kafka, processor, options, metrics, logger);
  }
}
