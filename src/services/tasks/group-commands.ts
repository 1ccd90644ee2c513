import type { Config } from '../../config/config';
import {
  claimCommands,
  COMMANDS_PER_BATCH,
  markFailed,
  markPublished,
  type ClaimedCommand,
} from '../../db/order-groups/commands';
import type { Pool } from '../../db/pool';
import { groupBy } from '../../domain/groups';
import { venueOf } from '../../domain/venue';
import { isCertainlyUnpublished } from '../../kafka/producers';
import { outgoingCommand, type SymbolFinders, type VenueCommandProducer } from '../../kafka/venue-commands';
import { finishAll } from '../../platform/limiter';

/** Commands that a process has claimed wait this much longer than the time limit of Kafka before they are claimed again. */
const RETRY_MARGIN_MS = 1_000;
/** Maximum number of batches in one turn, so that the process can stop in between. */
const MAX_BATCHES = 10;

export interface CommandPublisherParts extends SymbolFinders {
  readonly config: Pick<Config, 'KAFKA_PUBLISH_TIMEOUT_MS' | 'VENUE_ANSWER_TIMEOUT_MS'>;
  readonly pool: Pool;
  readonly producer: Pick<VenueCommandProducer, 'publishAll'>;
}

/** Publishes what groups have planned, with one request for each venue. A venue whose topic fails holds up no other. */
export async function publishGroupCommands(parts: CommandPublisherParts): Promise<void> {
  const { config, pool } = parts;
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    const claimed = await claimCommands(pool, config.KAFKA_PUBLISH_TIMEOUT_MS + RETRY_MARGIN_MS);
    const byVenue = [...groupBy(claimed, ({ order }) => venueOf(order))];
    await finishAll(byVenue.map(([venue, commands]) => publish(parts, venue, commands)));
    if (claimed.length < COMMANDS_PER_BATCH) return;
  }
}

async function publish(
  parts: CommandPublisherParts,
  venue: string,
  commands: readonly ClaimedCommand[],
): Promise<void> {
  const { config, pool, producer } = parts;
  let isSending = false;
  try {
    const messages = [];
    for (const { command, attempt, sendBy, order } of commands)
      messages.push(await outgoingCommand(parts, { command, attempt, sendBy, ...order }));
    isSending = true;
    await producer.publishAll(venue, messages);
  } catch (error) {
    await markFailed(pool, commands, !isSending || isCertainlyUnpublished(error));
    throw error;
  }
  await markPublished(pool, commands, config.VENUE_ANSWER_TIMEOUT_MS);
}
