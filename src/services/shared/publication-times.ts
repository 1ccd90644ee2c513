import { recordPublications } from '../../db/orders/order-steps';
import type { Queryable } from '../../db/pool';
import type { OrderKey } from '../../domain/order';
import type { PublishedCommand } from '../../domain/order-steps';
import type { VenueCommandProducer } from '../../kafka/venue-commands';
import type { Logger } from '../../platform/logger';
import { repeat } from '../../platform/repeat';

const PAUSE_MS = 250;
/** Further times are dropped while PostgreSQL doesn't answer. */
const MAX_WAITING = 10_000;

/**
 * Adds to a producer that it records when Kafka acknowledged each order, cancel and replacement. Only that time tells a wait for
 * Kafka from a wait for the adapter. No command waits for the record, and a lost one only makes a step name both parties.
 */
export function withPublicationTimes(
  producer: VenueCommandProducer,
  queryable: Queryable,
  logger: Logger,
): VenueCommandProducer {
  const waiting: (OrderKey & PublishedCommand)[] = [];
  const store = async (): Promise<void> => {
    if (waiting.length === 0) return;
    await recordPublications(queryable, waiting.splice(0)).catch((error: unknown) => {
      logger.debug({ err: error }, 'the times of published commands could not be stored');
    });
  };
  const storing = repeat(store, PAUSE_MS);
  return {
    ...producer,
    publish: async (...message) => {
      await producer.publish(...message);
      const [{ accountId, clientOrderId, command, attempt }] = message;
      if (command === 'CHECK' || command === 'STATUS_REQUEST' || waiting.length >= MAX_WAITING) return;
      waiting.push({ accountId, clientOrderId, command, attempt, publishedAt: new Date().toISOString() });
    },
    close: async () => {
      await producer.close();
      await storing.stop();
      await store();
    },
  };
}
