import { bookExecutions } from '../db/executions/apply-executions';
import { findAlreadyHandled } from '../db/executions/dedup';
import { quarantineMalformed } from '../db/executions/malformed-messages';
import { listKnownOrdersWithParked } from '../db/executions/parked-executions';
import { findPublishedNumbers } from '../db/recovery/forgotten-events';
import { claimSources, findSourceVenues } from '../db/venues/venue-sources';
import { executionIdentityText, type ExecutionType } from '../domain/execution';
import { groupBy } from '../domain/groups';
import { orderWorkflowId } from '../domain/order';
import {
  groupByOrder,
  quarantineRowOf,
  type ConsumedExecution,
  type OrderDelivery,
} from '../kafka/consumed-executions';
import { parseFeed, type ClaimSources } from '../kafka/parse-execution';
import { readSince, type OnMessages } from '../kafka/topic-reader';
import type { ExecutionFeed } from '../kafka/topics';
import { forEachLimited } from '../platform/limiter';
import { pollUntil } from '../platform/repeat';
import { countAloud, PARALLEL, tryStep, type Recovery } from './recovery-parts';
import { findUnread, type Unread } from './unread-messages';

/** How long a workflow may take to apply one signal. */
const APPLY_LIMITS = { timeoutMs: 60_000, intervalMs: 25 } as const;
/** Maximum executions in memory. The others are read in further passes. */
const MAX_HELD = 500_000;
const TRADES: ReadonlySet<ExecutionType> = new Set(['FILL', 'BUST', 'CORRECT']);
/** Above every event number. */
const UNPUBLISHED = 2 ** 52;

interface LostExecution extends ConsumedExecution {
  /** Sorts trades: by the number of their event, and then the unpublished ones by their time of arrival. */
  readonly place: number;
}

/**
 * Applies the executions that the database lacks. Average prices, realised P&L and the money that it settles depend on the sequence
 * of a position's fills, which are spread over partitions and topics. So all of them are read before the first is applied.
 * @returns what is left for a person
 */
export async function restoreExecutions(recovery: Recovery, maxHeld = MAX_HELD): Promise<string[]> {
  const lost = new Map<string, LostExecution>();
  const left: string[] = [];
  const topics: Unread[] = [];
  for (const feed of recovery.executionFeeds) {
    const read = async (): Promise<string[]> => {
      const unread = await findUnread(recovery, feed.topic);
      await readLost(recovery, { ...feed, starts: unread.starts }, lost, maxHeld);
      topics.push(unread);
      return [];
    };
    left.push(...(await tryStep(recovery, `reading ${feed.topic}`, read)));
  }
  const isFull = lost.size >= maxHeld;
  if (recovery.isDryRun) {
    recovery.say(`executions that were not applied: ${lost.size}${isFull ? ' or more' : ''}`);
    return left;
  }
  left.push(...(await tryStep(recovery, 'applying executions', () => applyLost(recovery, lost.values()))));
  if (left.length > 0) return left;
  if (!isFull) {
    for (const { pass } of topics) await pass();
    return [];
  }
  lost.clear();
  return restoreExecutions(recovery, maxHeld);
}

/** Removes the parked executions of restored orders. Most were just applied from their topic; the others are applied here. */
export async function restoreParked({ pool, delivery, isDryRun }: Recovery): Promise<string[]> {
  if (isDryRun) return [];
  await forEachLimited(await listKnownOrdersWithParked(pool), PARALLEL, async (key) => {
    const { verdicts } = await bookExecutions(pool, { ...key, executions: [], includeParked: true });
    // With any execution, the workflow reads the order's state.
    const last = verdicts.findLast(({ verdict }) => verdict === 'applied');
    if (last !== undefined) await delivery.deliver({ key, executions: [last.execution] });
  });
  return [];
}

/** Adds the first copy of each missing execution to `lost`. A contradicting copy is added too, but not in the first one's place. */
function readLost(
  { pool, kafka, since, isDryRun }: Recovery,
  { topic, starts, ...feed }: ExecutionFeed & Pick<Unread, 'starts'>,
  lost: Map<string, LostExecution>,
  maxHeld: number,
): Promise<void> {
  const claim: ClaimSources = (venue, sources) =>
    isDryRun ? findSourceVenues(pool, sources) : claimSources(pool, venue, sources);
  const collect: OnMessages = async (messages, partition) => {
    const read = await parseFeed(messages, feed, claim);
    const valid = read.flatMap(({ message: { offset, timestamp }, parsed }) =>
      parsed.kind === 'execution' ? [{ ...parsed, offset, place: UNPUBLISHED + Number(timestamp) }] : [],
    );
    const handled = await findAlreadyHandled(pool, valid);
    const missing = valid.filter((each) => !handled.has(each));
    const numbers = await findPublishedNumbers(
      pool,
      missing.map(({ execution }) => execution),
    );
    for (const [index, each] of missing.entries()) {
      if (lost.size >= maxHeld) break;
      const id = executionIdentityText(each.execution);
      const first = lost.get(id);
      if (first === undefined) lost.set(id, { ...each, place: numbers[index] ?? each.place });
      else if (first.contentHash !== each.contentHash) lost.set(id + each.contentHash, each);
    }
    // A report that was set aside may be a trade, and fill-bridge doesn't read it again.
    const malformed = read.flatMap(({ message, parsed }) =>
      parsed.kind === 'malformed' ? [quarantineRowOf({ topic, partition, message, parsed })] : [],
    );
    if (!isDryRun) await quarantineMalformed(pool, malformed);
  };
  return readSince(kafka, topic, since, collect, starts);
}

async function applyLost(recovery: Recovery, lost: Iterable<LostExecution>): Promise<string[]> {
  const { pool, delivery } = recovery;
  const counter = countAloud(recovery, 'executions applied');
  const left = new Set<string>();
  const apply = async ({ key, signals }: OrderDelivery): Promise<void> => {
    for (const signal of signals) {
      await delivery.deliver({ key, executions: signal.map(({ execution }) => execution) });
      const isApplied = async (): Promise<true | undefined> =>
        (await findAlreadyHandled(pool, signal)).size === signal.length ? true : undefined;
      // Whatever holds up one signal also holds up the next one.
      if (left.size === 0 && (await pollUntil(isApplied, APPLY_LIMITS)) === undefined) {
        left.add('some executions are still being applied: see if order-worker runs and has errors');
      }
      counter.add(signal.length);
    }
  };
  await forEachLimited(planQueues(lost), PARALLEL, async (queue) => {
    for (const each of queue) await apply(each);
  });
  counter.end();
  return [...left];
}

/** Makes one queue for each position, and one for each order without trades. Queues don't depend on each other. */
function planQueues(lost: Iterable<LostExecution>): OrderDelivery[][] {
  const orders = groupBy(lost, ({ execution }) => orderWorkflowId(execution));
  const positions = groupBy(orders, ([id, order]) => {
    const trade = order.find(isTrade)?.execution;
    return trade === undefined ? id : `${trade.accountId} ${trade.symbol}`;
  });
  return Array.from(positions.values(), (position) => {
    const placed = position.flatMap(([, order]) => keepSequence(order));
    const runs: LostExecution[][] = [];
    for (const each of placed.toSorted((a, b) => a.place - b.place)) {
      const run = runs.at(-1);
      if (run?.[0]?.execution.clientOrderId === each.execution.clientOrderId) run.push(each);
      else runs.push([each]);
    }
    return runs.flatMap(groupByOrder);
  });
}

/** Gives the executions of one order places that don't reorder them: none is after a later trade of the order. */
function keepSequence(order: readonly LostExecution[]): LostExecution[] {
  let place = order.findLast(isTrade)?.place ?? 0;
  return order
    .toReversed()
    .map((each) => {
      if (isTrade(each)) place = Math.min(place, each.place);
      return { ...each, place };
    })
    .toReversed();
}

function isTrade({ execution }: LostExecution): boolean {
  return TRADES.has(execution.type);
}
