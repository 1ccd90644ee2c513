import { publishedEvent, type PublishedEvent } from '../contracts/published';
import { findMissingOrders, findPublicationState, type PublicationState } from '../db/books';
import type { RequestedReplacement } from '../db/orders/replacements';
import { listMissingTrades, rememberEvents } from '../db/recovery/forgotten-events';
import { orderWorkflowId, type OrderKey } from '../domain/order';
import { withAdmin } from '../kafka/connections';
import { countDeleted } from '../kafka/topic-reader';
import {
  rememberExitDecisions,
  rememberGroupChanges,
  type ExitDecisions,
  type GroupChanges,
} from './lost-groups';
import { readValues, type Recovery } from './recovery-parts';

/** What the topic of all events says about requests that the database has forgotten. */
export interface Memories {
  /** When each order was accepted or refused, by workflow id. */
  readonly decidedAt: Map<string, string>;
  /** By workflow id and attempt, or `replaceId` if the replacement was refused. */
  readonly replacements: Map<
    string,
    { readonly event: PublishedEvent; readonly request: RequestedReplacement }
  >;
  readonly groupChanges: GroupChanges;
  readonly exitDecisions: ExitDecisions;
  /** The accepted orders of groups. */
  readonly children: OrderKey[];
}

const REPLACE_REQUESTS: ReadonlySet<string> = new Set(['REPLACE_REQUESTED', 'REPLACE_REFUSED']);
const MAX_NAMED_TRADES = 50;

/** Reads the events since the backup, and stores their numbers. `gaps` is for a person. */
export async function readEvents(
  recovery: Recovery,
): Promise<Memories & { readonly gaps: readonly string[] }> {
  const { pool, topics, isDryRun } = recovery;
  const state = await findPublicationState(pool);
  const memories: Memories = {
    decidedAt: new Map(),
    replacements: new Map(),
    groupChanges: new Map(),
    exitDecisions: new Map(),
    children: [],
  };
  const numbers = new Set<number>();
  await readValues(recovery, topics.orderEvents, publishedEvent, async (events) => {
    const forgotten = events.filter(({ number }) => number > state.lastNumber);
    for (const { number } of forgotten) numbers.add(number);
    if (!isDryRun) await rememberEvents(pool, forgotten);
    rememberGroupChanges(memories.groupChanges, events);
    rememberExitDecisions(memories.exitDecisions, events);
    const decisions = events.filter(({ type }) => type === 'ACCEPTED' || type === 'REFUSED');
    for (const event of await findMissingOrders(pool, decisions)) {
      requireVenue(recovery, event.detail['venue']);
      memories.decidedAt.set(orderWorkflowId(event), event.recordedAt);
      if (event.type === 'ACCEPTED' && 'groupId' in event.detail) memories.children.push(event);
    }
    for (const event of events.filter(({ type }) => REPLACE_REQUESTS.has(type))) {
      const request = event.detail as unknown as RequestedReplacement;
      const { attempt, replaceId } = request;
      memories.replacements.set(`${orderWorkflowId(event)} ${attempt ?? replaceId}`, { event, request });
    }
  });
  return { ...memories, gaps: await findGaps(recovery, state, numbers) };
}

/** The backup may not know a venue. Without its topics, its orders would stay forgotten and their retries be traded again. */
function requireVenue({ commandTopics }: Recovery, venue: unknown): void {
  if (typeof venue !== 'string' || commandTopics.has(venue)) return;
  throw new Error(`VENUES must contain ${venue}, which has received orders since the backup`);
}

/** @param numbers of the events on the topic that came after the backup */
async function findGaps(
  { kafka, topics }: Recovery,
  { lastNumber, topicEnd }: PublicationState,
  numbers: ReadonlySet<number>,
): Promise<string[]> {
  const highest = [...numbers].reduce((max, number) => Math.max(max, number), lastNumber);
  // If no event is left, only the offsets show that there were some.
  const missing =
    numbers.size > 0
      ? highest - lastNumber - numbers.size
      : (await withAdmin(kafka, (admin) => countDeleted(admin, topics.orderEvents))) - (topicEnd ?? 0);
  if (missing <= 0) return [];
  return [
    `${topics.orderEvents} has a gap: it lacks ${missing} of the events after number ${lastNumber}, the last one in the backup. ` +
      'If retention has deleted them, orders and fills are missing: ask the venues for their open orders, and import statements',
  ];
}

/** Names the trades that readers of the events know and that have not come back: their topic may keep less than that of events. */
export async function findMissingTrades({ pool, isDryRun }: Recovery): Promise<string[]> {
  const trades = isDryRun ? [] : await listMissingTrades(pool, MAX_NAMED_TRADES + 1);
  return trades.map(({ type, executionId, ...key }, index) =>
    index < MAX_NAMED_TRADES
      ? `${orderWorkflowId(key)}: the ${type} ${executionId} is not back; import a statement unless the venue repeats it`
      : 'more trades are not back; import statements',
  );
}
