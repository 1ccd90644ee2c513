import type { OrderKey } from '../../domain/order';
import type { JournalTimes, PublishedCommand } from '../../domain/order-steps';
import { orderTime, type OrderTime } from '../../domain/order-time';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { findOrderOrigin, listOrderEvents, type OrderRow } from './orders';

const MAX_EVENTS = 500;

/** Records when Kafka acknowledged commands. A command that is published again keeps its first time. */
export async function recordPublications(
  queryable: Queryable,
  publications: readonly (OrderKey & PublishedCommand)[],
): Promise<void> {
  await queryable.query({
    name: 'record-publications',
    text: `
      insert into publications (order_id, published_at, attempt, command)
      select o.id, p."publishedAt", p.attempt, p.command
      from json_to_recordset($1::json)
             as p ("accountId" text, "clientOrderId" text, command text, attempt integer, "publishedAt" timestamptz),
           lateral (select id from orders where account_id = p."accountId" and client_order_id = p."clientOrderId" offset 0) o
      order by o.id, p.attempt, p.command, p."publishedAt"
      on conflict (order_id, attempt, command) do nothing`,
    values: [JSON.stringify(publications)],
  });
}

function listPublications(queryable: Queryable, orderId: string): Promise<PublishedCommand[]> {
  return allRows<PublishedCommand>(queryable, {
    text: `
      select command as "command", attempt as "attempt", ${rfc3339('published_at')} as "publishedAt"
      from publications where order_id = $1::bigint`,
    values: [orderId],
  });
}

/** Reads the steps of an order, up to its 500th event. */
export async function readOrderTime(
  queryable: Queryable,
  order: Pick<OrderRow, 'id' | 'accountId' | 'clientOrderId' | 'status'>,
  journal: JournalTimes,
): Promise<OrderTime> {
  const origin = await findOrderOrigin(queryable, order);
  const clock = await firstRow<{ now: string }>(queryable, { text: `select ${rfc3339('now()')} as "now"` });
  const events = await listOrderEvents(queryable, order, { afterSequence: 0, limit: MAX_EVENTS });
  const publications = await listPublications(queryable, order.id);
  const times = { receivedAt: origin?.answer?.receivedAt ?? null, events, publications, journal };
  return orderTime(times, order.status, events.length < MAX_EVENTS ? clock?.now : undefined);
}
