import {
  claimCommands,
  COMMANDS_PER_BATCH,
  hasWorkIn,
  markFailed,
  markPublished,
  OUTBOX,
  type Lane,
} from '../../db/orders/outbox';
import type { Pool } from '../../db/pool';
import { createNameFinder } from '../../db/trading/instrument-names';
import { createTermsFinder } from '../../db/trading/terms-finder';
import { PATIENT_WINDOW_MS } from '../../domain/command-ledger';
import { venueOf } from '../../domain/venue';
import { outgoingCommand, type SymbolFinders } from '../../kafka/venue-commands';
import { perLifecycle } from '../../platform/lifecycle';
import type { PoolName } from '../shared/connection-budget';
import { poolOf } from '../shared/process-resources';
import { createBatchPublisher, type BatchPublisher } from './batch-publisher';
import { defineTask, type SendingParts } from './task';

const MAX_BATCHES = 40;

const publisherOf = (lane: Lane, poolName: PoolName) =>
  perLifecycle((parts: SendingParts) => {
    const pool = poolOf(parts, poolName);
    const finders = { findInstruments: createNameFinder(pool), findTerms: createTermsFinder(pool) };
    const publisher = createCommandPublisher({ ...parts, ...finders, pool }, lane);
    parts.lifecycle.started(`the outbox's ${lane}`, publisher.drain);
    return publisher;
  });

export const cancelPublisherOf = publisherOf('cancels', 'cancels');
export const commandPublisherOf = publisherOf('plans', 'groups');

const PUBLISHING = { process: 'worker at once', pauseMs: 200, alert: 'page' } as const;

export const cancels = defineTask({
  ...PUBLISHING,
  pool: 'cancels',
  work: 'publish cancels',
  awaits: [hasWorkIn('cancels', OUTBOX)],
  create: (parts) => cancelPublisherOf(parts).turn,
});

export const groupCommands = defineTask({
  ...PUBLISHING,
  pool: 'groups',
  work: 'publish the commands of groups',
  awaits: [hasWorkIn('plans', OUTBOX)],
  create: (parts) => commandPublisherOf(parts).turn,
});

/** Creates the publisher of one lane of the outbox. */
export function createCommandPublisher(
  parts: Pick<SendingParts, 'config' | 'producer'> & SymbolFinders & { readonly pool: Pool },
  lane: Lane,
): BatchPublisher {
  const { config, pool, producer } = parts;
  const rules = {
    sendableMs: config.ORDER_ACCEPT_WINDOW_MS + config.ORDER_SEND_WINDOW_MS,
    timeoutMs: config.KAFKA_PUBLISH_TIMEOUT_MS,
  };
  return createBatchPublisher(producer, {
    rowsPerBatch: COMMANDS_PER_BATCH,
    maxBatches: MAX_BATCHES,
    take: () => claimCommands(pool, lane, rules),
    commandsOf: async (claimed) => {
      const patient = new Date(Date.now() + PATIENT_WINDOW_MS).toISOString();
      const commands = [];
      for (const { command, attempt, sendBy = patient, order } of claimed)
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
