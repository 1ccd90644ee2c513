import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import type { OrderKey, Side } from '../../domain/order';
import type { Role } from '../../domain/order-groups/group';
import type { OrderProgress } from '../../domain/order-progress';
import type { AmendedFills } from '../../domain/order-state';
import { canonicalTimestamp } from '../../domain/timestamp';
import { MAIN_VENUE } from '../../domain/venue';
import { firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { rebuildReports } from './earlier-orders';

/** An order's row, locked until the transaction ends. */
export interface LockedOrder extends OrderKey, OrderProgress {
  readonly id: string;
  readonly acceptedAtMs: number;
  readonly symbol: string;
  readonly side: Side;
  readonly venue: string;
  /** Null unless a group has placed it. */
  readonly role: Role | null;
  readonly closeOut: boolean;
  /** The sources of all venues but `main`. They are read with the order to save a statement. */
  readonly furtherSources: readonly { readonly source: string; readonly venue: string }[];
  readonly hasProvisionalFills: boolean;
  readonly hasCommission: boolean;
  readonly lastEventSequence: number;
}

export interface OrderEvent {
  readonly type: string;
  readonly detail: Readonly<Record<string, unknown>>;
}

type DecimalColumn = 'quantity' | 'requestedQuantity' | 'cumulativeQuantity' | 'cumulativeCost';

interface RawLockedOrder extends Omit<LockedOrder, keyof OrderKey | DecimalColumn> {
  readonly quantity: string;
  readonly requestedQuantity: string | null;
  readonly cumulativeQuantity: string;
  readonly cumulativeCost: string;
  readonly reportedThrough: number;
}

/** Every reason for attention of a row of `orders`, as SQL. */
export const ALL_REASONS = 'array_remove(array_prepend(attention, further_attention), null)';

/** Lock order: a transaction locks the order first and its position second. */
export async function lockOrder(connection: PoolClient, key: OrderKey): Promise<LockedOrder | undefined> {
  const raw = await firstRow<RawLockedOrder>(connection, {
    name: 'lock-order',
    text: `
      select symbol as "symbol", side as "side", status as "status", quantity::text as "quantity",
             cumulative_quantity::text as "cumulativeQuantity", cumulative_cost::text as "cumulativeCost",
             trim_scale(limit_price)::text as "limitPrice", trim_scale(stop_price)::text as "stopPrice", overfilled as "overfilled",
             ${ALL_REASONS} as "attention", unanswered_cancels as "unansweredCancels",
             venue_order_id as "venueOrderId", cancel_attempt as "cancelAttempt",
             cancel_requested_at is not null as "isCancelPending", cancel_rejections as "cancelRejections",
             end_reason as "endReason", last_event_sequence as "lastEventSequence", venue_reports as "reports",
             reported_through as "reportedThrough", requested_quantity::text as "requestedQuantity",
             coalesce(venue, '${MAIN_VENUE}') as "venue", has_provisional_fills as "hasProvisionalFills", group_role as "role",
             closes_out as "closeOut", id::text as "id", (extract(epoch from accepted_at) * 1000)::float8 as "acceptedAtMs",
             commission is not null as "hasCommission",
             array(select to_json(s) from venue_sources s where s.venue <> '${MAIN_VENUE}') as "furtherSources"
      from orders where account_id = $1::text and client_order_id = $2::text
      for update`,
    values: [key.accountId, key.clientOrderId],
  });
  if (raw === undefined) return undefined;
  const { reportedThrough, ...row } = raw;
  const order = {
    ...row,
    accountId: key.accountId,
    clientOrderId: key.clientOrderId,
    quantity: decimal(row.quantity),
    requestedQuantity: row.requestedQuantity === null ? null : decimal(row.requestedQuantity),
    cumulativeQuantity: decimal(row.cumulativeQuantity),
    cumulativeCost: decimal(row.cumulativeCost),
  };
  const complete =
    reportedThrough < order.lastEventSequence
      ? { ...order, ...(await rebuildReports(connection, key)) }
      : order;
  return complete.reports.answers?.FILLED === undefined
    ? complete
    : { ...complete, amended: await findAmendedFills(connection, key) };
}

/** Locks an order that was accepted before. Its row is never deleted. */
export async function lockAcceptedOrder(connection: PoolClient, key: OrderKey): Promise<LockedOrder> {
  const order = await lockOrder(connection, key);
  assert(order !== undefined, 'an accepted order has a row');
  return order;
}

/** See `OrderFacts.amended`. */
export async function findAmendedFills(
  queryable: Queryable,
  key: OrderKey,
): Promise<AmendedFills | undefined> {
  const row = await firstRow<{ quantity: string; at: string }>(queryable, {
    text: `
      select sum(greatest(f.quantity, a.quantity))::text as "quantity", ${rfc3339('max(a.executed_at)')} as "at"
      from fills f, lateral (
        select max(quantity) as quantity, max(executed_at) as executed_at from fill_amendments
        where source = f.source and root_execution_id = f.execution_id
          and account_id = f.account_id and client_order_id = f.client_order_id) a
      where f.account_id = $1::text and f.client_order_id = $2::text
      having count(a.executed_at) > 0`,
    values: [key.accountId, key.clientOrderId],
  });
  if (row === undefined) return undefined;
  return { tradedQuantity: decimal(row.quantity), at: canonicalTimestamp(row.at) ?? row.at };
}

/** Updates an order that this transaction has locked, and appends events to its timeline. */
export async function updateOrder(
  connection: PoolClient,
  order: LockedOrder,
  progress: OrderProgress,
  events: readonly OrderEvent[],
): Promise<void> {
  await connection.query({
    name: 'update-order',
    text: `
      with updated as (
        update orders
        set status = $3::text, cumulative_quantity = $4::numeric, cumulative_cost = $5::numeric,
            overfilled = $6::boolean, venue_order_id = $8::text, cancel_rejections = $11::integer,
            cancel_attempt = $12::integer, end_reason = $14::text, quantity = $15::numeric, limit_price = $16::numeric,
            stop_price = $20::numeric, unanswered_cancels = $21::integer,
            attention = ($7::text[])[1], further_attention = ($7::text[])[2:],
            requested_quantity = $17::numeric, venue_reports = $18::jsonb,
            missing_quantity = case when $19::numeric > $4::numeric then (
              select nullif(greatest($19::numeric - coalesce(sum(f.quantity), 0), 0), 0) from fills f
              where f.account_id = $1::text and f.client_order_id = $2::text) end,
            reported_through = last_event_sequence + cardinality($9::text[]),
            cancel_requested_at = case when $13::boolean then coalesce(cancel_requested_at, clock_timestamp()) end,
            last_event_sequence = last_event_sequence + cardinality($9::text[]), updated_at = clock_timestamp()
        where account_id = $1::text and client_order_id = $2::text
        returning account_id, client_order_id, last_event_sequence - cardinality($9::text[]) as before
      )
      insert into order_events (account_id, client_order_id, sequence, type, detail)
      select updated.account_id, updated.client_order_id, updated.before + event.number, event.type, event.detail
      from updated, unnest($9::text[], $10::jsonb[]) with ordinality as event (type, detail, number)`,
    values: [
      order.accountId,
      order.clientOrderId,
      progress.status,
      decimalText(progress.cumulativeQuantity),
      decimalText(progress.cumulativeCost),
      progress.overfilled,
      progress.attention,
      progress.venueOrderId,
      events.map((event) => event.type),
      events.map((event) => JSON.stringify(event.detail)),
      progress.cancelRejections,
      progress.cancelAttempt,
      progress.isCancelPending,
      progress.endReason,
      decimalText(progress.quantity),
      progress.limitPrice,
      progress.requestedQuantity === null ? null : decimalText(progress.requestedQuantity),
      JSON.stringify(progress.reports),
      progress.reports.filledQuantity ?? null,
      progress.stopPrice,
      progress.unansweredCancels,
    ],
  });
}
