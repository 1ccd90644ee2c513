import type { Sender } from '../../contracts/order-messages';
import type { OrderKey, OrderRequest } from '../../domain/order';
import { MAX_CANCEL_ATTEMPTS } from '../../domain/order-progress';
import { canonicalTimestamp } from '../../domain/timestamp';
import type { Routed } from '../../domain/venue';
import { booksState } from '../books';
import { isolateInTurn } from '../isolation';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { defineQueue, isWaiting } from '../queue';
import { isUnpaused } from '../task-failures';
import { isAcknowledged, isOpen } from '../order-status';
import { mayBeLive } from './open-orders';
import { routeOf } from './orders';

/**
 * The way of a cancel: it is recorded, published, and then answered or handed to the order's workflow. Each step is one statement
 * for many orders, so a process that freezes holds no lock, and another one takes its cancels over.
 */

/** Maximum number of orders in one statement. */
export const CANCELS_PER_BATCH = 250;

const TELL_AFTER_MS = 10_000;
const MAX_TELL_PAUSE_MS = 120_000;
const TELL_AFTER = `interval '${TELL_AFTER_MS} ms'`;

/** The workflow is told about an attempt that isn't published within the lease, and again until it has taken it over. */
export const CANCEL_HAND_OVERS = defineQueue({
  table: 'pending_cancels',
  time: 'tell_at',
  lease: { firstMs: TELL_AFTER_MS },
  marginMs: MAX_TELL_PAUSE_MS,
  duringRecovery: 'goes on',
});

/** The outbox of cancels. The lease is this much longer than Kafka's time limit, which may be higher in another process. */
export const CANCEL_OUTBOX = defineQueue({
  table: 'pending_cancels',
  time: 'publish_at',
  lease: { firstMs: 1_000 },
  marginMs: 5_000,
  duringRecovery: 'goes on',
});

/** True if the row `c` of `pending_cancels` still counts for the row `o` of `orders`. An ended order has no workflow to pursue it. */
const IS_PENDING = `
  (${isOpen('o')} or (${mayBeLive('o')}) is true and c.answer_by is null) and o.cancel_requested_at is not null and o.cancel_attempt = c.attempt`;

/** True if a group may be publishing a command for the same order, which the cancel must not overtake. */
export const mustFollowCommand = (cancel: string): string => `exists (
  select from group_commands earlier
  where earlier.order_id = ${cancel}.order_id and earlier.command <> 'STATUS_REQUEST'
    and earlier.publish_at is not null and earlier.send_by > now() offset 0)`;

/** A restored database may have forgotten attempts, which adapters would ignore. There was at most one in each second. */
const NEXT_ATTEMPT = `greatest(o.cancel_attempt + 1, (
  select extract(epoch from now() - o.accepted_at)::integer from event_publication where ${booksState('event_publication')} <> 'complete'))`;

const TAKES_NEW_ATTEMPT = `
  set attempt = excluded.attempt, publish_at = excluded.publish_at, published_at = null, answer_by = null, tell_at = excluded.tell_at
  where pending_cancels.attempt <> excluded.attempt`;

export interface RecordedCancel {
  readonly orderId: string;
  readonly attempt: number;
}

interface CancelOptions {
  /** Absent if Tekil cancels the orders by itself. */
  readonly sentBy?: Sender | undefined;
  /** The attempt that the venue has refused, if this is its repetition. */
  readonly repeats?: number;
  /** True if the caller comes back for the orders that another transaction has locked. */
  readonly skipsLocked?: boolean;
}

/**
 * Records a cancel of each order that is open or may be live, and returns them. The request joins an attempt that the venue hasn't
 * answered yet, unless nobody pursues that. Otherwise it has the effect of `beginCancel`.
 */
export function recordCancels(
  queryable: Queryable,
  orderIds: readonly string[],
  { sentBy, repeats, skipsLocked = false }: CancelOptions = {},
): Promise<RecordedCancel[]> {
  return allRows<RecordedCancel>(queryable, {
    text: `
      with locked as (
        select id, status, cancel_attempt, unanswered_cancels, requested_quantity,
               case when ${isOpen('orders')} or (select coalesce(answer_by > now(), true) from pending_cancels where order_id = orders.id)
                 then cancel_requested_at end as cancel_requested_at
        from orders
        where id = any ($1::bigint[]) and (${isOpen('orders')} or ${mayBeLive('orders')}) is true
        order by account_id, client_order_id for update ${skipsLocked ? 'skip locked' : ''}
      ), begun as (
        update orders o
        set cancel_attempt = ${NEXT_ATTEMPT}, cancel_requested_at = clock_timestamp(), unanswered_cancels = 0,
            reported_through = o.reported_through + (o.reported_through = o.last_event_sequence)::integer,
            last_event_sequence = o.last_event_sequence + 1, updated_at = clock_timestamp()
        where o.id = any (array(select id from locked where cancel_requested_at is null))
        returning o.id, o.status, o.cancel_attempt, o.account_id, o.client_order_id, o.last_event_sequence
      ), events as (
        insert into order_events (account_id, client_order_id, sequence, type, detail)
        select account_id, client_order_id, last_event_sequence, 'CANCEL_REQUESTED',
               jsonb_strip_nulls(jsonb_build_object('attempt', cancel_attempt, 'repeats', $3::integer)) || $2::jsonb
        from begun
      ), joined as (
        -- Whether an exit gets a successor depends on who has cancelled it, so a request that joins its group's attempt is recorded.
        update orders o
        set reported_through = o.reported_through + (o.reported_through = o.last_event_sequence)::integer,
            last_event_sequence = o.last_event_sequence + 1
        where o.id = any (array(select id from locked where cancel_requested_at is not null and $2::jsonb ? 'keyId'))
          and o.group_role in ('stopLoss', 'takeProfit') and not (
            select e.detail ? 'keyId' from order_events e
            where (e.account_id, e.client_order_id) = (o.account_id, o.client_order_id) and e.type = 'CANCEL_REQUESTED'
            order by e.sequence desc limit 1)
        returning o.cancel_attempt, o.account_id, o.client_order_id, o.last_event_sequence
      ), joined_events as (
        insert into order_events (account_id, client_order_id, sequence, type, detail)
        select account_id, client_order_id, last_event_sequence, 'CANCEL_REQUESTED',
               jsonb_build_object('attempt', cancel_attempt) || $2::jsonb
        from joined
      ), pending as (
        select id, status, cancel_attempt from begun
        union all
        select id, status, cancel_attempt from locked where cancel_requested_at is not null
      ), queued as (
        insert into pending_cancels (order_id, attempt, tell_at)
        -- From tell_at on, a process of 0.7.0 deletes the row of an ended order.
        select id, cancel_attempt,
               clock_timestamp() + case when ${isAcknowledged('pending')} then ${TELL_AFTER}
                                        when ${isOpen('pending')} then '0' else '${MAX_TELL_PAUSE_MS} ms' end
        from pending
        on conflict (order_id) do update ${TAKES_NEW_ATTEMPT}
      ), early as (
        insert into early_cancels (order_id, attempt, sent_by)
        select l.id, coalesce(b.cancel_attempt, l.cancel_attempt - l.unanswered_cancels), $2::jsonb
        from locked l left join begun b using (id) where not ${isAcknowledged('l')} or l.requested_quantity is not null
        on conflict (order_id) do update
        set attempt = excluded.attempt, sent_by = excluded.sent_by, requested_at = excluded.requested_at
        where early_cancels.attempt <> excluded.attempt or early_cancels.sent_by = '{}'
      )
      select id::text as "orderId", cancel_attempt as "attempt" from pending`,
    values: [orderIds, sentBy ?? {}, repeats],
  });
}

/** Stores a cancel that the order's workflow has recorded. If that doesn't publish it at once, it is pursued like any other. */
export async function queueCancel(queryable: Queryable, { orderId, attempt }: RecordedCancel): Promise<void> {
  await queryable.query({
    text: `
      insert into pending_cancels (order_id, attempt, publish_at, tell_at)
      values ($1::bigint, $2::integer, now() + interval '1 s', now() + ${TELL_AFTER})
      on conflict (order_id) do update ${TAKES_NEW_ATTEMPT}`,
    values: [orderId, attempt],
  });
}

/**
 * Repeats the cancels that the venue has refused while it was still entering or replacing their order, once it has answered that. It
 * doesn't matter which of the two answers was booked first.
 */
export async function repeatEarlyCancels(queryable: Queryable): Promise<void> {
  const refused = await allRows<RecordedCancel & OrderKey & { readonly sentBy: Sender | null }>(queryable, {
    name: 'list-early-cancels',
    text: `
      with early as (
        select e.*, o.account_id, o.client_order_id, o.cancel_attempt, o.cancel_requested_at is null as is_answered,
               ${isOpen('o')} and o.cancel_attempt - o.unanswered_cancels = e.attempt
                 and o.unanswered_cancels < ${MAX_CANCEL_ATTEMPTS} as counts,
               ${isAcknowledged('o')} and (o.requested_quantity is null or not exists (
                 select from order_replacements r
                 where (r.account_id, r.client_order_id) = (o.account_id, o.client_order_id)
                   and r.status in ('PENDING', 'UNANSWERED') and r.created_at <= e.requested_at offset 0)) as is_ready
        from early_cancels e, lateral (select * from orders where id = e.order_id offset 0) o
      ), forgotten as (
        delete from early_cancels where order_id = any (array(
          select order_id from early_cancels where (order_id, attempt) in (select order_id, attempt from early where not counts)
          for update skip locked))
      )
      select order_id::text as "orderId", cancel_attempt as "attempt", nullif(sent_by, '{}') as "sentBy",
             account_id as "accountId", client_order_id as "clientOrderId"
      from early where counts and is_answered and is_ready and ${isUnpaused('cancel_follow_ups', 'account_id', 'client_order_id')}
      order by requested_at limit ${CANCELS_PER_BATCH}`,
  });
  await isolateInTurn(queryable, 'cancel_follow_ups', refused, ({ orderId, attempt, sentBy }) =>
    recordCancels(queryable, [orderId], { sentBy: sentBy ?? undefined, repeats: attempt, skipsLocked: true }),
  );
}

/** Returns true if Kafka isn't known to have this cancel. */
export async function awaitsPublication(queryable: Queryable, cancel: RecordedCancel): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: 'select from pending_cancels where order_id = $1::bigint and attempt = $2::integer and publish_at is not null',
    values: [cancel.orderId, cancel.attempt],
  });
  return row !== undefined;
}

/** Returns true if the order's recorded cancel has to wait for a command that its group is publishing. */
export async function followsCommand(queryable: Queryable, key: OrderKey): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from (select id as order_id from orders where account_id = $1::text and client_order_id = $2::text) c
      where ${mustFollowCommand('c')}`,
    values: [key.accountId, key.clientOrderId],
  });
  return row !== undefined;
}

/** Returns true if the order has ended or is being cancelled, so that no replacement may follow. */
export async function isBeyondReplacing(queryable: Queryable, key: OrderKey): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from orders
      where account_id = $1::text and client_order_id = $2::text and (cancel_requested_at is not null or not ${isOpen('orders')})`,
    values: [key.accountId, key.clientOrderId],
  });
  return row !== undefined;
}

/** A cancel with its order, which has its present terms. */
export interface UnpublishedCancel extends RecordedCancel {
  readonly order: Routed<OrderRequest>;
}

interface PublicationRules {
  /** The longest time from the acceptance of an order to its `sendBy`. */
  readonly sendableMs: number;
  /** Kafka's time limit. */
  readonly timeoutMs: number;
}

/** True while a replacement of the row `o` may be on its way to Kafka. None sets out after a cancel, so that is only a moment. */
const MAY_OVERTAKE_REPLACEMENT = `
  o.requested_quantity is not null and ${isWaiting(`o.cancel_requested_at + interval '1 s'`, 1_000)} and (
    select r.status from order_replacements r
    where (r.account_id, r.client_order_id) = (o.account_id, o.client_order_id) and r.attempt is not null
    order by r.attempt desc limit 1) is not distinct from 'PENDING'`;

/** Takes the next cancels to publish. Each waits until it can't overtake its order or a replacement any more. */
export async function takeUnpublishedCancels(
  queryable: Queryable,
  { sendableMs, timeoutMs }: PublicationRules,
): Promise<UnpublishedCancel[]> {
  const rows = await allRows<UnpublishedCancel>(queryable, {
    name: 'take-unpublished-cancels',
    text: `
      with next as (
        select c.order_id, jsonb_strip_nulls(jsonb_build_object(
                 'accountId', o.account_id, 'clientOrderId', o.client_order_id, 'symbol', o.symbol, 'side', o.side,
                 'quantity', trim_scale(o.quantity)::text, 'type', o.order_type, 'timeInForce', o.time_in_force,
                 'limitPrice', trim_scale(o.limit_price)::text, 'stopPrice', trim_scale(o.stop_price)::text,
                 'expireAt', ${rfc3339('o.expire_at')}, 'route', ${routeOf('o')})) as "order"
        from pending_cancels c, lateral (select * from orders where id = c.order_id offset 0) o
        where ${CANCEL_OUTBOX.isDue('c', '$2::integer')} and ${IS_PENDING} and not ${mustFollowCommand('c')}
          and not (${MAY_OVERTAKE_REPLACEMENT})
          and (${isAcknowledged('o')} or o.venue_reports #> '{answers,LIVE}' is not null
               or o.accepted_at < now() - $1::integer * interval '1 ms')
        order by c.publish_at limit ${CANCELS_PER_BATCH} for update of c skip locked
      )
      update pending_cancels c set ${CANCEL_OUTBOX.renew('c', '$2::integer')}
      from next where c.order_id = next.order_id
      returning c.order_id::text as "orderId", c.attempt as "attempt", next."order"`,
    values: [sendableMs, timeoutMs],
  });
  return rows.map(({ order, ...cancel }) => {
    const expireAt = order.expireAt === undefined ? undefined : canonicalTimestamp(order.expireAt);
    return { ...cancel, order: expireAt === undefined ? order : { ...order, expireAt } };
  });
}

/** True for the cancels whose order ids and attempts are the parameters 1 and 2, as SQL. It locks their rows, and skips locked ones. */
const IS_AMONG_GIVEN = `
  order_id = any (array(
    select order_id from pending_cancels
    where order_id = any ($1::bigint[]) and (order_id, attempt) in (select * from unnest($1::bigint[], $2::integer[]))
    for update skip locked))`;

function keyValues(cancels: readonly RecordedCancel[]): unknown[] {
  return [cancels.map(({ orderId }) => orderId), cancels.map(({ attempt }) => attempt)];
}

/** Ends the lease of cancels as soon as Kafka's time limit is over. */
export async function hastenCancels(queryable: Queryable, cancels: readonly RecordedCancel[]): Promise<void> {
  await queryable.query({
    text: `update pending_cancels set publish_at = publish_at - interval '${CANCEL_OUTBOX.lease.firstMs} ms' where ${IS_AMONG_GIVEN}`,
    values: keyValues(cancels),
  });
}

/** Records that Kafka has these cancels. One whose row is locked stays unpublished, and is published a second time. */
export async function markCancelsPublished(
  queryable: Queryable,
  cancels: readonly RecordedCancel[],
  answerTimeoutMs: number,
): Promise<void> {
  await queryable.query({
    text: `
      update pending_cancels set publish_at = null, published_at = now(), answer_by = due.at, tell_at = due.at
      from (select now() + $3::integer * interval '1 ms') due (at)
      where ${IS_AMONG_GIVEN}`,
    values: [...keyValues(cancels), answerTimeoutMs],
  });
}

/** Records that the order's workflow has published an attempt. It has a timer of its own for the answer. */
export async function markPublishedByWorkflow(
  queryable: Queryable,
  { accountId, clientOrderId, attempt }: OrderKey & Pick<RecordedCancel, 'attempt'>,
): Promise<void> {
  await queryable.query({
    text: `
      update pending_cancels c set publish_at = null, answer_by = now() + ${TELL_AFTER} from orders o
      where o.account_id = $1::text and o.client_order_id = $2::text
        and c.order_id = o.id and c.attempt = $3::integer and c.answer_by is null`,
    values: [accountId, clientOrderId, attempt],
  });
}

/** Returns when the answer to an order's pending cancel is overdue, or undefined if no publication of it is recorded. */
export async function findAnswerDeadline(queryable: Queryable, key: OrderKey): Promise<string | undefined> {
  const row = await firstRow<{ answerBy: string | null }>(queryable, {
    text: `
      select ${rfc3339('c.answer_by')} as "answerBy" from orders o join pending_cancels c on c.order_id = o.id
      where o.account_id = $1::text and o.client_order_id = $2::text and ${IS_PENDING}`,
    values: [key.accountId, key.clientOrderId],
  });
  return row?.answerBy ?? undefined;
}

/** True if the row `c` was answered so recently that answers to other cancels of its time may still be on their way to the books. */
const IS_JUST_ANSWERED = `
  o.cancel_attempt = c.attempt and not (${IS_PENDING}) and o.updated_at > now() - interval '3 s'`;

/** The first parameter is the venue's time for an answer. */
const IS_TO_TELL = CANCEL_HAND_OVERS.isDue('c', '$1::integer');

/** Deletes the rows that count no more. Returns true if the workflow of a remaining one is to be told. */
export async function forgetSettledCancels(queryable: Queryable, answerTimeoutMs: number): Promise<boolean> {
  const row = await firstRow(queryable, {
    name: 'forget-settled-cancels',
    text: `
      with due as (
        select c.order_id, c.attempt, ${IS_PENDING} as is_pending, ${IS_JUST_ANSWERED} as is_just_answered
        from pending_cancels c left join lateral (select * from orders where id = c.order_id offset 0) o on true
        where ${IS_TO_TELL}
      ), forgotten as (
        -- The lock returns the latest version of a row, which may have a new attempt.
        delete from pending_cancels where order_id = any (array(
          select c.order_id from due, lateral (
            select order_id from pending_cancels c
            where order_id = due.order_id and attempt = due.attempt and ${IS_TO_TELL} for update skip locked) c
          where (is_pending or is_just_answered) is not true))
      )
      select from due where is_pending limit 1`,
    values: [answerTimeoutMs],
  });
  return row !== undefined;
}

/**
 * Takes the next cancels that the workflows of their orders have to pursue: those of unacknowledged orders, and those that are
 * unpublished or unanswered for too long. While overdue answers are still being booked, Tekil is behind and not the venue. Asking
 * again would only add to its work, so cancels of that time wait.
 */
export function takeCancelsForWorkflows(
  queryable: Queryable,
  limit: number,
  answerTimeoutMs: number,
): Promise<(OrderKey & Pick<RecordedCancel, 'attempt'>)[]> {
  // The lease is half of the cancel's age, because the last message may only be waiting in Temporal's queue.
  const halfAgeMs = `least(500 * extract(epoch from now() - next.cancel_requested_at), ${MAX_TELL_PAUSE_MS})`;
  return allRows(queryable, {
    text: `
      with backlog as (
        select min(c.answer_by) - interval '5 s' as since
        from pending_cancels c, lateral (select * from orders where id = c.order_id offset 0) o
        where c.tell_at <= now() and o.updated_at > c.answer_by and ${IS_JUST_ANSWERED}
      ), next as (
        select c.order_id, o.account_id, o.client_order_id, o.cancel_requested_at
        from pending_cancels c, lateral (select * from orders where id = c.order_id offset 0) o
        where ${IS_TO_TELL} and ${IS_PENDING} and not ${mustFollowCommand('c')}
          and (c.answer_by >= (select since from backlog)) is not true
        order by c.tell_at limit $2::integer for update of c skip locked
      )
      update pending_cancels c set ${CANCEL_HAND_OVERS.renew('c', `greatest(${halfAgeMs} - ${TELL_AFTER_MS}, 0)`)}
      from next where c.order_id = next.order_id
      returning next.account_id as "accountId", next.client_order_id as "clientOrderId", c.attempt as "attempt"`,
    values: [answerTimeoutMs, limit],
  });
}
