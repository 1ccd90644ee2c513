import { setTimeout as pause } from 'node:timers/promises';
import { publishedEvent } from '../contracts/published';
import { findPublicationState, recordMovedTopic } from '../db/books';
import { listOpenOrders } from '../db/orders/open-orders';
import { listOpenGaps } from '../db/recovery/read-offsets';
import { lateExecutionsWorkflowId, orderWorkflowId, type OrderKey } from '../domain/order';
import { withAdmin } from '../kafka/connections';
import { countMessages, readLast } from '../kafka/topic-reader';
import type { Lifecycle } from '../platform/lifecycle';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { startSampler } from '../platform/sampler';
import { findLatestRunId, type TemporalCalls } from '../temporal/run-tasks';
import type { BooksGuard } from './books-guard';
import type { Stores } from './recovery-parts';

interface LossParts extends Stores {
  readonly guard: BooksGuard;
  readonly intervalMs: number;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** Number of open orders whose workflows one check looks for. */
const CHECKED_ORDERS = 20;
/** A sample spreads its calls over this share of its interval. At once, they would use up a low rate limit, and fills would wait. */
const SPREAD_SHARE = 0.5;

/** Finds out if Kafka or Temporal has lost what PostgreSQL knows. */
export function lossChecks(stores: Stores): Readonly<Record<'kafka' | 'temporal', () => Promise<boolean>>> {
  return {
    kafka: async () => (await hasOpenGap(stores)) || lacksEvents(stores),
    temporal: watchWorkflows(stores),
  };
}

async function hasOpenGap({ pool }: Stores): Promise<boolean> {
  return (await listOpenGaps(pool)).length > 0;
}

async function lacksEvents({ pool, kafka, topics: { orderEvents: topic } }: Stores): Promise<boolean> {
  // The publisher may be at work, so the topic is counted last.
  const { topicEnd } = await findPublicationState(pool);
  return topicEnd !== null && (await withAdmin(kafka, (admin) => countMessages(admin, topic))) < topicEnd;
}

/**
 * Returns a function that finds out if an open order has no workflow. Some orders prove nothing about the others, because a fill or
 * a request starts a lost workflow again. So each call checks the next orders, or the same ones while one of them has none.
 * @param spreadMs the time over which a call spreads its requests to Temporal, unless the process is stopping
 */
export function watchWorkflows(
  { pool, ...calls }: Pick<Stores, 'pool' | 'temporal' | 'rpcTimeoutMs'>,
  spreadMs = 0,
): (stopping?: AbortSignal) => Promise<boolean> {
  let after: OrderKey | undefined;
  return async (signal) => {
    const orders = await listOpenOrders(pool, {}, { after, limit: CHECKED_ORDERS });
    const started = orders.filter(({ mayBeUnstarted }) => !mayBeUnstarted);
    const lookInTurn = async (order: OrderKey, index: number): Promise<boolean> => {
      await pause((spreadMs * index) / CHECKED_ORDERS, undefined, { signal }).catch(() => undefined);
      return hasWorkflow(calls, order);
    };
    const isLost = (await Promise.all(started.map(lookInTurn))).includes(false);
    if (!isLost) after = orders[CHECKED_ORDERS - 1];
    return isLost;
  };
}

async function hasWorkflow(calls: TemporalCalls, order: OrderKey): Promise<boolean> {
  const runId =
    (await findLatestRunId(calls, orderWorkflowId(order))) ??
    (await findLatestRunId(calls, lateExecutionsWorkflowId(order)));
  return runId !== undefined;
}

/**
 * Returns a function that tells a move from a loss, if the topic has too few messages. A mirror counts offsets anew, but has the last
 * event from before the move. Its offsets count from then on.
 */
function followMoves({ pool, kafka, topics }: Stores): () => Promise<boolean> {
  /** It isn't looked for again, because that reads the whole topic. */
  let lostNumber: number | undefined;
  return async () => {
    const { trustedNumber } = await findPublicationState(pool);
    if (trustedNumber === lostNumber) return false;
    const events = await readLast(
      kafka,
      topics.orderEvents,
      publishedEvent.refine(({ number }) => number <= trustedNumber),
    );
    const hasMoved = events.some(({ number }) => number === trustedNumber);
    if (hasMoved)
      await recordMovedTopic(
        pool,
        await withAdmin(kafka, (admin) => countMessages(admin, topics.orderEvents)),
      );
    else lostNumber = trustedNumber;
    return hasMoved;
  };
}

/** Measures if one of the three stores was restored from an old backup or is empty. An alert asks for `tekil recover`. */
export function startLossSampling(
  lifecycle: Lifecycle,
  { guard, intervalMs, metrics, logger, ...stores }: LossParts,
): void {
  const hasMoved = followMoves(stores);
  const hasLost = {
    postgresql: () => Promise.resolve(guard.state === 'incomplete'),
    kafka: async () => (await hasOpenGap(stores)) || ((await lacksEvents(stores)) && !(await hasMoved())),
    temporal: watchWorkflows(stores, intervalMs * SPREAD_SHARE),
  };
  const take = async (stopping: AbortSignal): Promise<void> => {
    for (const [store, check] of Object.entries(hasLost)) {
      const lost = await check(stopping);
      metrics.lostData.set({ store }, lost ? 1 : 0);
      if (lost) logger.error({ store }, 'a store has lost data: run "tekil recover"');
    }
  };
  const sample = {
    name: 'lost_data',
    take,
    forget: () => {
      metrics.lostData.reset();
    },
  };
  startSampler({ lifecycle, metrics, logger }, [sample], intervalMs);
}
