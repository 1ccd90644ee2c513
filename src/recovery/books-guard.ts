import type { z } from 'zod';
import { publishedAction, publishedEvent } from '../contracts/published';
import type { BooksState } from '../contracts/system-state';
import {
  beginRecovery,
  findMissingOrders,
  findPublicationState,
  isEventMissing,
  recordChecked,
  type PublicationState,
} from '../db/books';
import { findUnknownActions } from '../db/recovery/published-actions';
import type { OrderKey } from '../domain/order';
import { withAdmin } from '../kafka/connections';
import { countDeleted, countMessages, readLast } from '../kafka/topic-reader';
import type { Lifecycle } from '../platform/lifecycle';
import { forEachLimited } from '../platform/limiter';
import type { Logger } from '../platform/logger';
import { repeat } from '../platform/repeat';
import { findRecordedOrder, listStartedOrders } from '../temporal/recorded-orders';
import { isMovementMissing } from './lost-movements';
import type { Stores } from './recovery-parts';

export const BOOKS_CHECK_INTERVAL_MS = 1_000;
/** Enough to find one that the database has forgotten. */
const MAX_WITNESSES = 20;

interface BooksGuardParts extends Stores {
  readonly logger: Logger;
}

/**
 * Notices that PostgreSQL was restored from a backup: it then knows less than it has told others. The topics of events, actions and movements,
 * and the workflows of orders, are the witnesses. They are asked at the start, and whenever PostgreSQL has restarted, another server has
 * taken over, or its tables were created again.
 */
export class BooksGuard {
  readonly #parts: BooksGuardParts;
  #state: BooksState = 'unknown';
  /** The database that was compared with the witnesses. */
  #compared: string | undefined;
  #hasReadTopics = false;

  constructor(parts: BooksGuardParts) {
    this.#parts = parts;
  }

  get state(): BooksState {
    return this.#state;
  }

  /** True once a new message can't hide a loss from the first check. */
  get hasReadTopics(): boolean {
    return this.#hasReadTopics || this.#state === 'incomplete';
  }

  /** Never rejects. While a server is away, the state is unknown. */
  async check(): Promise<void> {
    const { logger } = this.#parts;
    try {
      this.#state = await this.#findState();
    } catch (error) {
      if (this.#state === 'complete') this.#state = 'unknown';
      logger.warn({ err: error }, 'the books could not be checked yet');
    }
  }

  async #findState(): Promise<BooksState> {
    const { pool, logger } = this.#parts;
    const published = await findPublicationState(pool);
    const { database, books } = published;
    if (books === 'incomplete' || (books === 'complete' && database === this.#compared)) return books;
    this.#state = 'unknown';
    if (await this.#hasLost(published)) {
      logger.error(
        'PostgreSQL has lost data that it had before, and no new order is taken: run "tekil recover"',
      );
      // All processes see it there.
      await beginRecovery(pool);
      return 'incomplete';
    }
    this.#compared = database;
    return 'complete';
  }

  async #hasLost(published: PublicationState): Promise<boolean> {
    const losses = [
      this.#isEventMissing(published),
      this.#isActionMissing(published),
      isMovementMissing(this.#parts),
    ];
    if ((await Promise.all(losses)).includes(true)) return true;
    // New orders have waited for this. They don't wait for Temporal's visibility store, which trading doesn't need.
    await recordChecked(this.#parts.pool, published.database);
    this.#hasReadTopics = true;
    return this.#isOrderMissing(published);
  }

  #isEventMissing({ topicEnd }: PublicationState): Promise<boolean> {
    const { pool, topics } = this.#parts;
    return this.#isMissing(topics.orderEvents, topicEnd, publishedEvent, (events) =>
      isEventMissing(pool, events),
    );
  }

  #isActionMissing({ actionsEnd }: PublicationState): Promise<boolean> {
    const { pool, topics } = this.#parts;
    return this.#isMissing(
      topics.operatorActions,
      actionsEnd,
      publishedAction,
      async (actions) => (await findUnknownActions(pool, actions)).length > 0,
    );
  }

  /** Judges the last values of a topic, unless it ends where the database expects it to. */
  async #isMissing<T>(
    topic: string,
    expectedEnd: number | null,
    schema: z.ZodType<T>,
    isUnknown: (values: T[]) => Promise<boolean>,
  ): Promise<boolean> {
    const { kafka } = this.#parts;
    // Without retries, because the next check tries again.
    const once = { retry: { retries: 0 } };
    const end = await withAdmin(kafka, (admin) => countMessages(admin, topic), once);
    if (end === (expectedEnd ?? 0)) return false;
    const values = await readLast(kafka, topic, schema);
    if (values.length > 0 || expectedEnd === null) return isUnknown(values);
    // If retention has left no value, only the offsets show that there were later ones.
    return (await withAdmin(kafka, (admin) => countDeleted(admin, topic), once)) > expectedEnd;
  }

  /** Nothing is published while Kafka or all order-workers are away, but Temporal knows the orders of that time. */
  async #isOrderMissing({ lastEventAt: since }: Pick<PublicationState, 'lastEventAt'>): Promise<boolean> {
    const { pool, temporal, taskQueue, rpcTimeoutMs } = this.#parts;
    const started: OrderKey[] = [];
    for await (const key of listStartedOrders(temporal, { taskQueue, since, rpcTimeoutMs })) {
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
