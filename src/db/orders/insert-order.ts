import type { AcceptOrderCommand } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import type { CommissionTerms } from '../../domain/commission-terms';
import { type OrderRequest, orderWorkflowId } from '../../domain/order';
import { isExit, type Linked } from '../../domain/order-groups/group';
import { checkedPrices } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import type { BrokenRule, OtherQuotes, UnquotedValue } from '../../domain/trading-rules';
import type { Route } from '../../domain/venue';
import { exclusive, LOCKS } from '../locks';
import { firstRow, rfc3339, type Queryable } from '../pool';
import type { Refusal } from './explain-refusal';
import { ROUTE } from './orders';

export interface EarlierDecision {
  /** RFC 3339; undefined for the present time. */
  readonly decidedAt: string | undefined;
  /** An order is never routed again. */
  readonly route?: Route | undefined;
  /** Null if the order was free. Default: the terms of its group, or else the present schedule. */
  readonly commission?: CommissionTerms | null;
}

interface NewOrder {
  readonly statusCode: number;
  readonly answerParts: readonly string[];
  readonly refusal: Refusal | undefined;
  readonly evidence: GateVerdict | undefined;
  readonly otherQuotes: OtherQuotes;
  readonly forgotten: EarlierDecision | undefined;
}

export interface InsertedOrder {
  /** Null if nothing was inserted: the key exists, or the order can't be accepted. */
  readonly answer: string | null;
  /** `acceptBy` has passed. */
  readonly isLate: boolean;
  readonly brokenRule: BrokenRule | UnquotedValue | null;
  readonly route: Route | null;
  readonly commission: CommissionTerms | null;
  readonly parkedExecutions: boolean;
}

/**
 * Inserts the idempotency key and, only if it is new, the order with its first event. A key whose row was purged still
 * has its order and isn't new.
 *
 * The statement takes the lock of `lockOrderKey` first. An execution of a missing order is parked under the same lock, so
 * either this statement sees the execution or the execution's transaction sees the order.
 */
const INSERT_ORDER = `
  with locked as materialized (
    select ${exclusive(LOCKS.orderKey('$1::text'))}
  ), time as materialized (
    select coalesce($26::timestamptz, clock_timestamp()) as now from locked
  ), routed as materialized (
    select now, case when $8::text is null and not $24::boolean
             then route_order($2::text, $11::text, $12::text, $14::numeric, $27::numeric is not null or $31::boolean, $28::text)
           end as route,
           case when $8::text is null
             then nullif(coalesce($37::jsonb, commission_terms($2::text, $11::text, $34::text)), 'null') end as terms
    from time
  ), verdict as materialized (
    select now, terms, coalesce(route ->> 'venue', $29::text) as venue, coalesce(route ->> 'routedBy', $30::text) as routed_by,
           $8::text is not null or $24::boolean or (now <= $9::timestamptz and coalesce(now < $10::timestamptz, true)) as in_time,
           case when $8::text is null and not $24::boolean
             then coalesce(
               case when $27::numeric is not null then check_stop_order($11::text, $13::text, $27::numeric) end,
               check_order($2::text, $11::text, $12::text, $14::numeric, coalesce($15::numeric, $27::numeric), $22::numeric,
                           $23::numeric, quotes => $25::jsonb, closable => (route ->> 'closable')::numeric,
                           is_limit => $15::numeric is not null, terms => terms, is_reduce_only => $33::boolean,
                           stop_price => $27::numeric, spread => $38::numeric),
               route -> 'refusal',
               case when $32::boolean
                 then check_reduce_only($2::text, $11::text, $12::text, $14::numeric, (route ->> 'closable')::numeric) end)
           end as broken_rule
    from routed
  ), key as (
    insert into idempotency_keys
      (account_id, client_order_id, request_hash, request_id, status_code, answer, created_at, received_at)
    select $2::text, $3::text, decode($4::text, 'hex'), $5::text, $6::integer,
           (left(array_to_string($7::text[], ${rfc3339('now')}), -1)
            || coalesce(',"venue":"' || venue || '","routedBy":"' || routed_by || '"', '') || '}')::json,
           now, $21::timestamptz
    from verdict
    where in_time and broken_rule is null
      and not exists (select from orders where account_id = $2::text and client_order_id = $3::text)
    on conflict on constraint idempotency_keys_pkey do nothing
    returning account_id, client_order_id, request_hash, answer, created_at
  ), inserted_order as (
    insert into orders
      (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, limit_price, stop_price,
       time_in_force, expire_at, status, refusal_code, quote_evidence, last_event_sequence, accepted_at, updated_at,
       requested_venue, venue, routed_by, reduce_only, group_id, group_role, closes_out, commission)
    select account_id, client_order_id, request_hash, $11::text, $12::text, $13::text, $14::numeric, $15::numeric,
           $27::numeric, $16::text, $10::timestamptz, $17::text, $8::text, $18::jsonb, 1, created_at, created_at,
           $28::text, venue, routed_by, $33::boolean, $34::text, $35::text, $36::boolean, terms
    from key, verdict
    returning account_id, client_order_id, accepted_at, ${ROUTE} as route
  ), event as (
    insert into order_events (account_id, client_order_id, sequence, type, detail, recorded_at)
    select account_id, client_order_id, 1, $19::text, $20::jsonb || coalesce(route::jsonb, '{}'), accepted_at
    from inserted_order
  )
  select (select answer::text from key) as "answer", (select route from inserted_order) as "route",
         now > $9::timestamptz as "isLate", terms as "commission",
         broken_rule as "brokenRule",
         has_parked_executions($2::text, $3::text) as "parkedExecutions"
  from verdict`;

export async function insertOrder(
  queryable: Queryable,
  { request, requestHash, requestId, receivedAt, acceptBy, sentBy }: AcceptOrderCommand,
  { statusCode, answerParts, refusal, evidence, otherQuotes, forgotten }: NewOrder,
): Promise<InsertedOrder> {
  const prices = checkedPrices(request.side, request, quoteOf(evidence));
  const { decidedAt, route, commission } = { ...forgotten };
  const row = await firstRow<InsertedOrder>(queryable, {
    name: 'insert-order',
    text: INSERT_ORDER,
    values: [
      orderWorkflowId(request),
      request.accountId,
      request.clientOrderId,
      requestHash,
      requestId,
      statusCode,
      answerParts,
      refusal?.code,
      acceptBy,
      request.expireAt,
      request.symbol,
      request.side,
      request.type,
      request.quantity,
      request.limitPrice,
      request.timeInForce,
      refusal === undefined ? 'PENDING_NEW' : 'REFUSED',
      // Undefined becomes null.
      JSON.stringify(evidence),
      refusal === undefined ? 'ACCEPTED' : 'REFUSED',
      JSON.stringify({ ...sentBy, ...membershipOf(request), code: refusal?.code, detail: refusal?.detail }),
      receivedAt,
      prices.quotePrice,
      prices.unitValue,
      forgotten !== undefined,
      JSON.stringify(otherQuotes),
      decidedAt,
      request.stopPrice,
      request.venue,
      route?.venue,
      route?.routedBy,
      ...originValues(request),
      JSON.stringify(commission),
      prices.spread,
    ],
  });
  assert(row !== undefined, 'the statement always returns one row');
  return row;
}

/** The venue of a bracket must take its stop loss, and exits without an entry must only reduce the position. */
function originValues(request: Linked<OrderRequest>): unknown[] {
  const { reduceOnly = false, group, closeOut = false } = request;
  const { groupId, role } = membershipOf(request);
  return [
    group?.request.stopLoss !== undefined,
    reduceOnly || isExit(group?.role),
    reduceOnly,
    groupId,
    role,
    closeOut,
  ];
}

function membershipOf({ group }: Linked<OrderRequest>): {
  readonly groupId?: string;
  readonly role?: string;
} {
  return group === undefined ? {} : { groupId: group.request.groupId, role: group.role };
}
