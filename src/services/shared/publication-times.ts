import { recordPublications } from '../../db/orders/order-steps';
import type { Queryable } from '../../db/pool';
import type { OrderKey } from '../../domain/order';
import type { PublishedCommand } from '../../domain/order-steps';
import type { Logger } from '../../platform/logger';
import { repeat } from '../../platform/repeat';

const PAUSE_MS = 250;
/** Further times are dropped while PostgreSQL doesn't answer. */
const MAX_WAITING = 10_000;

type Publication = OrderKey & PublishedCommand;

interface PublicationTimes {
  /** Call it when Kafka acknowledges a command. */
  readonly note: (command: Omit<Publication, 'publishedAt'>) => void;
  /** Stores the rest. */
  readonly stop: () => Promise<void>;
}

/**
 * Stores when Kafka acknowledged each order, cancel and replacement. Only that time tells a wait for Kafka from a wait for the
 * adapter. No command waits for it, and a lost one only makes a step name both parties.
 */
export function startPublicationTimes(queryable: Queryable, logger: Logger): PublicationTimes {
  const waiting: Publication[] = [];
  const store = async (): Promise<void> => {
    if (waiting.length === 0) return;
    await recordPublications(queryable, waiting.splice(0)).catch((error: unknown) => {
      logger.debug({ err: error }, 'the times of published commands could not be stored');
    });
  };
  const storing = repeat(store, PAUSE_MS);
  return {
    note: ({ accountId, clientOrderId, command, attempt }) => {
      if (command === 'CHECK' || command === 'STATUS_REQUEST' || waiting.length >= MAX_WAITING) return;
      waiting.push({ accountId, clientOrderId, command, attempt, publishedAt: new Date().toISOString() });
    },
    stop: async () => {
      await storing.stop();
      await store();
    },
  };
}
