import type { OrderOfDay } from '../../contracts/day-report';
import { decimal } from '../../domain/decimal';
import { isTerminal } from '../../domain/order';
import { stateOf, type VenueReports } from '../../domain/order-state';
import { summariseTimeline, type TimelineEvent } from '../../domain/order-timeline';
import { canonicalTimestamp } from '../../domain/timestamp';
import { acceptedTerms, type OrderTimeline } from '../orders/earlier-orders';
import { isOpen } from '../order-status';
import { findAmendedFills } from '../orders/amended-fills';
import { IN_INDEX_ORDER, lookupOf, rowsOfEach, type Lookup } from '../for-each-item';
import { rfc3339, type Queryable } from '../pool';
import type { Span } from './day-entries';

/** An order that may have been open at the end of a span. It has its present terms, and the quantity that was filled by then. */
interface Candidate extends Omit<OrderOfDay, 'status' | 'limitPrice' | 'stopPrice' | 'expireAt'> {
  readonly limitPrice: string | null;
  readonly stopPrice: string | null;
  readonly expireAt: string | null;
  readonly accepted: OrderTimeline['accepted'];
  /** `at` is the venue's time, or Tekil's for an event of its own. */
  readonly events: readonly (TimelineEvent & { readonly at: string })[];
}

/** Lists the orders that were open at the end of each span, as they were then; oldest first. */
export async function listDayOrders(
  queryable: Queryable,
  spans: readonly Span[],
): Promise<Lookup<Span, OrderOfDay[]>> {
  const candidatesOf = await listCandidates(queryable, spans);
  const pairs: [Span, OrderOfDay[]][] = [];
  for (const span of spans) pairs.push([span, await keepOpen(queryable, span, candidatesOf(span))]);
  return lookupOf(pairs);
}

async function keepOpen(
  queryable: Queryable,
  span: Span,
  candidates: readonly Candidate[],
): Promise<OrderOfDay[]> {
  const orders: OrderOfDay[] = [];
  for (const candidate of candidates) {
    const { order, reports } = asKnownAt(candidate, span.toMs);
    const key = { accountId: span.accountId, clientOrderId: order.clientOrderId };
    const { status } = stateOf({
      ...{ reports, limitPrice: null, stopPrice: null, requestedQuantity: null },
      quantity: decimal(order.quantity),
      cumulativeQuantity: decimal(order.cumulativeQuantity),
      amended: reports.answers?.FILLED === undefined ? undefined : await findAmendedFills(queryable, key),
    });
    if (!isTerminal(status)) orders.push({ ...order, status });
  }
  return orders;
}

/** Returns what the venue had reported about an order before a time, and the terms that it had confirmed. */
function asKnownAt(
  { events, accepted, expireAt, ...order }: Candidate,
  atMs: number,
): { readonly order: Omit<OrderOfDay, 'status'>; readonly reports: VenueReports } {
  const isLater = ({ at }: Candidate['events'][number]): boolean => Date.parse(at) >= atMs;
  // A request only has the terms for its answer, whose time decides.
  const known = events.filter((event) => event.type === 'REPLACE_REQUESTED' || !isLater(event));
  const { reports } = summariseTimeline(known, accepted);
  const isReplacedLater = events.some((event) => event.type === 'REPLACED' && isLater(event));
  const { quantity, limitPrice, stopPrice } = isReplacedLater ? (reports.replacement ?? accepted) : order;
  const terms = { quantity, limitPrice: limitPrice ?? undefined, stopPrice: stopPrice ?? undefined };
  const expiry = expireAt === null ? undefined : canonicalTimestamp(expireAt);
  return { order: { ...order, ...terms, expireAt: expiry }, reports };
}

/**
 * Lists the orders that were accepted before the end of the span, and are open or have changed since. Those whose time in force
 * has ended them with the span are left out, although the venue reports that a little later.
 */
function listCandidates(queryable: Queryable, spans: readonly Span[]): Promise<Lookup<Span, Candidate[]>> {
  return rowsOfEach(queryable, spans, {
    columns: {
      'account_id text': ({ accountId }) => accountId,
      'ends_at timestamptz': ({ toMs }) => new Date(toMs),
    },
    text: `
      select o.client_order_id as "clientOrderId", o.symbol as "symbol", o.side as "side", o.order_type as "type",
             trim_scale(o.quantity)::text as "quantity", trim_scale(o.limit_price)::text as "limitPrice",
             trim_scale(o.stop_price)::text as "stopPrice", o.time_in_force as "timeInForce",
             ${rfc3339('o.expire_at')} as "expireAt", ${rfc3339('o.accepted_at')} as "acceptedAt",
             (select trim_scale(coalesce(sum(case when a.is_later then f.quantity else f.effective_quantity end), 0))::text
              from fills f, lateral (
                select bool_and(executed_at >= s.ends_at) as is_later from fill_amendments
                where source = f.source and root_execution_id = f.execution_id) a
              where f.account_id = o.account_id and f.client_order_id = o.client_order_id
                and (f.executed_at < s.ends_at) is true) as "cumulativeQuantity",
             ${acceptedTerms('o')} as "accepted",
             (select coalesce(jsonb_agg(jsonb_build_object(
                       'type', e.type, 'detail', e.detail, 'at', coalesce(e.detail ->> 'executedAt', ${rfc3339('e.recorded_at')}))
                     order by e.sequence), '[]')
              from order_events e
              where e.account_id = o.account_id and e.client_order_id = o.client_order_id and e.type <> 'FILL') as "events"
      from (
        select * from orders where account_id = s.account_id and ${isOpen('orders')}
        union all
        (select * from orders
        where s.ends_at <= now() and account_id = s.account_id and updated_at >= s.ends_at
          and status in ('FILLED', 'REJECTED', 'CANCELLED', 'EXPIRED') and case status
            when 'FILLED' then true when 'REJECTED' then true
            when 'CANCELLED' then expire_at is null or expire_at > s.ends_at
            when 'EXPIRED' then time_in_force <> 'day' and (expire_at is null or expire_at > s.ends_at)
          end
        order by updated_at ${IN_INDEX_ORDER})
      ) o
      where (o.accepted_at < s.ends_at) is true
      order by o.id + 0`,
  });
}
