import type { Client } from '@temporalio/client';
import { WORK } from '../../db/due-work';
import { numberEvents, publishNextEvents } from '../../db/orders/event-stream';
import { publishNextActions } from '../../db/recovery/published-actions';
import { orderWorkflowId } from '../../domain/order';
import { keepAdmin } from '../../kafka/connections';
import { createAcknowledgedProducer, halvingBatches } from '../../kafka/producers';
import { countMessages } from '../../kafka/topic-reader';
import { perLifecycle } from '../../platform/lifecycle';
import { sendActions } from '../../recovery/action-messages';
import { BooksGuard } from '../../recovery/books-guard';
import { poolOf, type PoolParts } from '../shared/process-resources';
import { storesOf } from '../shared/stores';
import { defineTask } from './task';

const EVENTS_PER_BATCH = 500;
const ACTIONS_PER_BATCH = 100;

/**
 * Publishes the events of all orders to Kafka, in the order of their numbers, and what operators do. Every order-worker does it,
 * but only one at a time. `guard` notices a restored database, which must not publish numbers a second time.
 */
export const eventPublisherOf = perLifecycle(
  (parts: PoolParts & { readonly temporal: { readonly client: Client } }) => {
    const { lifecycle, config, logger } = parts;
    const pool = poolOf(parts, 'event publisher');
    const stores = storesOf(config, 'tekil-events', { pool, temporal: parts.temporal.client, logger });
    const { kafka, topics } = stores;
    const admin = keepAdmin(kafka);
    const producer = halvingBatches(createAcknowledgedProducer(kafka, config.KAFKA_REQUEST_TIMEOUT_MS));
    lifecycle.started('event producer', async () => {
      await Promise.all([producer.close(), admin.close()]);
    });
    const guard = new BooksGuard(stores);
    const count = (topic: string): Promise<number> => admin.use((client) => countMessages(client, topic));
    const publish = async (): Promise<void> => {
      await guard.check();
      if (guard.state === 'unknown') throw new Error('nothing is published until the books could be checked');
      let published = guard.state === 'complete' ? EVENTS_PER_BATCH : 0;
      while (published === EVENTS_PER_BATCH) {
        await numberEvents(pool);
        published = await publishNextEvents(pool, EVENTS_PER_BATCH, async (events) => {
          await producer.send(
            topics.orderEvents,
            events.map((event) => ({ key: orderWorkflowId(event), value: JSON.stringify(event) })),
          );
          return count(topics.orderEvents);
        });
      }
    };
    const publishActions = async (): Promise<void> => {
      // Transfers wait for this, and may come in bursts.
      let published = guard.hasReadTopics ? ACTIONS_PER_BATCH : 0;
      while (published === ACTIONS_PER_BATCH) {
        published = await publishNextActions(pool, ACTIONS_PER_BATCH, async (next) => {
          await sendActions(producer, topics.operatorActions, next);
          return count(topics.operatorActions);
        });
      }
    };
    return { guard, publish, publishActions };
  },
);

export const orderEvents = defineTask({
  process: 'order-worker',
  pool: 'event publisher',
  work: 'publish the events of orders',
  pauseMs: 250,
  maxPauseMs: 2_000,
  alert: 'page',
  awaits: [WORK.events, WORK.doubtfulBooks],
  create: (parts) => eventPublisherOf(parts).publish,
});

export const operatorActions = defineTask({
  process: 'order-worker',
  pool: 'event publisher',
  work: 'publish the audit log',
  pauseMs: 1_000,
  maxPauseMs: 2_000,
  alert: 'page',
  awaits: [WORK.actions],
  create: (parts) => eventPublisherOf(parts).publishActions,
});
