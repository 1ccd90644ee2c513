import { assert } from '../../domain/assert';
import { decimal } from '../../domain/decimal';
import type { OrderKey } from '../../domain/order';
import {
  mergeReports,
  type ConfirmedTerms,
  type OrderFacts,
  type VenueReports,
} from '../../domain/order-state';
import { summariseTimeline, type TimelineEvent } from '../../domain/order-timeline';
import { firstRow, type Queryable } from '../pool';

/** The input of `summariseTimeline`. */
export interface OrderTimeline {
  /** The terms with which the order was accepted. */
  readonly accepted: Omit<ConfirmedTerms, 'attempt'>;
  readonly events: readonly TimelineEvent[];
}

/** The terms with which an order was accepted. The stored answer has them; it is deleted long after the order has ended. */
export const acceptedTerms = (order: string): string => `
  (select jsonb_build_object(
            'quantity', coalesce(stored.answer ->> 'quantity', trim_scale(${order}.quantity)::text),
            'limitPrice', coalesce(stored.answer ->> 'limitPrice', trim_scale(${order}.limit_price)::text))
          || jsonb_strip_nulls(jsonb_build_object(
            'stopPrice', coalesce(stored.answer ->> 'stopPrice', trim_scale(${order}.stop_price)::text)))
   from (select) as always
   left join idempotency_keys stored on stored.account_id = ${order}.account_id and stored.client_order_id = ${order}.client_order_id)`;

/** Columns of `OrderTimeline`. Of the fills, only the latest with each of the venue's ids counts. */
export const timelineColumns = (order: string): string => `
  ${acceptedTerms(order)} as "accepted",
  (select coalesce(jsonb_agg(jsonb_build_object('type', events.type, 'detail', events.detail) order by events.sequence), '[]')
   from (
     select sequence, type, detail from order_events
     where account_id = ${order}.account_id and client_order_id = ${order}.client_order_id and type <> 'FILL'
     union all
     (select distinct on (detail ->> 'venueOrderId') sequence, type, detail from order_events
      where account_id = ${order}.account_id and client_order_id = ${order}.client_order_id and type = 'FILL'
      order by detail ->> 'venueOrderId', (detail ->> 'executedAt')::timestamptz desc)
   ) events) as "events"`;

/**
 * Rebuilds the summary of an order that version 0.1.0 has stored or changed, and completes its replacements. It happens
 * once for each of these orders, with their next change.
 */
export async function rebuildReports(
  connection: Queryable,
  key: OrderKey,
): Promise<Pick<OrderFacts, 'reports' | 'requestedQuantity'>> {
  const timeline = await firstRow<OrderTimeline>(connection, {
    text: `select ${timelineColumns('o')} from orders o where o.account_id = $1::text and o.client_order_id = $2::text`,
    values: [key.accountId, key.clientOrderId],
  });
  assert(timeline !== undefined, 'orders are never deleted');
  const { reports, sentTerms } = summariseTimeline(timeline.events, timeline.accepted);
  if (sentTerms.length === 0) return { reports, requestedQuantity: null };
  await connection.query({
    text: `
      update order_replacements r
      set sent_quantity = sent.quantity, sent_limit_price = sent."limitPrice", sent_stop_price = sent."stopPrice"
      from jsonb_to_recordset($3::jsonb)
        as sent (attempt integer, quantity numeric, "limitPrice" numeric, "stopPrice" numeric)
      where r.account_id = $1::text and r.client_order_id = $2::text and r.attempt = sent.attempt
        and r.sent_quantity is null`,
    values: [key.accountId, key.clientOrderId, JSON.stringify(sentTerms)],
  });
  return {
    reports: mergeReports(await findConfirmed(connection, key), reports),
    requestedQuantity: await findRequestedQuantity(connection, key),
  };
}

/** Finds the latest confirmed terms. A restored timeline can't tell them, because it has requests and answers in any sequence. */
async function findConfirmed(connection: Queryable, key: OrderKey): Promise<VenueReports> {
  const row = await firstRow<{ replacement: ConfirmedTerms }>(connection, {
    text: `
      select jsonb_build_object(
               'attempt', attempt, 'quantity', trim_scale(sent_quantity)::text, 'limitPrice', trim_scale(sent_limit_price)::text)
             || jsonb_strip_nulls(jsonb_build_object('stopPrice', trim_scale(sent_stop_price)::text)) as "replacement"
      from order_replacements
      where account_id = $1::text and client_order_id = $2::text and status = 'REPLACED' and sent_quantity is not null
      order by attempt desc limit 1`,
    values: [key.accountId, key.clientOrderId],
  });
  return row ?? {};
}

/** Finds the largest quantity among the replacements that the venue may still carry out. */
export async function findRequestedQuantity(
  connection: Queryable,
  key: OrderKey,
): Promise<OrderFacts['requestedQuantity']> {
  const row = await firstRow<{ quantity: string | null }>(connection, {
    text: `
      select max(sent_quantity)::text as "quantity"
      from order_replacements
      where account_id = $1::text and client_order_id = $2::text and status in ('PENDING', 'UNANSWERED')
        and attempt > (select coalesce(max(attempt), 0) from order_replacements
                       where account_id = $1::text and client_order_id = $2::text and status = 'REPLACED')`,
    values: [key.accountId, key.clientOrderId],
  });
  return row?.quantity == null ? null : decimal(row.quantity);
}
