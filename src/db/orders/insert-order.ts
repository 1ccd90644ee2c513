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
import { withNamedParameters } from '../named-parameters';
import { firstRow, rfc3339, type Queryable } from '../pool';
import type { Refusal } from './explain-refusal';
import { routeOf } from './orders';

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
const INSERT_ORDER = withNamedParameters({
  name: 'insert-order',
  text: `
  with locked as materialized (
    select ${exclusive(LOCKS.orderKey('@workflowId::text'))}
  ), time as materialized (
    select coalesce(@decidedAt::timestamptz, clock_timestamp()) as now from locked
  ), routed as materialized (
    select now,
           case when @isUndecided::boolean
             then route_order(@accountId::text, @symbol::text, @side::text, @quantity::numeric,
                              @stopPrice::numeric is not null or @hasStopLoss::boolean, @requestedVenue::text)
           end as route,
           case when @refusalCode::text is null
             then nullif(coalesce(@earlierCommission::jsonb, commission_terms(@accountId::text, @symbol::text, @groupId::text)), 'null')
           end as terms
    from time
  ), limited as materialized (
    select *, case when @isUndecided::boolean and not @isClosing::boolean
                then closable_beside_brackets(@accountId::text, @symbol::text, @side::text, route)
                else (route ->> 'closable')::numeric end as closable
    from routed
  ), verdict as materialized (
    select now, terms,
           coalesce(route ->> 'venue', @earlierVenue::text) as venue,
           coalesce(route ->> 'routedBy', @earlierRoutedBy::text) as routed_by,
           not @isUndecided::boolean or (now <= @acceptBy::timestamptz and coalesce(now < @expireAt::timestamptz, true)) as in_time,
           case when @isUndecided::boolean
             then coalesce(
               case when @stopPrice::numeric is not null
                 then check_stop_order(@symbol::text, @orderType::text, @stopPrice::numeric) end,
               check_order(@accountId::text, @symbol::text, @side::text, @quantity::numeric,
                           coalesce(@limitPrice::numeric, @stopPrice::numeric), @quotePrice::numeric, @unitValue::numeric,
                           quotes => @otherQuotes::jsonb, closable => closable,
                           is_limit => @limitPrice::numeric is not null, terms => terms, is_reduce_only => @reduceOnly::boolean,
                           stop_price => @stopPrice::numeric, spread => @spread::numeric),
               route -> 'refusal',
               case when @mustReduce::boolean
                 then check_reduce_only(@accountId::text, @symbol::text, @side::text, @quantity::numeric, closable) end)
           end as broken_rule
    from limited
  ), key as (
    insert into idempotency_keys
      (account_id, client_order_id, request_hash, request_id, status_code, answer, created_at, received_at)
    select @accountId::text, @clientOrderId::text, decode(@requestHash::text, 'hex'), @requestId::text, @statusCode::integer,
           (left(array_to_string(@answerParts::text[], ${rfc3339('now')}), -1)
            || coalesce(',"venue":"' || venue || '","routedBy":"' || routed_by || '"', '') || '}')::json,
           now, @receivedAt::timestamptz
    from verdict
    where in_time and broken_rule is null
      and not exists (select from orders where account_id = @accountId::text and client_order_id = @clientOrderId::text)
    on conflict on constraint idempotency_keys_pkey do nothing
    returning account_id, client_order_id, request_hash, answer, created_at
  ), inserted_order as (
    insert into orders
      (account_id, client_order_id, request_hash, symbol, side, order_type, quantity,
       limit_price, stop_price, time_in_force, expire_at,
       status, refusal_code, quote_evidence, last_event_sequence, accepted_at, updated_at,
       requested_venue, venue, routed_by, reduce_only, group_id, group_role, closes_out, commission)
    select account_id, client_order_id, request_hash, @symbol::text, @side::text, @orderType::text, @quantity::numeric,
           @limitPrice::numeric, @stopPrice::numeric, @timeInForce::text, @expireAt::timestamptz,
           @status::text, @refusalCode::text, @evidence::jsonb, 1, created_at, created_at,
           @requestedVenue::text, venue, routed_by, @reduceOnly::boolean, @groupId::text, @role::text, @closeOut::boolean, terms
    from key, verdict
    returning account_id, client_order_id, accepted_at, ${routeOf('orders')} as route
  ), event as (
    insert into order_events (account_id, client_order_id, sequence, type, detail, recorded_at)
    select account_id, client_order_id, 1, @eventType::text, @eventDetail::jsonb || coalesce(route::jsonb, '{}'), accepted_at
    from inserted_order
  )
  select (select answer::text from key) as "answer", (select route from inserted_order) as "route",
         now > @acceptBy::timestamptz as "isLate", terms as "commission",
         broken_rule as "brokenRule",
         has_parked_executions(@accountId::text, @clientOrderId::text) as "parkedExecutions"
  from verdict`,
});

export async function insertOrder(
  queryable: Queryable,
  { request, requestHash, requestId, receivedAt, acceptBy, sentBy }: AcceptOrderCommand,
  { statusCode, answerParts, refusal, evidence, otherQuotes, forgotten }: NewOrder,
): Promise<InsertedOrder> {
  const { quotePrice, unitValue, spread } = checkedPrices(request.side, request, quoteOf(evidence));
  const { decidedAt, route, commission } = { ...forgotten };
  const statement = INSERT_ORDER({
    ...requestValues(request),
    requestHash,
    requestId,
    receivedAt,
    acceptBy,
    statusCode,
    answerParts,
    quotePrice,
    unitValue,
    spread,
    otherQuotes: JSON.stringify(otherQuotes),
    // Undefined becomes null.
    evidence: JSON.stringify(evidence),
    isUndecided: refusal === undefined && forgotten === undefined,
    refusalCode: refusal?.code,
    status: refusal === undefined ? 'PENDING_NEW' : 'REFUSED',
    eventType: refusal === undefined ? 'ACCEPTED' : 'REFUSED',
    eventDetail: JSON.stringify({
      ...sentBy,
      ...membershipOf(request),
      code: refusal?.code,
      detail: refusal?.detail,
    }),
    decidedAt,
    earlierVenue: route?.venue,
    earlierRoutedBy: route?.routedBy,
    earlierCommission: JSON.stringify(commission),
  });
  const row = await firstRow<InsertedOrder>(queryable, statement);
  assert(row !== undefined, 'the statement always returns one row');
  return row;
}

function requestValues(request: Linked<OrderRequest>): Record<string, unknown> {
  const { reduceOnly = false, group, closeOut = false } = request;
  const { groupId, role } = membershipOf(request);
  return {
    workflowId: orderWorkflowId(request),
    accountId: request.accountId,
    clientOrderId: request.clientOrderId,
    symbol: request.symbol,
    side: request.side,
    orderType: request.type,
    quantity: request.quantity,
    limitPrice: request.limitPrice,
    stopPrice: request.stopPrice,
    timeInForce: request.timeInForce,
    expireAt: request.expireAt,
    requestedVenue: request.venue,
    // The venue of a bracket must take its stop loss, and exits without an entry must only reduce the position.
    hasStopLoss: group?.request.stopLoss !== undefined,
    mustReduce: reduceOnly || isExit(group?.role),
    reduceOnly,
    groupId,
    role,
    closeOut,
    isClosing: closeOut || request.close !== undefined,
  };
}

function membershipOf({ group }: Linked<OrderRequest>): {
  readonly groupId?: string;
  readonly role?: string;
} {
  return group === undefined ? {} : { groupId: group.request.groupId, role: group.role };
}
