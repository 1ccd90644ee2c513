import type { KafkaMessage } from 'kafkajs';
import { randomUUID } from 'node:crypto';
import { checkCommand } from '../contracts/order-check';
import { ORIGIN_HEADER, orderOrigin, type OrderOriginHeader } from '../contracts/order-groups';
import type { AcceptOrderCommand } from '../contracts/order-messages';
import { venueCommand, type VenueCommand } from '../contracts/venue-command';
import { ROUTED_BY_HEADER, routedByField } from '../contracts/venues';
import { findMissingOrders } from '../db/books';
import { addClosingOrder } from '../db/closes/closes';
import { rememberedRefusal, storeOrder, type Refusal } from '../db/orders/accept-order';
import { restoreReplacement } from '../db/orders/replacements';
import { restoreGroup } from '../db/recovery/lost-groups';
import { restoreCancel } from '../db/recovery/lost-requests';
import { findOrdersElsewhere } from '../db/venues/venues';
import { requestHash } from '../domain/content-hash';
import { orderWorkflowId, type OrderKey, type OrderRequest } from '../domain/order';
import { isPlanned } from '../domain/order-groups/group';
import { MAIN_VENUE, venueOf, type Route, type Routed } from '../domain/venue';
import { ownOrderType } from '../domain/venue-command';
import { parseValue } from '../kafka/topic-reader';
import { forEachLimited } from '../platform/limiter';
import { findRecordedOrder, listStartedOrders } from '../temporal/recorded-orders';
import { readEvents, type Memories } from './forgotten-events';
import { cancelOpenTwaps, restoreGroups } from './lost-groups';
import { countAloud, inPages, PARALLEL, readValues, SILENT_WORKFLOW, type Recovery } from './recovery-parts';

interface Search extends Recovery, Memories {
  readonly found: Set<string>;
  readonly count: (orders: number) => void;
  readonly left: string[];
}

/**
 * Stores the orders that the database has forgotten, with the answers that their clients got, and what clients have requested
 * about orders. The topics of commands have every order that a venue may work, and Temporal has the others.
 * @returns what is left for a person
 */
export async function restoreOrders(recovery: Recovery): Promise<readonly string[]> {
  const { commandTopics, temporal, isDryRun } = recovery;
  const counter = countAloud(
    recovery,
    isDryRun ? 'orders that the database has forgotten' : 'orders restored',
  );
  const { gaps, ...memories } = await readEvents(recovery);
  recovery.gaps.push(...gaps);
  const search = {
    ...recovery,
    ...memories,
    found: new Set<string>(),
    count: counter.add,
    left: [] as string[],
  };
  for (const [venue, topic] of commandTopics) await restoreSent(search, venue, topic);
  for await (const page of inPages(listStartedOrders(temporal, recovery))) {
    await restoreMissing(search, page);
  }
  if (!isDryRun) {
    await restoreUnsentReplacements(search);
    search.left.push(...(await restoreGroups(recovery, memories.groupChanges, memories.exitDecisions)));
  }
  const lost = await findMissingOrders(recovery.pool, memories.children);
  if (gaps.length + lost.length > 0) search.left.push(...(await cancelOpenTwaps(recovery)));
  counter.end();
  return [...new Set(search.left)];
}

interface SentCommand extends Routed<VenueCommand>, OrderOriginHeader {
  /** True if it has the header that Tekil writes with several venues. A test of an adapter has none. */
  readonly wasRouted?: boolean;
}

/** Returns null for the check of an open order, and undefined for an unreadable message. */
export function parseSentCommand(
  { value, headers = {} }: Pick<KafkaMessage, 'value' | 'headers'>,
  venue: string,
): SentCommand | null | undefined {
  const sent = parseValue(venueCommand, value);
  if (sent === undefined) return parseValue(checkCommand, value) && null;
  const origin = headers[ORIGIN_HEADER]?.toString();
  const command = {
    ...sent,
    ...(origin === undefined ? {} : parseValue(orderOrigin, Buffer.from(origin))),
  };
  const routedBy = routedByField.safeParse(headers[ROUTED_BY_HEADER]?.toString()).data;
  if (routedBy === undefined && venue === MAIN_VENUE) return command;
  return { ...command, route: { venue, routedBy: routedBy ?? 'rule' }, wasRouted: routedBy !== undefined };
}

/** Reads the commands of one venue. An order that belongs to another one stays there, and is left for a person. */
function restoreSent(search: Search, venue: string, topic: string): Promise<void> {
  const parse = (message: KafkaMessage) => parseSentCommand(message, venue);
  return readValues(search, topic, parse, async (commands) => {
    const orders = commands.filter(({ command }) => command === 'NEW_ORDER');
    await restoreMissing(search, orders);
    for (const order of await findOrdersElsewhere(search.pool, venue, orders)) {
      search.left.push(
        `${orderWorkflowId(order)}: it is at ${order.venue}, but was also sent to ${venue}; ask ${venue} to cancel it, and for its trades`,
      );
    }
    if (!search.isDryRun) await restoreRequests(search, commands);
  });
}

/** @param orders with their NEW_ORDER commands, if they were sent */
async function restoreMissing(search: Search, orders: readonly (OrderKey | SentCommand)[]): Promise<void> {
  const { pool, isDryRun, decidedAt, found, count, left } = search;
  const missing = (await findMissingOrders(pool, orders)).filter((key) => !found.has(orderWorkflowId(key)));
  await forEachLimited(missing, PARALLEL, async (order) => {
    const workflowId = orderWorkflowId(order);
    found.add(workflowId);
    const decision = await findDecision(search, order);
    if (typeof decision === 'string') {
      left.push(`${workflowId}: ${decision}`);
    } else if (decision !== undefined) {
      const { command, route, commission = null, ...refusal } = decision;
      const forgotten = { decidedAt: decidedAt.get(workflowId) ?? requestTimeOf(command), route, commission };
      count(1);
      if (isDryRun) return;
      const { group, close } = command.request;
      if (group !== undefined) await restoreGroup(pool, group, venueOf({ route }));
      if (close !== undefined) await addClosingOrder(pool, close, order.clientOrderId);
      await storeOrder(pool, command, { ...refusal, forgotten });
    }
  });
}

/** Dates an order whose first event was never published. With the time of the recovery, its own reports would be older than it. */
function requestTimeOf({ receivedAt, acceptBy }: AcceptOrderCommand): string | undefined {
  const time = receivedAt ?? acceptBy;
  return Date.parse(time) < Date.now() ? time : undefined;
}

interface ForgottenDecision extends Pick<OrderOriginHeader, 'commission'> {
  readonly command: AcceptOrderCommand;
  readonly refusal?: Refusal;
  readonly route?: Route | undefined;
}

const STRANGER =
  'a venue has got this order, but Tekil has never accepted it; if it was not a test of the venue adapter, ask the venue';

/**
 * Returns a text for a person if nothing can be found out, and undefined if nobody has decided about the order, so that its client
 * still gets a decision.
 */
async function findDecision(
  { temporal, rpcTimeoutMs, decidedAt }: Search,
  order: OrderKey | SentCommand,
): Promise<ForgottenDecision | string | undefined> {
  const recorded = await findRecordedOrder(temporal, rpcTimeoutMs, order);
  if ('command' in order) {
    const isOurs = recorded !== undefined || isKnownToKafka(order, decidedAt);
    const { route, commission } = order;
    return isOurs ? { command: firstCommand(order, recorded?.command), route, commission } : STRANGER;
  }
  if (recorded === undefined) return undefined;
  const { command, outcome } = recorded;
  if (outcome === 'silent') return SILENT_WORKFLOW;
  const refusal = outcome === 'refused' ? rememberedRefusal(recorded) : undefined;
  if (refusal !== undefined) return { command, refusal };
  return outcome === 'accepted'
    ? { command, route: recorded.route, commission: recorded.commission }
    : undefined;
}

/** Returns true if the order's command or its events prove that Tekil has accepted it. */
function isKnownToKafka(order: SentCommand, decidedAt: Memories['decidedAt']): boolean {
  return order.wasRouted === true || isPlanned(order) || decidedAt.has(orderWorkflowId(order));
}

/** The command with which the order was accepted. Its latest workflow may have started with other terms. */
export function firstCommand(
  { command, attempt, sendBy, type, route, wasRouted, commission, ...request }: SentCommand,
  recorded: AcceptOrderCommand | undefined,
): AcceptOrderCommand {
  const requested = route?.routedBy === 'request' ? { venue: route.venue } : {};
  const order = { ...request, ...requested, type: ownOrderType(type) } as OrderRequest;
  return {
    ...{ requestId: randomUUID(), acceptBy: sendBy, sendBy, ...recorded },
    ...{ request: order, requestHash: requestHash(order) },
  };
}

/** The numbers of these commands must not be used again, and their replacements not be carried out again. */
async function restoreRequests(search: Search, commands: readonly VenueCommand[]): Promise<void> {
  const { pool, replacements } = search;
  const unknown = new Set(await findMissingOrders(pool, commands));
  await forEachLimited(commands, PARALLEL, async (sent) => {
    const { command, attempt, sendBy, quantity, limitPrice, stopPrice } = sent;
    if (unknown.has(sent)) return;
    if (command === 'CANCEL') await restoreCancel(pool, sent, attempt);
    if (command !== 'REPLACE') return;
    const terms = {
      quantity,
      ...(limitPrice === undefined ? {} : { limitPrice }),
      ...(stopPrice === undefined ? {} : { stopPrice }),
    };
    const known = replacements.get(`${orderWorkflowId(sent)} ${attempt}`);
    const request = known?.request ?? { replaceId: `recovered-${attempt}`, attempt, ...terms };
    await restoreReplacement(pool, sent, request, known?.event.recordedAt ?? sendBy, terms);
  });
}

/** Refused replacements, and those that no command was published for. */
async function restoreUnsentReplacements({ pool, replacements }: Search): Promise<void> {
  for (const { event, request } of replacements.values()) {
    const isComplete = request.attempt !== undefined || request.reason !== undefined;
    if (isComplete) await restoreReplacement(pool, event, request, event.recordedAt);
  }
}
