import { randomInt } from 'node:crypto';
import { assert } from '../../domain/assert';
import type { CloseLink } from '../../domain/closes/close';
import { PATIENT_WINDOW_MS } from '../../domain/command-ledger';
import type { OrderKey, OrderRequest, OrderTerms } from '../../domain/order';
import type { GroupLink, Linked } from '../../domain/order-groups/group';
import type { Routed } from '../../domain/venue';
import { FREE_STATUS_REQUESTS, type CommandName } from '../../domain/venue-command';
import { ARE_BOOKS_COMPLETE, THIS_DATABASE } from '../books';
import { closeLink } from './close-link';
import { isOpen } from '../order-status';
import { listOrdersById } from './orders';
import { groupLink, orderRequestOf } from './resumable-orders';
import { allRows, firstRow, growingPause, type Queryable } from '../pool';
import { defineQueue } from '../queue';

/**
 * The rows of `group_commands`, which closes, close-outs and all status requests outside an order's workflow use as well.
 * A plan stores a command, a publisher claims and publishes it, and the workflow of its order takes it
 * over (order-groups/hand-overs.ts). The claim is committed first, so a command without one has certainly not left this way.
 */

export interface CommandKey {
  readonly orderId: string;
  readonly command: Exclude<CommandName, 'CANCEL'>;
  readonly attempt: number;
}

export interface PlannedCommand extends CommandKey {
  /** RFC 3339. */
  readonly sendBy: string;
}

/** Maximum number of commands in one claim. */
export const COMMANDS_PER_BATCH = 250;
/** The workflow of an order is started this long after its publication. By then, most are acknowledged and need no timer. */
const START_AFTER = `interval '2 s'`;

export const keyOf = (command: string): string =>
  `(${command}.order_id, ${command}.command, ${command}.attempt)`;
/** The keys in the parameters 1 to 3, as SQL. */
export const KEYS = '(select * from unnest($1::bigint[], $2::text[], $3::integer[]))';

export function keyValues(keys: readonly CommandKey[]): unknown[] {
  return [keys.map((key) => key.orderId), keys.map((key) => key.command), keys.map((key) => key.attempt)];
}

/** Each command `c` with its order `o`, as SQL. */
export const WITH_ORDER = 'group_commands c, lateral (select * from orders where id = c.order_id offset 0) o';

/** True if the venue still has to answer a command. A group repeats its status requests by itself. */
export const isUnanswered = (command: string, order: string): string => `
  case ${command}.command when 'NEW_ORDER' then ${order}.status = 'PENDING_NEW' when 'STATUS_REQUEST' then ${command}.published_at is null
  else ${isOpen(order)} and (
    select asked.status from order_replacements asked
    where (asked.account_id, asked.client_order_id, asked.attempt) = (${order}.account_id, ${order}.client_order_id, ${command}.attempt)) = 'PENDING' end`;

const IS_IN_TIME = `(c.send_by > now() and ${isUnanswered('c', 'o')})`;
const IS_CANCELLED = `(c.command <> 'STATUS_REQUEST' and o.cancel_requested_at is not null)`;

/** A venue gets no further orders and replacements while this many wait for its topic. */
export const MAX_UNPUBLISHED = 64;

/** A replacement that may be on its way is published again, so that its cancel needn't wait until its time is over. */
const IS_WANTED = `${IS_IN_TIME} and (not ${IS_CANCELLED} or c.command = 'REPLACE' and c.claims > 0)`;
const IS_SENDABLE = `${IS_WANTED} and (c.command = 'STATUS_REQUEST' or ${ARE_BOOKS_COMPLETE})`;
const MAX_FAILURE_PAUSE_MS = 5_000;

/**
 * The outbox of commands. The lease is this much longer than Kafka's time limit. During a recovery, a status request is sent, because it
 * does no harm, and a command whose order is cancelled is closed.
 */
export const COMMAND_OUTBOX = defineQueue({
  table: 'group_commands',
  time: 'publish_at',
  lease: { firstMs: 1_000 },
  marginMs: MAX_FAILURE_PAUSE_MS,
  duringRecovery: 'waits',
  exceptFor: (row) =>
    `${row}.command = 'STATUS_REQUEST' or (select cancel_requested_at is not null from orders where id = ${row}.order_id)`,
});

/**
 * The names of the venues whose commands can't be published at present, as SQL. Only commands that will be published again count,
 * because no other can show that the topic is back.
 */
export const BLOCKED_VENUES = `
  select coalesce(o.venue, 'main') from ${WITH_ORDER}
  where c.publish_at > '-infinity' and c.is_topic_down and c.command <> 'STATUS_REQUEST' and ${IS_WANTED}
  group by 1 having count(*) >= ${MAX_UNPUBLISHED}`;

/** True if an order's workflow begins with `acceptOrder`, which remembers a refusal for a recovery and applies parked executions. */
export const needsAcceptance = (order: string): string =>
  `(${order}.status = 'REFUSED' or has_parked_executions(${order}.account_id, ${order}.client_order_id))`;

export function statusRequestOf(orderId: string, nowMs: number): PlannedCommand {
  return {
    orderId,
    command: 'STATUS_REQUEST',
    attempt: randomInt(...FREE_STATUS_REQUESTS),
    sendBy: new Date(nowMs + PATIENT_WINDOW_MS).toISOString(),
  };
}

/** Call it in the transaction that stores the orders and replacements. */
export async function storeCommands(
  queryable: Queryable,
  commands: readonly PlannedCommand[],
): Promise<void> {
  if (commands.length === 0) return;
  await queryable.query({
    name: 'store-group-commands',
    text: `
      insert into group_commands (order_id, command, attempt, send_by, stored_in, publish_at, hand_over_at)
      select order_id, command, attempt, send_by, ${THIS_DATABASE},
             case when not needs_acceptance then now() end, case when needs_acceptance then now() end
      from unnest($1::bigint[], $2::text[], $3::integer[], $4::timestamptz[]) as c (order_id, command, attempt, send_by),
           lateral (select c.command = 'NEW_ORDER' and ${needsAcceptance('o')} from orders o where id = c.order_id) n (needs_acceptance)`,
    values: [...keyValues(commands), commands.map(({ sendBy }) => sendBy)],
  });
}

/** Stores a status request about an order, whether or not it has ended. One that hasn't left yet stands for later ones. */
export async function requestStatus(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
): Promise<void> {
  const order = await firstRow<{ id: string }>(queryable, {
    text: `
      select id::text as "id" from orders o
      where account_id = $1::text and client_order_id = $2::text and not exists (
        select from group_commands c
        where c.order_id = o.id and c.command = 'STATUS_REQUEST' and c.attempt >= ${FREE_STATUS_REQUESTS[0]}
          and c.publish_at is not null and c.claims = 0 and c.send_by > now() offset 0)`,
    values: [accountId, clientOrderId],
  });
  if (order !== undefined) await storeCommands(queryable, [statusRequestOf(order.id, Date.now())]);
}

/** Lists the ids of those orders that have a command here. */
export async function listOrdersWithCommands(
  queryable: Queryable,
  orderIds: readonly string[],
): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    name: 'list-orders-with-commands',
    text: 'select order_id::text as "id" from group_commands where order_id = any ($1::bigint[])',
    values: [orderIds],
  });
  return rows.map(({ id }) => id);
}

/** A command with its order, which has the terms to send. */
export interface ClaimedCommand extends PlannedCommand {
  readonly order: Routed<Linked<OrderRequest>>;
}

interface ClaimedRow extends CommandKey {
  readonly sendBy: Date;
  readonly terms: Partial<OrderTerms> | null;
  readonly group: GroupLink | null;
  readonly close: CloseLink | null;
}

/**
 * Claims the next commands to publish, and closes those that are late, answered or cancelled. An order that may be on its way stays open
 * until its time is over, so that a cancel waits for it. If an earlier claim is in doubt, the order's workflow sends it as well.
 * @param timeoutMs Kafka's time limit
 */
export async function claimCommands(queryable: Queryable, timeoutMs: number): Promise<ClaimedCommand[]> {
  const rows = await allRows<ClaimedRow>(queryable, {
    name: 'claim-group-commands',
    text: `
      with due as materialized (
        select c.order_id, c.command, c.attempt, ${IS_SENDABLE} as is_sendable, ${groupLink('o')} as link, ${closeLink('o')} as close_link,
               (select jsonb_strip_nulls(jsonb_build_object(
                         'quantity', trim_scale(r.sent_quantity)::text, 'limitPrice', trim_scale(r.sent_limit_price)::text,
                         'stopPrice', trim_scale(r.sent_stop_price)::text))
                from order_replacements r
                where c.command = 'REPLACE'
                  and (r.account_id, r.client_order_id, r.attempt) = (o.account_id, o.client_order_id, c.attempt)) as terms
        from ${WITH_ORDER}
        where ${COMMAND_OUTBOX.isDue('c', '$1::integer')}
          and not (c.command = 'NEW_ORDER' and c.claims > 0 and ${IS_CANCELLED} and ${IS_IN_TIME})
        order by c.publish_at limit ${COMMANDS_PER_BATCH} for update of c skip locked
      ), closed as (
        update group_commands c set publish_at = null, hand_over_at = case c.command when 'REPLACE' then c.send_by else now() end
        from due where ${keyOf('c')} = (due.order_id, due.command, due.attempt) and not due.is_sendable
      )
      update group_commands c
      set ${COMMAND_OUTBOX.renew('c', '$1::integer')}, tries = c.tries + 1, claims = c.claims + 1,
          hand_over_at = case when c.command = 'NEW_ORDER' and c.claims = 1 then now() else c.hand_over_at end
      from due where ${keyOf('c')} = (due.order_id, due.command, due.attempt) and due.is_sendable
      returning c.order_id::text as "orderId", c.command as "command", c.attempt as "attempt", c.send_by as "sendBy",
                due.terms as "terms", due.link as "group", due.close_link as "close"`,
    values: [timeoutMs],
  });
  if (rows.length === 0) return [];
  const ids = rows.map(({ orderId }) => orderId);
  const orders = new Map((await listOrdersById(queryable, ids)).map((order) => [order.id, order]));
  return rows.map(({ sendBy, terms, group, close, ...key }) => {
    const order = orders.get(key.orderId);
    assert(order !== undefined, 'orders are never deleted');
    const request = {
      ...orderRequestOf(order),
      ...terms,
      ...(group === null ? {} : { group }),
      ...(close === null ? {} : { close }),
    };
    return { ...key, sendBy: sendBy.toISOString(), order: request };
  });
}

/** Records that Kafka has these commands. The workflow only hears of a replacement if the answer is overdue. */
export async function markPublished(
  queryable: Queryable,
  commands: readonly CommandKey[],
  answerTimeoutMs: number,
): Promise<void> {
  await queryable.query({
    name: 'mark-group-commands',
    text: `
      update group_commands c
      set publish_at = null, published_at = now(),
          hand_over_at = now() + case c.command when 'REPLACE' then $4::integer * interval '1 ms' else ${START_AFTER} end
      where c.order_id = any ($1::bigint[]) and ${keyOf('c')} in ${KEYS} and c.published_at is null`,
    values: [...keyValues(commands), answerTimeoutMs],
  });
}

interface FailedCommand extends CommandKey {
  /** True if Kafka certainly doesn't have it. Only then is its claim withdrawn. */
  readonly isCertain: boolean;
  /** True if the other partitions of its topic fail, too. */
  readonly isTopicDown: boolean;
}

/** Records failed publications. */
export async function markFailed(queryable: Queryable, commands: readonly FailedCommand[]): Promise<void> {
  await queryable.query({
    text: `
      update group_commands c
      set claims = c.claims - f.is_certain::integer, is_topic_down = f.is_topic_down,
          publish_at = case when c.publish_at is not null then now() + ${growingPause('c.tries - 1', 200, MAX_FAILURE_PAUSE_MS)} end
      from unnest($1::bigint[], $2::text[], $3::integer[], $4::boolean[], $5::boolean[])
           as f (order_id, command, attempt, is_certain, is_topic_down)
      where c.order_id = any ($1::bigint[]) and ${keyOf('c')} = (f.order_id, f.command, f.attempt)`,
    values: [
      ...keyValues(commands),
      commands.map(({ isCertain }) => isCertain),
      commands.map(({ isTopicDown }) => isTopicDown),
    ],
  });
}
