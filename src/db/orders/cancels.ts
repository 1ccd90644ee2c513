import type { Sender } from '../../contracts/order-messages';
import type { OrderKey } from '../../domain/order';
import { MAX_CANCEL_ATTEMPTS } from '../../domain/order-progress';
import { booksState } from '../books';
import { isolateInTurn } from '../isolation';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { isUnpaused } from '../task-failures';
import { isAcknowledged, isOpen } from '../order-status';
import { mayBeLive } from './open-orders';
import { isUnanswered } from './outbox';

/** Records cancels, each attempt with its row in the outbox. */

/** Maximum number of orders in one statement. */
export const CANCELS_PER_BATCH = 250;

/** The workflow is told about an attempt that isn't published within this time. */
const TELL_AFTER = `interval '10 s'`;

/** The outbox's row `c` for the latest cancel of an order, as the end of a query. */
const latestCancel = (order: string): string =>
  `venue_commands c where (c.order_id, c.command, c.attempt) = (${order}.id, 'CANCEL', ${order}.cancel_attempt)`;

/** A restored database may have forgotten attempts, which adapters would ignore. There was at most one in each second. */
const NEXT_ATTEMPT = `greatest(o.cancel_attempt + 1, (
  select extract(epoch from now() - o.accepted_at)::integer from event_publication where only_row and ${booksState('event_publication')} <> 'complete'))`;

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
  const text = `
      with locked as (
        select id, status, cancel_attempt, unanswered_cancels, requested_quantity,
               case when ${isOpen('orders')} or (select coalesce(c.answer_by > now(), true) from ${latestCancel('orders')})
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
        -- Only its workflow knows if an unacknowledged order was sent, so that is told at once.
        insert into venue_commands (order_id, command, attempt, publish_at, hand_over_at)
        select id, 'CANCEL', cancel_attempt, clock_timestamp(),
               clock_timestamp() + case when ${isAcknowledged('pending')} then ${TELL_AFTER} else '0' end
        from pending
        on conflict (order_id, command, attempt) do nothing
      ), early as (
        insert into early_cancels (order_id, attempt, sent_by)
        select l.id, coalesce(b.cancel_attempt, l.cancel_attempt - l.unanswered_cancels), $2::jsonb
        from locked l left join begun b using (id) where not ${isAcknowledged('l')} or l.requested_quantity is not null
        on conflict (order_id) do update
        set attempt = excluded.attempt, sent_by = excluded.sent_by, requested_at = excluded.requested_at
        where early_cancels.attempt <> excluded.attempt or early_cancels.sent_by = '{}'
      )
      select id::text as "orderId", cancel_attempt as "attempt" from pending`;
  const values = [orderIds, sentBy ?? {}, repeats];
  // Planning takes most of the time of a single cancel. That plan would not suit a batch.
  const isSingle = orderIds.length === 1 && !skipsLocked;
  return allRows<RecordedCancel>(
    queryable,
    isSingle ? { name: 'record-cancel', text, values } : { text, values },
  );
}

/** Stores a cancel that the order's workflow has recorded. If that doesn't publish it at once, it is pursued like any other. */
export async function queueCancel(queryable: Queryable, { orderId, attempt }: RecordedCancel): Promise<void> {
  await queryable.query({
    text: `
      insert into venue_commands (order_id, command, attempt, publish_at, hand_over_at)
      values ($1::bigint, 'CANCEL', $2::integer, now() + interval '1 s', now() + ${TELL_AFTER})
      on conflict (order_id, command, attempt) do nothing`,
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
    text: `select from venue_commands where (order_id, command, attempt) = ($1::bigint, 'CANCEL', $2::integer) and publish_at is not null`,
    values: [cancel.orderId, cancel.attempt],
  });
  return row !== undefined;
}

/** Returns when the answer to an order's pending cancel is overdue, or undefined if no publication of it is recorded. */
export async function findAnswerDeadline(queryable: Queryable, key: OrderKey): Promise<string | undefined> {
  const row = await firstRow<{ answerBy: string | null }>(queryable, {
    text: `
      select ${rfc3339('c.answer_by')} as "answerBy" from orders o, ${latestCancel('o')}
        and o.account_id = $1::text and o.client_order_id = $2::text and ${isUnanswered('c', 'o')}`,
    values: [key.accountId, key.clientOrderId],
  });
  return row?.answerBy ?? undefined;
}
