import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import type { OrderOrigin } from '../../domain/fill-outcome';
import type { QuoteEvidence } from '../../domain/fill-prices';
import { missingQuantity, statesTrades } from '../../domain/missing-fills';
import type { OrderKey, OrderTerms, Side } from '../../domain/order';
import type { OrderProgress } from '../../domain/order-progress';
import { MAIN_VENUE } from '../../domain/venue';
import { withNamedParameters } from '../named-parameters';
import { allRows, type PoolClient } from '../pool';
import { findAmendedFills } from './amended-fills';
import { isClosingOrder } from './close-link';
import { rebuildReports } from './earlier-orders';

/** An order's row, locked until the transaction ends. */
export interface LockedOrder extends OrderKey, OrderProgress, OrderOrigin {
  readonly id: string;
  readonly acceptedAtMs: number;
  readonly symbol: string;
  readonly side: Side;
  readonly venue: string;
  /** The quote with which it was accepted. Null if it needed none, or a restore has lost it. */
  readonly quote: QuoteEvidence | null;
  /** Only without a quote: the stored price of its symbol, if there is one. */
  readonly storedPrice: string | null;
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

/**
 * The order's terms, if its workflow may not have them. Its commands contain them, and it hears nothing of the moves of a trailing stop.
 * @param isReplaced true if it has just passed on a confirmation
 */
export function termsForWorkflow(
  { quantity, limitPrice, stopPrice, role, reports }: OrderProgress & Pick<LockedOrder, 'role'>,
  isReplaced = false,
): { readonly terms?: OrderTerms } {
  if (!isReplaced && (role !== 'stopLoss' || reports.replacement === undefined)) return {};
  const prices = {
    ...(limitPrice === null ? {} : { limitPrice }),
    ...(stopPrice === null ? {} : { stopPrice }),
  };
  return { terms: { quantity: decimalText(quantity), ...prices } };
}

type DecimalColumn = 'quantity' | 'requestedQuantity' | 'cumulativeQuantity' | 'cumulativeCost';

interface RawLockedOrder extends Omit<LockedOrder, DecimalColumn> {
  readonly quantity: string;
  readonly requestedQuantity: string | null;
  readonly cumulativeQuantity: string;
  readonly cumulativeCost: string;
  readonly reportedThrough: number;
}

/** Lock order: a transaction locks the order first and its position second. */
export async function lockOrder(connection: PoolClient, key: OrderKey): Promise<LockedOrder | undefined> {
  const [order] = await lockOrders(connection, [key]);
  return order;
}

/** Locks those of the orders that exist. Every transaction takes them in the sequence of their keys, which prevents deadlocks. */
export async function lockOrders(connection: PoolClient, keys: readonly OrderKey[]): Promise<LockedOrder[]> {
  const rows = await allRows<RawLockedOrder>(connection, {
    name: 'lock-orders',
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId",
             symbol as "symbol", side as "side", status as "status", quantity::text as "quantity",
             cumulative_quantity::text as "cumulativeQuantity", cumulative_cost::text as "cumulativeCost",
             trim_scale(limit_price)::text as "limitPrice", trim_scale(stop_price)::text as "stopPrice", overfilled as "overfilled",
             reasons as "attention", unanswered_cancels as "unansweredCancels",
             venue_order_id as "venueOrderId", cancel_attempt as "cancelAttempt",
             cancel_requested_at is not null as "isCancelPending", cancel_rejections as "cancelRejections",
             end_reason as "endReason", last_event_sequence as "lastEventSequence", venue_reports as "reports",
             reported_through as "reportedThrough", requested_quantity::text as "requestedQuantity",
             coalesce(venue, '${MAIN_VENUE}') as "venue", has_provisional_fills as "hasProvisionalFills", group_role as "role",
             closes_out as "closeOut", id::text as "id", (extract(epoch from accepted_at) * 1000)::float8 as "acceptedAtMs",
             commission is not null as "hasCommission", group_id as "groupId", ${isClosingOrder('locked')} as "isOfClose",
             case when quote_evidence ->> 'verdict' = 'open' then json_build_object(
               'bid', quote_evidence -> 'bid', 'ask', quote_evidence -> 'ask', 'allowsZero', quote_evidence ? 'allowsZero') end as "quote",
             case when quote_evidence ->> 'verdict' is distinct from 'open'
               then (select history ->> 'steadyPrice' from stored_price(locked.symbol)) end as "storedPrice",
             array(select to_json(s) from venue_sources s where s.venue <> '${MAIN_VENUE}') as "furtherSources"
      from (select * from unnest($1::text[], $2::text[]) as k (account, client_order) order by account, client_order) sorted,
           lateral (select * from orders where account_id = account and client_order_id = client_order for update) locked`,
    values: [keys.map(({ accountId }) => accountId), keys.map(({ clientOrderId }) => clientOrderId)],
  });
  const orders: LockedOrder[] = [];
  for (const row of rows) orders.push(await completeOrder(connection, row));
  return orders;
}

/** Adds what the row of an order doesn't tell. Most orders need no query for it. */
async function completeOrder(connection: PoolClient, raw: RawLockedOrder): Promise<LockedOrder> {
  const { reportedThrough, ...row } = raw;
  const key = { accountId: row.accountId, clientOrderId: row.clientOrderId };
  const order = {
    ...row,
    quantity: decimal(row.quantity),
    requestedQuantity: row.requestedQuantity === null ? null : decimal(row.requestedQuantity),
    cumulativeQuantity: decimal(row.cumulativeQuantity),
    cumulativeCost: decimal(row.cumulativeCost),
  };
  const complete =
    reportedThrough < order.lastEventSequence
      ? { ...order, ...(await rebuildReports(connection, key)) }
      : order;
  return statesTrades(complete.reports)
    ? { ...complete, amended: await findAmendedFills(connection, key) }
    : complete;
}

/** Locks an order that was accepted before. Its row is never deleted. */
export async function lockAcceptedOrder(connection: PoolClient, key: OrderKey): Promise<LockedOrder> {
  const order = await lockOrder(connection, key);
  assert(order !== undefined, 'an accepted order has a row');
  return order;
}

const UPDATE_ORDER = withNamedParameters({
  name: 'update-order',
  text: `
    with updated as (
      update orders
      set status = @status::text, end_reason = @endReason::text, venue_order_id = @venueOrderId::text,
          quantity = @quantity::numeric, requested_quantity = @requestedQuantity::numeric,
          limit_price = @limitPrice::numeric, stop_price = @stopPrice::numeric,
          cumulative_quantity = @cumulativeQuantity::numeric, cumulative_cost = @cumulativeCost::numeric,
          overfilled = @overfilled::boolean, venue_reports = @reports::jsonb,
          missing_quantity = nullif(@missingQuantity::numeric, 0),
          total_requests = case status when @status::text then total_requests else 0 end,
          reasons = @attention::text[],
          cancel_attempt = @cancelAttempt::integer, cancel_rejections = @cancelRejections::integer,
          unanswered_cancels = @unansweredCancels::integer,
          cancel_requested_at = case when @isCancelPending::boolean then coalesce(cancel_requested_at, clock_timestamp()) end,
          reported_through = last_event_sequence + cardinality(@eventTypes::text[]),
          last_event_sequence = last_event_sequence + cardinality(@eventTypes::text[]), updated_at = clock_timestamp()
      where account_id = @accountId::text and client_order_id = @clientOrderId::text
      returning account_id, client_order_id, last_event_sequence - cardinality(@eventTypes::text[]) as before
    )
    insert into order_events (account_id, client_order_id, sequence, type, detail)
    select updated.account_id, updated.client_order_id, updated.before + event.number, event.type, event.detail
    from updated, unnest(@eventTypes::text[], @eventDetails::jsonb[]) with ordinality as event (type, detail, number)`,
});

/** Updates an order that this transaction has locked, and appends events to its timeline. They are numbered in the sequence of the calls. */
export async function updateOrder(
  connection: PoolClient,
  order: LockedOrder,
  progress: OrderProgress,
  events: readonly OrderEvent[],
): Promise<void> {
  await connection.query(
    UPDATE_ORDER({
      accountId: order.accountId,
      clientOrderId: order.clientOrderId,
      status: progress.status,
      endReason: progress.endReason,
      venueOrderId: progress.venueOrderId,
      quantity: decimalText(progress.quantity),
      requestedQuantity: progress.requestedQuantity === null ? null : decimalText(progress.requestedQuantity),
      limitPrice: progress.limitPrice,
      stopPrice: progress.stopPrice,
      cumulativeQuantity: decimalText(progress.cumulativeQuantity),
      cumulativeCost: decimalText(progress.cumulativeCost),
      overfilled: progress.overfilled,
      reports: JSON.stringify(progress.reports),
      missingQuantity: decimalText(missingQuantity(progress)),
      attention: progress.attention,
      cancelAttempt: progress.cancelAttempt,
      cancelRejections: progress.cancelRejections,
      unansweredCancels: progress.unansweredCancels,
      isCancelPending: progress.isCancelPending,
      eventTypes: events.map((event) => event.type),
      eventDetails: events.map((event) => JSON.stringify(event.detail)),
    }),
  );
}
