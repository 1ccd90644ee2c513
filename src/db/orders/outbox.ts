import type { CloseLink } from '../../domain/closes/close';
import type { OrderKey, OrderRequest, OrderTerms } from '../../domain/order';
import type { GroupLink, Linked } from '../../domain/order-groups/group';
import type { Routed } from '../../domain/venue';
import type { CommandName } from '../../domain/venue-command';
import { ARE_BOOKS_COMPLETE, THIS_DATABASE } from '../books';
import { isAcknowledged, isOpen } from '../order-status';
import { allRows, firstRow, growingPause, type Queryable } from '../pool';
import { defineQueue, isWaiting } from '../queue';
import { closeLink } from './close-link';
import { mayBeLive } from './open-orders';
import { ORDER_COLUMNS, orderRow, type RawOrder } from './orders';
import { groupLink, orderRequestOf } from './resumable-orders';

/**
 * The outbox, `venue_commands`. A transaction stores a command, a publisher claims and publishes it, and the workflow of its order takes
 * it over (../hand-overs.ts). The claim is committed first, so a command without one has certainly not left this way. Each step is one
 * statement for many orders, so a process that freezes holds no lock.
 */

/** Each lane has its own tasks, so that no cancel waits behind other work. The column `lane` follows from the command. */
export type Lane = 'cancels' | 'plans' | 'ends';

export interface CommandKey<Name = CommandName> {
  readonly orderId: string;
  readonly command: Name;
  readonly attempt: number;
}

/** Maximum number of commands in one claim. */
export const COMMANDS_PER_BATCH = 250;
/** A venue gets no further orders and replacements while this many wait for its topic. */
export const MAX_UNPUBLISHED = 64;
const MAX_FAILURE_PAUSE_MS = 5_000;
/** The workflow of an order is started this long after its publication. By then, most are acknowledged and need no timer. */
const START_AFTER = `interval '2 s'`;
/** The longest time for which a workflow's activity publishes. */
const WORKFLOW_LEASE = `interval '3 s'`;

export const keyOf = (command: string): string =>
  `(${command}.order_id, ${command}.command, ${command}.attempt)`;
/** True if the key of the command `c` is among the parameters 1 to 3. A join would be planned for a single row, and compare all pairs. */
export const IS_GIVEN = `
  c.order_id = any ($1::bigint[]) and (${keyOf('c')} in (select * from unnest($1::bigint[], $2::text[], $3::integer[]))) is true`;

export function keyValues(keys: readonly CommandKey<string>[]): unknown[] {
  return [keys.map((key) => key.orderId), keys.map((key) => key.command), keys.map((key) => key.attempt)];
}

/** Each command `c` with its order `o`, as SQL. */
export const WITH_ORDER = 'venue_commands c, lateral (select * from orders where id = c.order_id offset 0) o';

/**
 * True if the venue still has to answer a command. A status request is repeated by whoever needs the answer, and an ended order that
 * may be live has no workflow to pursue its cancel. So both count only until they are published.
 */
export const isUnanswered = (c: string, o: string): string => `(case ${c}.command
  when 'NEW_ORDER' then ${o}.status = 'PENDING_NEW'
  when 'STATUS_REQUEST' then ${c}.published_at is null
  when 'CANCEL' then ${o}.cancel_requested_at is not null and ${o}.cancel_attempt = ${c}.attempt
    and (${isOpen(o)} or ${mayBeLive(o)} and ${c}.answer_by is null)
  when 'REPLACE' then ${isOpen(o)} and (
    select asked.status from order_replacements asked
    where (asked.account_id, asked.client_order_id, asked.attempt) = (${o}.account_id, ${o}.client_order_id, ${c}.attempt)) = 'PENDING'
  end is true)`;

/**
 * The condition that orders an order's commands: its cancel waits while the order or a replacement can still be published. Such a
 * command is in the outbox, or it is a client's order, which its workflow may send until the venue has it or its time is over.
 * @param sendableMs that time, from the order's acceptance. It is 0 where the workflow gets the cancel, because its ledger knows more
 */
export const mustCancelWait = (o: string, sendableMs = '0'): string => `(
  exists (select from venue_commands e
          where e.order_id = ${o}.id and e.command in ('NEW_ORDER', 'REPLACE') and e.publish_at is not null and e.send_by > now() offset 0)
  or not ${isAcknowledged(o)} and ${o}.venue_reports #> '{answers,LIVE}' is null
    and ${isWaiting(`${o}.accepted_at + ${sendableMs} * interval '1 ms'`, sendableMs)}
    and not exists (select from venue_commands e where e.order_id = ${o}.id and e.command = 'NEW_ORDER' and e.published_at is not null offset 0))`;

const IS_IN_TIME = `((c.send_by is null or c.send_by > now()) and ${isUnanswered('c', 'o')})`;
/** After a cancel, no order or replacement sets out. A replacement in doubt is published again, so that the cancel can follow at once. */
const IS_WITHDRAWN = `(o.cancel_requested_at is not null and (c.command = 'NEW_ORDER' or c.command = 'REPLACE' and c.claims = 0))`;
const IS_WANTED = `${IS_IN_TIME} and not ${IS_WITHDRAWN}`;
const isHarmless = (c: string): string => `${c}.command in ('CANCEL', 'STATUS_REQUEST')`;

/**
 * The lease is this much longer than Kafka's time limit, which may be higher in another process. During a recovery, cancels and status
 * requests are sent, and a command whose order is cancelled is closed.
 */
export const OUTBOX = defineQueue({
  table: 'venue_commands',
  time: 'publish_at',
  lease: { firstMs: 1_000 },
  marginMs: MAX_FAILURE_PAUSE_MS,
  duringRecovery: 'waits',
  exceptFor: (row) =>
    `${isHarmless(row)} or (select cancel_requested_at is not null from orders where id = ${row}.order_id)`,
});

/** True if a lane has a row in the queue with this time, as SQL. */
export const hasWorkIn = (lane: Lane, { time }: { readonly time: string }): string =>
  `exists (select from venue_commands where lane = '${lane}' and ${time} is not null)`;

/**
 * The names of the venues whose commands can't be published at present, as SQL. Only commands that will be published again count,
 * because no other can show that the topic is back.
 */
export const BLOCKED_VENUES = `
  select coalesce(o.venue, 'main') from ${WITH_ORDER}
  where c.lane = 'plans' and c.publish_at is not null and c.is_topic_down and c.command <> 'STATUS_REQUEST' and ${IS_WANTED}
  group by 1 having count(*) >= ${MAX_UNPUBLISHED}`;

/** A command with its order, which has the terms to send. */
export interface ClaimedCommand extends CommandKey {
  /** RFC 3339. A cancel has none, because it is useful at any time. */
  readonly sendBy: string | undefined;
  readonly order: Routed<Linked<OrderRequest>>;
}

interface ClaimedRow extends RawOrder, Omit<CommandKey, 'orderId'> {
  readonly sendBy: Date | null;
  readonly terms: Partial<OrderTerms> | null;
  readonly group: GroupLink | null;
  readonly close: CloseLink | null;
}

export interface PublicationRules {
  /** The longest time from the acceptance of an order to its `sendBy`. */
  readonly sendableMs: number;
  /** Kafka's time limit. */
  readonly timeoutMs: number;
}

/**
 * Claims the next commands of a lane, and closes those that are late, answered or withdrawn. A withdrawn order in doubt stays open until
 * its time is over, because a frozen process may still publish it. An order that needs a second claim also gets its workflow as a sender.
 */
export async function claimCommands(
  queryable: Queryable,
  lane: Lane,
  { sendableMs, timeoutMs }: PublicationRules,
): Promise<ClaimedCommand[]> {
  const rows = await allRows<ClaimedRow>(queryable, {
    name: 'claim-commands',
    text: `
      with due as materialized (
        select c.order_id, c.command, c.attempt, ${IS_WANTED} and (${isHarmless('c')} or ${ARE_BOOKS_COMPLETE}) as is_sendable
        from ${WITH_ORDER}
        where c.lane = $1::text and ${OUTBOX.isDue('c', '$2::integer')}
          and not (case c.command when 'CANCEL' then ${mustCancelWait('o', '$3::integer')} else c.claims > 0 and ${IS_WITHDRAWN} end and ${IS_IN_TIME})
        order by c.publish_at limit ${COMMANDS_PER_BATCH} for update of c skip locked
      ), closed as (
        update venue_commands c set publish_at = null, hand_over_at = case c.command when 'REPLACE' then c.send_by else now() end
        from due where ${keyOf('c')} = ${keyOf('due')} and not due.is_sendable
      ), claimed as (
        update venue_commands c
        set ${OUTBOX.renew('c', '$2::integer')}, tries = c.tries + 1, claims = c.claims + 1,
            hand_over_at = case when c.command = 'NEW_ORDER' and c.claims = 1 then now() else c.hand_over_at end
        from due where ${keyOf('c')} = ${keyOf('due')} and due.is_sendable
        returning c.order_id, c.command, c.attempt, c.send_by
      )
      select c.command as "command", c.attempt as "attempt", c.send_by as "sendBy", ${ORDER_COLUMNS},
             case c.command when 'NEW_ORDER' then ${groupLink('o')} end as "group",
             case c.command when 'NEW_ORDER' then ${closeLink('o')} end as "close",
             (select jsonb_strip_nulls(jsonb_build_object(
                       'quantity', trim_scale(r.sent_quantity)::text, 'limitPrice', trim_scale(r.sent_limit_price)::text,
                       'stopPrice', trim_scale(r.sent_stop_price)::text))
              from order_replacements r
              where c.command = 'REPLACE'
                and (r.account_id, r.client_order_id, r.attempt) = (o.account_id, o.client_order_id, c.attempt)) as "terms"
      from claimed c, lateral (select * from orders where id = c.order_id offset 0) o`,
    values: [lane, timeoutMs, sendableMs],
  });
  return rows.map(({ command, attempt, sendBy, terms, group, close, ...raw }) => ({
    ...{ orderId: raw.id, command, attempt, sendBy: sendBy?.toISOString() },
    order: { ...orderRequestOf(orderRow(raw)), ...terms, ...(group && { group }), ...(close && { close }) },
  }));
}

/** Records that Kafka has these commands. The workflow only hears of a cancel or a replacement if the answer is overdue. */
export async function markPublished(
  queryable: Queryable,
  commands: readonly CommandKey[],
  answerTimeoutMs: number,
): Promise<void> {
  await queryable.query({
    name: 'mark-commands',
    text: `
      update venue_commands c
      set publish_at = null, published_at = now(), answer_by = due.at,
          hand_over_at = case when c.command in ('CANCEL', 'REPLACE') then due.at else now() + ${START_AFTER} end
      from (select now() + $4::integer * interval '1 ms') due (at)
      where ${IS_GIVEN} and c.published_at is null`,
    values: [...keyValues(commands), answerTimeoutMs],
  });
}

interface FailedCommand extends CommandKey {
  /** True if Kafka certainly doesn't have it. Only then is its claim withdrawn. */
  readonly isCertain: boolean;
  /** True if the other partitions of its topic fail, too. */
  readonly isTopicDown: boolean;
}

/**
 * Records failed publications. The pause of a cancel doesn't grow. If it hasn't left, its lease needs no margin, and another process may
 * reach its partition.
 */
export async function markFailed(queryable: Queryable, commands: readonly FailedCommand[]): Promise<void> {
  await queryable.query({
    text: `
      update venue_commands c
      set claims = c.claims - f.is_certain::integer, is_topic_down = f.is_topic_down, publish_at = case
            when c.command = 'CANCEL' then c.publish_at - (f.is_certain and not f.is_topic_down)::integer * interval '${OUTBOX.lease.firstMs} ms'
            when c.publish_at is not null then now() + ${growingPause('c.tries - 1', 200, MAX_FAILURE_PAUSE_MS)} end
      from unnest($1::bigint[], $2::text[], $3::integer[], $4::boolean[], $5::boolean[])
           as f (order_id, command, attempt, is_certain, is_topic_down)
      where c.order_id = any ($1::bigint[]) and ${keyOf('c')} = ${keyOf('f')}`,
    values: [
      ...keyValues(commands),
      commands.map(({ isCertain }) => isCertain),
      commands.map(({ isTopicDown }) => isTopicDown),
    ],
  });
}

const THE_ORDER = 'orders o where o.account_id = $1::text and o.client_order_id = $2::text';

/** Returns true if the order's workflow may not publish a cancel yet. */
export async function isCancelWaiting(queryable: Queryable, key: OrderKey): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `select from ${THE_ORDER} and ${mustCancelWait('o')}`,
    values: [key.accountId, key.clientOrderId],
  });
  return row !== undefined;
}

type WorkflowCommand = OrderKey & Omit<CommandKey, 'orderId'> & { readonly sendBy: string };

/**
 * Puts a replacement into the outbox for as long as a workflow publishes it, so that a cancel waits for it. If the workflow doesn't
 * settle it, a publisher does. Returns false if the order has ended or is being cancelled.
 */
export async function claimForWorkflow(queryable: Queryable, replacement: WorkflowCommand): Promise<boolean> {
  const row = await firstRow(queryable, {
    // With the order's lock, either this statement sees a cancel, or the cancel's publisher sees this row.
    text: `
      with locked as materialized (
        select id, ${isOpen('o')} and cancel_requested_at is null as is_wanted from ${THE_ORDER} for share
      ), claimed as (
        insert into venue_commands as c (order_id, command, attempt, send_by, stored_in, publish_at, tries, claims)
        select id, 'REPLACE', $3::integer, $4::timestamptz, ${THIS_DATABASE}, clock_timestamp() + ${WORKFLOW_LEASE}, 1, 1 from locked where is_wanted
        on conflict (order_id, command, attempt) do update
        set send_by = greatest(c.send_by, excluded.send_by), publish_at = excluded.publish_at, tries = c.tries + 1, claims = c.claims + 1
        where c.published_at is null
      )
      select from locked where not is_wanted`,
    values: [replacement.accountId, replacement.clientOrderId, replacement.attempt, replacement.sendBy],
  });
  return row === undefined;
}

/**
 * Records what became of a cancel or a replacement that a workflow has tried to publish. The workflow has a timer of its own for the
 * answer, so a replacement leaves the outbox unless it is in doubt.
 */
export async function settleForWorkflow(
  queryable: Queryable,
  { accountId, clientOrderId, command, attempt }: Omit<WorkflowCommand, 'sendBy'>,
  outcome: 'published' | 'unpublished' | 'in doubt',
): Promise<void> {
  await queryable.query({
    text: `
      merge into venue_commands c using (select id from ${THE_ORDER}) o on ${keyOf('c')} = (o.id, $3::text, $4::integer)
      when matched and c.command = 'REPLACE' and ($5::text = 'published' or $5::text = 'unpublished' and c.tries = 1) then delete
      when matched and c.command = 'REPLACE' and c.publish_at is not null then update set publish_at = now()
      when matched and $5::text = 'published' and c.answer_by is null then update set publish_at = null, answer_by = now() + interval '10 s'`,
    values: [accountId, clientOrderId, command, attempt, outcome],
  });
}
