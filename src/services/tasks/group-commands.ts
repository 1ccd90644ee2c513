import {
  COMMAND_OUTBOX,
  claimCommands,
  COMMANDS_PER_BATCH,
  markFailed,
  markPublished,
} from '../../db/orders/planned-commands';
import type { Pool } from '../../db/pool';
import { createNameFinder } from '../../db/trading/instrument-names';
import { createTermsFinder } from '../../db/trading/terms-finder';
import { venueOf } from '../../domain/venue';
import { outgoingCommand, type SymbolFinders } from '../../kafka/venue-commands';
import { perLifecycle } from '../../platform/lifecycle';
import { poolOf } from '../shared/process-resources';
import { createBatchPublisher, type BatchPublisher } from './batch-publisher';
import { defineTask, type SendingParts } from './task';

const MAX_BATCHES = 10;

/** The publisher of the outbox of commands. */
export const commandPublisherOf = perLifecycle((parts: SendingParts) => {
  const pool = poolOf(parts, 'groups');
  const finders = { findInstruments: createNameFinder(pool), findTerms: createTermsFinder(pool) };
  const publisher = createCommandPublisher({ ...parts, ...finders, pool });
  parts.lifecycle.started('commands on their way', publisher.drain);
  return publisher;
});

export const groupCommands = defineTask({
  process: 'worker at once',
  pool: 'groups',
  work: 'publish the commands of groups',
  pauseMs: 200,
  alert: 'page',
  awaits: [COMMAND_OUTBOX.hasWork],
  create: (parts) => commandPublisherOf(parts).turn,
});

/** Creates the publisher of what groups and close-outs have planned. */
export function createCommandPublisher(
  parts: Pick<SendingParts, 'config' | 'producer'> & SymbolFinders & { readonly pool: Pool },
): BatchPublisher {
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
