import type { Config } from '../../config/config';
import {
  claimCommands,
  COMMANDS_PER_BATCH,
  markFailed,
  markPublished,
} from '../../db/orders/planned-commands';
import type { Pool } from '../../db/pool';
import { venueOf } from '../../domain/venue';
import { outgoingCommand, type SymbolFinders, type VenueCommandProducer } from '../../kafka/venue-commands';
import { createBatchPublisher, type BatchPublisher } from './batch-publisher';

const MAX_BATCHES = 10;

export interface CommandPublisherParts extends SymbolFinders {
  readonly config: Pick<Config, 'KAFKA_PUBLISH_TIMEOUT_MS' | 'VENUE_ANSWER_TIMEOUT_MS'>;
  readonly pool: Pool;
  readonly producer: Pick<VenueCommandProducer, 'publish' | 'isTopicDown'>;
}

/** Creates the publisher of what groups and close-outs have planned. */
export function createCommandPublisher(parts: CommandPublisherParts): BatchPublisher {
  const { config, pool, producer } = parts;
  return createBatchPublisher(producer, {
    rowsPerBatch: COMMANDS_PER_BATCH,
    maxBatches: MAX_BATCHES,
    take: () => claimCommands(pool, config.KAFKA_PUBLISH_TIMEOUT_MS),
    commandsOf: async (claimed) => {
      const commands = [];
      for (const { command, attempt, sendBy, order } of claimed)
        commands.push(await outgoingCommand(parts, { command, attempt, sendBy, ...order }));
      return commands;
    },
    markPublished: (claimed) => markPublished(pool, claimed, config.VENUE_ANSWER_TIMEOUT_MS),
    markFailed: (failed) =>
      markFailed(
        pool,
        failed.map(({ row, isCertain }) => ({
          ...row,
          isCertain,
          isTopicDown: producer.isTopicDown(venueOf(row.order)),
        })),
      ),
  });
}
