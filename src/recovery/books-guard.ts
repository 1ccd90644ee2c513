import type { Kafka } from 'kafkajs';
import type { StreamedEvent } from '../contracts/event-stream';
import type { BooksState } from '../contracts/system-state';
import {
  beginRecovery,
  findMissingOrders,
  findPublicationState,
  isEventMissing,
  type PublicationState,
} from '../db/operators/recovery';
import type { OrderKey } from '../domain/order';
import { countMessages, readLast, withAdmin } from '../kafka/topic-reader';
import type { Lifecycle } from '../platform/lifecycle';
import { forEachLimited } from '../platform/limiter';
import type { Logger } from '../platform/logger';
import { repeat } from '../platform/repeat';
import { findRecordedOrder, listStartedOrders } from '../temporal/recorded-orders';
import type { Stores } from './recovery-parts';

export const BOOKS_CHECK_INTERVAL_MS = 1_000;
/** Enough to find one that the database has forgotten. */
const MAX_WITNESSES = 20;

interface BooksGuardParts extends Stores {
  readonly logger: Logger;
}

/**
 * Notices that PostgreSQL was restored from a backup: it then knows less than it has told others. The topic of all events and the
 * workflows of orders are the witnesses. They are asked at the start, and whenever PostgreSQL has restarted, another server has
 * taken over, or its tables were created again.
 */
export class BooksGuard {
  readonly #parts: BooksGuardParts;
  #state: BooksState = 'unknown';
  /** The database that was compared with the witnesses. */
  #compared: string | undefined;

  constructor(parts: BooksGuardParts) {
    this.#parts = parts;
  }

  get state(): BooksState {
    return this.#state;
  }

  /** Never rejects. While a server is away, the state is unknown. */
  async check(): Promise<void> {
    const { pool, logger } = this.#parts;
    try {
      const { database, isRecovering, ...published } = await findPublicationState(pool);
      if (isRecovering) {
        this.#state = 'incomplete';
        return;
      }
      if (database !== this.#compared) {
        this.#state = 'unknown';
        if ((await this.#isEventMissing(published)) || (await this.#isOrderMissing(published))) {
          const message = 'PostgreSQL has lost orders that it had before, and no new order is taken';
          logger.error(`${message}: run "tekil recover"`);
          // All processes see it there.
          await beginRecovery(pool);
          this.#state = 'incomplete';
          return;
        }
        this.#compared = database;
      }
      this.#state = 'complete';
    } catch (error) {
      if (this.#state === 'complete') this.#state = 'unknown';
      logger.warn({ err: error }, 'the books could not be checked yet');
    }
  }

  async #isEventMissing({ topicEnd }: Pick<PublicationState, 'topicEnd'>): Promise<boolean> {
    const { pool, kafka, topics } = this.#parts;
    const topic = topics.orderEvents;
    // Without retries, because the next check tries again.
    const messages = await withAdmin(kafka, (admin) => countMessages(admin, topic), {
      retry: { retries: 0 },
    });
    if (messages === (topicEnd ?? 0)) return false;
    return isEventMissing(pool, await readLastEvents(kafka, topic));
  }

  /** Nothing is published while Kafka or all order-workers are away, but Temporal knows the orders of that time. */
  async #isOrderMissing({ lastEventAt: since }: Pick<PublicationState, 'lastEventAt'>): Promise<boolean> {
    const { pool, temporal, taskQueue, rpcTimeoutMs } = this.#parts;
    const started: OrderKey[] = [];
    for await (const key of listStartedOrders(temporal, { taskQueue, since })) {
      started.push(key);
      if (started.length === MAX_WITNESSES) break;
    }
    const accepted: OrderKey[] = [];
    await forEachLimited(await findMissingOrders(pool, started), MAX_WITNESSES, async (key) => {
      const recorded = await findRecordedOrder(temporal, rpcTimeoutMs, key);
      if (recorded?.outcome === 'accepted') accepted.push(key);
    });
    // An order that was just being accepted has a row by now.
    return (await findMissingOrders(pool, accepted)).length > 0;
  }
}

/** Starts the guard of a process that takes orders. Its first check is done when this returns. */
export async function startBooksGuard(lifecycle: Lifecycle, parts: BooksGuardParts): Promise<BooksGuard> {
  const guard = new BooksGuard(parts);
  await guard.check();
  const checks = repeat(() => guard.check(), BOOKS_CHECK_INTERVAL_MS);
  lifecycle.started('check of the books', () => checks.stop());
  return guard;
}

/** The last event in each partition of the topic. Numbers rise within a partition. */
export async function readLastEvents(kafka: Kafka, topic: string): Promise<StreamedEvent[]> {
  const messages = await readLast(kafka, topic);
  return messages.map(({ value }) => JSON.parse(String(value)) as StreamedEvent);
}
