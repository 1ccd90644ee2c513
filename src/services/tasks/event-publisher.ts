import type { Client } from '@temporalio/client';
import type { Config } from '../../config/config';
import { numberEvents, publishNextEvents } from '../../db/orders/event-stream';
import { publishNextActions } from '../../db/recovery/published-actions';
import { orderWorkflowId } from '../../domain/order';
import { keepAdmin } from '../../kafka/connections';
import { createAcknowledgedProducer, halvingBatches } from '../../kafka/producers';
import { countMessages } from '../../kafka/topic-reader';
import type { Lifecycle } from '../../platform/lifecycle';
import { sendActions } from '../../recovery/action-messages';
import { BooksGuard } from '../../recovery/books-guard';
import { openPool } from '../shared/process-resources';
import { storesOf } from '../shared/stores';
import { startTask, type TaskParts } from './start-task';

const EVENTS_PER_BATCH = 500;
const ACTIONS_PER_BATCH = 100;

/**
 * Publishes the events of all orders to Kafka, in the order of their numbers, and what operators do. Every order-worker does it,
 * but only one at a time.
 * @returns what notices a restored database, which must not publish numbers a second time
 */
export function startEventPublisher(
  lifecycle: Lifecycle,
  config: Config,
  parts: TaskParts & { readonly temporal: Client },
): BooksGuard {
  const { temporal, logger } = parts;
  // The transaction stays open while Kafka answers, so it doesn't use a connection of the orders.
  const pool = openPool(lifecycle, config, logger, 'tekil event publisher', { size: 1 });
  const stores = storesOf(config, 'tekil-events', { pool, temporal, logger });
  const { kafka, topics } = stores;
  const admin = keepAdmin(kafka);
  const producer = halvingBatches(createAcknowledgedProducer(kafka, config.KAFKA_REQUEST_TIMEOUT_MS));
  lifecycle.started('event producer', async () => {
    await Promise.all([producer.close(), admin.close()]);
  });
  const { orderEvents, operatorActions } = topics;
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
          orderEvents,
          events.map((event) => ({ key: orderWorkflowId(event), value: JSON.stringify(event) })),
        );
        return count(orderEvents);
      });
    }
  };
  const publishActions = async (): Promise<void> => {
    // Transfers wait for this, and may come in bursts.
    let published = guard.hasReadTopics ? ACTIONS_PER_BATCH : 0;
    while (published === ACTIONS_PER_BATCH) {
      published = await publishNextActions(pool, ACTIONS_PER_BATCH, async (next) => {
        await sendActions(producer, operatorActions, next);
        return count(operatorActions);
      });
    }
  };
  startTask(lifecycle, parts, 'order-events', publish);
  startTask(lifecycle, parts, 'operator-actions', publishActions);
  return guard;
}
