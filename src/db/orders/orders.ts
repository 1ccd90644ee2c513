import type { RefusalCode } from '../../contracts/error-codes';
import type { OrderCount } from '../../contracts/operator-views';
import type { Replacement } from '../../contracts/order-api';
import { assert } from '../../domain/assert';
import type { CommissionTerms } from '../../domain/commission-terms';
import { sentenceOf, type Attention } from '../../domain/attention';
import { averagePrice, decimal, decimalText, ZERO } from '../../domain/decimal';
import { lowerCase } from '../../domain/letter-case';
import {
  isTerminal,
  type OrderKey,
  type OrderStatus,
  type OrderType,
  type Side,
  type TimeInForce,
} from '../../domain/order';
import type { GroupKey, Role } from '../../domain/order-groups/group';
import { canonicalTimestamp } from '../../domain/timestamp';
import type { Route } from '../../domain/venue';
import { SOURCES } from '../positions/fill-list';
import { inAnyAccount } from '../known-names';
import { IS_PROTECTIVE_STOP } from './open-orders';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { lowerId } from '../text-search';
import { isOpen } from '../order-status';

/** The current state of an order. Decimals are canonical text, times RFC 3339 UTC. */
export interface OrderRow extends OrderKey {
  /** Used for paging only. */
  readonly id: string;
  /** SHA-256, hexadecimal. */
  readonly requestHash: string;
  readonly symbol: string;
  readonly side: Side;
  readonly type: OrderType;
  readonly quantity: string;
  readonly limitPrice: string | null;
  readonly stopPrice: string | null;
  readonly timeInForce: TimeInForce;
  readonly expireAt: string | null;
  readonly reduceOnly: boolean;
  readonly groupId: string | null;
  readonly role: Role | null;
  readonly closeOut: boolean;
  readonly commission: CommissionTerms | null;
  readonly status: OrderStatus;
  readonly refusalCode: RefusalCode | null;
  readonly cumulativeQuantity: string;
  /** The exact cost of the fills divided by their quantity: 18 decimal places, ties to even. Null without fills. */
  readonly averagePrice: string | null;
  readonly overfilled: boolean;
  readonly reasons: Attention;
  /** The sentence of the first reason. */
  readonly attention: string | null;
  readonly cancelRequestedAt: string | null;
  /** How many cancels the venue has rejected. */
  readonly cancelRejections: number;
  readonly venueOrderId: string | null;
  /** The latest cancel that was requested; 0 if none. */
  readonly cancelAttempt: number;
  readonly endReason: string | null;
  /** The latest replacement that was sent to the venue. */
  readonly replacement: Replacement | null;
  readonly route: Route | null;
  readonly requestedVenue: string | null;
  readonly acceptedAt: string;
  readonly updatedAt: string;
}

interface OrderEventRow {
  readonly sequence: number;
  readonly type: string;
  readonly detail: Readonly<Record<string, unknown>>;
  readonly recordedAt: string;
}

export const routeOf = (order: string): string =>
  `case when ${order}.venue is not null then json_build_object('venue', ${order}.venue, 'routedBy', ${order}.routed_by) end`;

export const ORDER_COLUMNS = `
  o.id::text as "id", o.account_id as "accountId", o.client_order_id as "clientOrderId",
  encode(o.request_hash, 'hex') as "requestHash", o.symbol as "symbol", o.side as "side", o.order_type as "type",
  trim_scale(o.quantity)::text as "quantity", trim_scale(o.limit_price)::text as "limitPrice",
  trim_scale(o.stop_price)::text as "stopPrice",
  o.time_in_force as "timeInForce", ${rfc3339('o.expire_at')} as "expireAt", o.status as "status",
  o.refusal_code as "refusalCode", trim_scale(o.cumulative_quantity)::text as "cumulativeQuantity",
  trim_scale(o.cumulative_cost)::text as "cumulativeCost", o.overfilled as "overfilled", o.reasons as "reasons",
  ${rfc3339('o.cancel_requested_at')} as "cancelRequestedAt", o.cancel_attempt as "cancelAttempt",
  o.cancel_rejections as "cancelRejections", o.venue_order_id as "venueOrderId", o.end_reason as "endReason",
  (select jsonb_strip_nulls(jsonb_build_object(
            'replaceId', r.replace_id, 'quantity', trim_scale(r.quantity)::text,
            'limitPrice', trim_scale(r.limit_price)::text, 'stopPrice', trim_scale(r.stop_price)::text, 'reason', r.reason,
            'status', case when r.status = 'PENDING' and not ${isOpen('o')} then 'UNANSWERED' else r.status end))
   from order_replacements r
   where r.account_id = o.account_id and r.client_order_id = o.client_order_id and r.attempt is not null
   order by r.attempt desc limit 1) as "replacement",
  ${routeOf('o')} as "route", o.requested_venue as "requestedVenue",
  o.reduce_only as "reduceOnly", o.group_id as "groupId", o.group_role as "role",
  o.closes_out as "closeOut", o.commission as "commission",
  ${rfc3339('o.accepted_at')} as "acceptedAt", ${rfc3339('o.updated_at')} as "updatedAt"`;

export interface RawOrder extends Omit<OrderRow, 'averagePrice' | 'attention'> {
  readonly cumulativeCost: string;
}

export function orderRow(raw: RawOrder): OrderRow {
  const { cumulativeCost, ...row } = raw;
  const expireAt = row.expireAt === null ? null : (canonicalTimestamp(row.expireAt) ?? row.expireAt);
  const filled = decimal(row.cumulativeQuantity);
  const average = filled.eq(ZERO) ? null : decimalText(averagePrice(decimal(cumulativeCost), filled));
  const attention = row.reasons[0] === undefined ? null : sentenceOf(row.reasons[0]);
  return { ...row, expireAt, averagePrice: average, attention };
}

export async function findOrder(queryable: Queryable, key: OrderKey): Promise<OrderRow | undefined> {
  const raw = await firstRow<RawOrder>(queryable, {
    name: 'find-order',
    text: `select ${ORDER_COLUMNS} from orders o where o.account_id = $1::text and o.client_order_id = $2::text`,
    values: [key.accountId, key.clientOrderId],
  });
  return raw === undefined ? undefined : orderRow(raw);
}

/** Lists the orders with these ids, in no particular sequence. */
export async function listOrdersById(queryable: Queryable, ids: readonly string[]): Promise<OrderRow[]> {
  const rows = await allRows<RawOrder>(queryable, {
    name: 'list-orders-by-id',
    text: `select ${ORDER_COLUMNS} from orders o where o.id = any ($1::bigint[])`,
    values: [ids],
  });
  return rows.map(orderRow);
}

/** Lists the orders that a group has placed, in no particular sequence. */
export async function listOrdersOfGroup(queryable: Queryable, key: GroupKey): Promise<OrderRow[]> {
  const rows = await allRows<RawOrder>(queryable, {
    name: 'list-orders-of-group',
    text: `select ${ORDER_COLUMNS} from orders o where o.account_id = $1::text and o.group_id = $2::text`,
    values: [key.accountId, key.groupId],
  });
  return rows.map(orderRow);
}

/** Undefined filters are ignored. */
export interface OrderFilter {
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
  readonly clientOrderId?: string | undefined;
  /** A part of the client order id, the account or the symbol, in upper or lower case. `EUR/USD` also finds `EURUSD`. */
  readonly text?: string | undefined;
  readonly refusalCode?: string | undefined;
  /** The id of one of the order's fills. */
  readonly executionId?: string | undefined;
  /** The `X-Request-Id` of a request about the order. */
  readonly requestId?: string | undefined;
  /** Accepted or refused at this time or later. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly needsAttention?: boolean;
  /** Only orders with one of these statuses. */
  readonly statuses?: readonly OrderStatus[];
}

export interface OrderPage extends OrderFilter {
  /** Only orders older than this one. */
  readonly beforeId?: string;
  readonly limit: number;
}

const MAX_SEARCHED = 1_000_000;

const MATCHES = `
  ($1::text is null or o.account_id = $1::text)
  and ($2::text[] is null or o.status = any ($2::text[]))
  and ($3::bigint is null or o.id < $3::bigint)
  and ($5::text is null or o.symbol collate "C" = $5::text)
  and ($6::text is null or o.client_order_id = $6::text and ($1::text is not null or ${inAnyAccount('o', 'orders')}))
  and ($7::text is null or o.id = any (array(
        select r.id from order_events e join orders r using (account_id, client_order_id)
        where e.detail ->> 'requestId' = $7::text)))
  and ($8::timestamptz is null or o.accepted_at >= $8::timestamptz)
  and ($9::timestamptz is null or o.accepted_at < $9::timestamptz)
  and ($14::bigint is null or o.id between $14::bigint and $15::bigint)
  and (not $10::boolean or o.reasons <> '{}')
  and ($11::text is null
       or ((strpos(${lowerId(`concat_ws(' ', o.client_order_id, o.account_id, o.symbol)`)}, $11::text) > 0
            or translate(${lowerId('o.symbol')}, '/._-', '') = translate($11::text, '/._-', ''))
           and o.id > (select max(id) from orders) - ${MAX_SEARCHED}))
  and ($12::text is null or o.refusal_code = $12::text)
  and ($13::text is null or o.id = any (array(
        with recursive ${SOURCES}
        select r.id
        from sources s join fills f on f.source = s.source and f.execution_id = $13::text
        join orders r on r.account_id = f.account_id and r.client_order_id = f.client_order_id)))`;

const MAX_BOUNDED_MS = 32 * 86_400_000;
/** A period with more orders gets no range, because each page would read all of them. */
const MAX_BOUNDED_ORDERS = 30_000;

/**
 * Finds the first and the last id of a short period. PostgreSQL doesn't know that ids follow the time, and would walk back from the
 * newest order until the page is full.
 */
async function findIdRange(queryable: Queryable, { from, to }: OrderFilter): Promise<(string | undefined)[]> {
  const endMs = to === undefined ? Date.now() : Date.parse(to);
  if (from === undefined || endMs - Date.parse(from) > MAX_BOUNDED_MS) return [undefined, undefined];
  const range = await firstRow<{ first: string; last: string }>(queryable, {
    text: `
      select coalesce(min(id), 0)::text as "first", coalesce(max(id), 0)::text as "last"
      from (select id from orders where accepted_at >= $1::timestamptz and ($2::timestamptz is null or accepted_at < $2::timestamptz)
            order by accepted_at limit ${MAX_BOUNDED_ORDERS + 1}) period
      having count(*) <= ${MAX_BOUNDED_ORDERS}`,
    values: [from, to],
  });
  return [range?.first, range?.last];
}

async function matchValues(queryable: Queryable, page: OrderPage): Promise<unknown[]> {
  return [
    page.accountId,
    page.statuses,
    page.beforeId,
    page.limit,
    page.symbol,
    page.clientOrderId,
    page.requestId,
    page.from,
    page.to,
    page.needsAttention ?? false,
    page.text && lowerCase(page.text),
    page.refusalCode,
    page.executionId,
    ...(await findIdRange(queryable, page)),
  ];
}

/** The open orders of all accounts are sorted. Walking back through the ids could pass every order before it finds an old one. */
function newestFirst({ accountId, statuses }: OrderFilter): string {
  return accountId === undefined && statuses?.some(isTerminal) === false ? 'o.id + 0 desc' : 'o.id desc';
}

/** Lists orders, newest first. */
export async function listOrders(queryable: Queryable, page: OrderPage): Promise<OrderRow[]> {
  const rows = await allRows<RawOrder>(queryable, {
    text: `select ${ORDER_COLUMNS} from orders o where ${MATCHES} order by ${newestFirst(page)} limit $4::integer`,
    values: await matchValues(queryable, page),
  });
  return rows.map(orderRow);
}

/** Counts orders up to a limit, and all open ones among them, however old. */
export async function countOrders(
  queryable: Queryable,
  filter: OrderFilter,
  limit: number,
): Promise<OrderCount> {
  const row = await firstRow<Required<OrderCount>>(queryable, {
    text: `
      select (select count(*)::integer from (select from orders o where ${MATCHES} order by ${newestFirst(filter)} limit $4::integer) newest) as "orders",
             count(*)::integer as "openOrders", count(cancel_requested_at)::integer as "cancelsRequested",
             count(distinct account_id)::integer as "accounts",
             coalesce((array_agg(distinct account_id))[1:10], '{}') as "accountIds",
             count(*) filter (where ${IS_PROTECTIVE_STOP})::integer as "protectiveStops"
      from orders o where ${isOpen('o')} and ${MATCHES}`,
    values: await matchValues(queryable, { ...filter, limit }),
  });
  assert(row !== undefined, 'an aggregate always returns one row');
  const { protectiveStops, ...count } = row;
  return protectiveStops === 0 ? count : row;
}

/** How an order was answered first, and the verdict of the quote gate on it. */
export interface OrderOrigin {
  /** Null if the row of the idempotency key was purged. */
  readonly answer: {
    readonly statusCode: number;
    readonly body: string;
    readonly requestHash: string;
    readonly receivedAt: string | null;
    readonly answeredAt: string;
  } | null;
  readonly quote: Readonly<Record<string, unknown>> | null;
}

export async function findOrderOrigin(queryable: Queryable, key: OrderKey): Promise<OrderOrigin | undefined> {
  return firstRow<OrderOrigin>(queryable, {
    text: `
      select case when k.account_id is not null then json_build_object(
               'statusCode', k.status_code, 'body', k.answer::text, 'requestHash', encode(k.request_hash, 'hex'),
               'receivedAt', ${rfc3339('k.received_at')}, 'answeredAt', ${rfc3339('k.created_at')}) end as "answer",
             o.quote_evidence as "quote"
      from orders o left join idempotency_keys k using (account_id, client_order_id)
      where o.account_id = $1::text and o.client_order_id = $2::text`,
    values: [key.accountId, key.clientOrderId],
  });
}

/** Lists an order's timeline, oldest event first. */
export async function listOrderEvents(
  queryable: Queryable,
  key: OrderKey,
  page: { readonly afterSequence: number; readonly limit: number },
): Promise<OrderEventRow[]> {
  return allRows<OrderEventRow>(queryable, {
    text: `
      select e.sequence as "sequence", e.type as "type", e.detail as "detail",
             ${rfc3339('e.recorded_at')} as "recordedAt"
      from order_events e
      where e.account_id = $1::text and e.client_order_id = $2::text and e.sequence > $3::integer
      order by e.sequence limit $4::integer`,
    values: [key.accountId, key.clientOrderId, page.afterSequence, page.limit],
  });
}
