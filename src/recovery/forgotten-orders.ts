import { randomUUID } from 'node:crypto';
import type { AcceptOrderCommand } from '../contracts/order-messages';
import { venueCommand, type VenueCommand } from '../contracts/venue-command';
import { findMissingOrders } from '../db/recovery/books';
import { rememberedRefusal, storeOrder, type Refusal } from '../db/orders/accept-order';
import { restoreReplacement } from '../db/orders/replacements';
import { recordCancelRequest } from '../db/orders/venue-commands';
import { requestHash } from '../domain/content-hash';
import { orderWorkflowId, type OrderKey, type OrderRequest } from '../domain/order';
import { ownOrderType } from '../domain/venue-command';
import { forEachLimited } from '../platform/limiter';
import { findRecordedOrder, listStartedOrders } from '../temporal/recorded-orders';
import { readEvents, type Memories } from './forgotten-events';
import { countAloud, inPages, PARALLEL, readValues, type Recovery } from './recovery-parts';

interface Search extends Recovery, Memories {
  readonly found: Set<string>;
  readonly count: (orders: number) => void;
  readonly left: string[];
}

/**
 * Stores the orders that the database has forgotten, with the answers that their clients got, and what clients have requested
 * about orders. The topic of commands has every order that a venue may work, and Temporal has the others.
 * @returns what is left for a person
 */
export async function restoreOrders(recovery: Recovery): Promise<readonly string[]> {
  const { topics, temporal, isDryRun } = recovery;
  const counter = countAloud(
    recovery,
    isDryRun ? 'orders that the database has forgotten' : 'orders restored',
  );
  const { gaps, ...memories } = await readEvents(recovery);
  const search = { ...recovery, ...memories, found: new Set<string>(), count: counter.add, left: [...gaps] };
  await readValues(recovery, topics.venueCommands, venueCommand, async (commands) => {
    await restoreMissing(
      search,
      commands.filter(({ command }) => command === 'NEW_ORDER'),
    );
    if (!isDryRun) await restoreRequests(search, commands);
  });
  for await (const page of inPages(listStartedOrders(temporal, recovery))) {
    await restoreMissing(search, page);
  }
  if (!isDryRun) await restoreUnsentReplacements(search);
  counter.end();
  return search.left;
}

/** @param orders with their NEW_ORDER commands, if they were sent */
async function restoreMissing(search: Search, orders: readonly (OrderKey | VenueCommand)[]): Promise<void> {
  const { pool, isDryRun, decidedAt, found, count, left } = search;
  const missing = (await findMissingOrders(pool, orders)).filter((key) => !found.has(orderWorkflowId(key)));
  await forEachLimited(missing, PARALLEL, async (order) => {
    const workflowId = orderWorkflowId(order);
    found.add(workflowId);
    const decision = await findDecision(search, order);
    if (typeof decision === 'string') {
      left.push(`${workflowId}: ${decision}`);
    } else if (decision !== undefined) {
      const { command, ...refusal } = decision;
      const forgotten = { decidedAt: decidedAt.get(workflowId) };
      if (!isDryRun) await storeOrder(pool, command, { ...refusal, forgotten });
      count(1);
    }
  });
}

interface ForgottenDecision {
  readonly command: AcceptOrderCommand;
  readonly refusal?: Refusal;
}

const STRANGER =
  'a venue has got this order, but Tekil has never accepted it; if it was not a test of the venue adapter, ask the venue';
const SILENT = 'its workflow does not answer; start order-worker and run this command again';

/**
 * Returns a text for a person if nothing can be found out, and undefined if nobody has decided about the order, so that its client
 * still gets a decision.
 */
async function findDecision(
  { temporal, rpcTimeoutMs, decidedAt }: Search,
  order: OrderKey | VenueCommand,
): Promise<ForgottenDecision | string | undefined> {
  const recorded = await findRecordedOrder(temporal, rpcTimeoutMs, order);
  if ('command' in order) {
    const isOurs = recorded !== undefined || decidedAt.has(orderWorkflowId(order));
    return isOurs ? { command: firstCommand(order, recorded?.command) } : STRANGER;
  }
  if (recorded === undefined) return undefined;
  const { command, outcome } = recorded;
  if (outcome === 'silent') return SILENT;
  const refusal = outcome === 'refused' ? rememberedRefusal(recorded) : undefined;
  if (refusal !== undefined) return { command, refusal };
  return outcome === 'accepted' ? { command } : undefined;
}

/** The command with which the order was accepted. Its latest workflow may have started with other terms. */
function firstCommand(
  { command, attempt, sendBy, type, ...request }: VenueCommand,
  recorded: AcceptOrderCommand | undefined,
): AcceptOrderCommand {
  const order = { ...request, type: ownOrderType(type) } as OrderRequest;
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
    const { accountId, clientOrderId, command, attempt, quantity, limitPrice, stopPrice } = sent;
    if (unknown.has(sent)) return;
    if (command === 'CANCEL') await recordCancelRequest(pool, { accountId, clientOrderId, attempt });
    if (command !== 'REPLACE') return;
    const terms = {
      quantity,
      ...(limitPrice === undefined ? {} : { limitPrice }),
      ...(stopPrice === undefined ? {} : { stopPrice }),
    };
    const known = replacements.get(`${orderWorkflowId(sent)} ${attempt}`);
    const request = known?.request ?? { replaceId: `recovered-${attempt}`, attempt, ...terms };
    await restoreReplacement(pool, sent, request, terms);
  });
}

/** Refused replacements, and those that no command was published for. */
async function restoreUnsentReplacements({ pool, replacements }: Search): Promise<void> {
  for (const { key, request } of replacements.values()) {
    const isComplete = request.attempt !== undefined || request.reason !== undefined;
    if (isComplete) await restoreReplacement(pool, key, request);
  }
}
