import { REFUSAL_CODES } from '../../contracts/error-codes';
import { acceptedAnswer, refusedAnswer } from '../../contracts/order-api';
import type { AcceptOrderCommand, AcceptOrderResult, StoredAnswer } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { type OrderKey, type OrderRequest, orderWorkflowId } from '../../domain/order';
import { isExit, type Linked } from '../../domain/order-groups/group';
import { checkedPrices, type Quote } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { type BrokenRule, type OtherQuotes, type UnquotedValue } from '../../domain/trading-rules';
import type { Route } from '../../domain/venue';
import { firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { findSubmission, ROUTE, type Submission } from './orders';
import { explainClosedGate, explainRefusal, type Refusal } from './explain-refusal';

export type { Refusal };

export interface AcceptOrderDecision {
  /** Absent if the order is to be accepted. */
  readonly refusal?: Refusal;
  readonly evidence?: GateVerdict;
  /**
   * The decision was made before, so no deadline and no rule applies: the database has forgotten the order, or it is an exit of an
   * accepted group.
   */
  readonly forgotten?: {
    /** RFC 3339; undefined for the present time. */
    readonly decidedAt: string | undefined;
    /** An order is never routed again. */
    readonly route?: Route | undefined;
  };
  /** Finds the quote of another symbol, if a limit has another currency than the order's symbol. Default: there is none. */
  readonly findQuote?: (symbol: string) => Promise<Quote | undefined>;
  readonly otherQuotes?: OtherQuotes;
}

export interface AcceptOrderOutcome {
  /** Absent if the order exists but the row of its idempotency key was purged. */
  readonly answer?: StoredAnswer;
  readonly result: Omit<AcceptOrderResult, 'publication'>;
  /** True if this call stored the answer, false if an earlier one did. */
  readonly stored: boolean;
}

/**
 * Stores the idempotency key with its answer, the order and the first event of its timeline, all in one statement. If the
 * key exists, nothing is written and the earlier outcome is returned. After `acceptBy` or the order's own `expireAt`,
 * measured by the database's clock, an order is never accepted but refused.
 */
export async function storeOrder(
  queryable: Queryable,
  command: AcceptOrderCommand,
  decision: AcceptOrderDecision,
): Promise<AcceptOrderOutcome> {
  const { evidence, forgotten, otherQuotes = {} } = decision;
  const refusal = await refusalIn(queryable, command, decision);
  const { request, requestHash, requestId } = command;
  // The database inserts the time of acceptance between these parts. Clients can't know the request id in advance.
  const { statusCode, body } =
    refusal === undefined ? acceptedAnswer(request, requestId) : refusedAnswer(request, refusal);
  const answerParts = body.split(requestId);
  const row = await insertOrder(queryable, command, {
    ...{ statusCode, answerParts, refusal, evidence },
    ...{ otherQuotes, forgotten },
  });
  if (row.answer !== null) {
    const { parkedExecutions, route } = row;
    return {
      answer: { requestHash, requestId, statusCode, body: row.answer },
      result:
        refusal === undefined
          ? {
              outcome: 'accepted',
              status: 'PENDING_NEW',
              parkedExecutions,
              ...(route === null ? {} : { route }),
            }
          : {
              outcome: 'refused',
              status: 'REFUSED',
              code: refusal.code,
              reason: refusal.detail,
              refusal: row.answer,
              parkedExecutions,
            },
      stored: true,
    };
  }
  const earlier = earlierOutcome(await findSubmission(queryable, request), command);
  if (earlier !== undefined) return earlier;
  assert(refusal === undefined, 'a refusal of a new key is always stored');
  return storeOrder(queryable, command, await completeDecision(queryable, command, decision, row));
}

/** A refusal that was given before stays as it was. */
async function refusalIn(
  queryable: Queryable,
  { request }: AcceptOrderCommand,
  { refusal, evidence, forgotten }: AcceptOrderDecision,
): Promise<Refusal | undefined> {
  const isOfGate = refusal !== undefined && evidence?.verdict === 'closed' && forgotten === undefined;
  return isOfGate ? explainClosedGate(queryable, request, refusal) : refusal;
}

/** The database didn't accept the order like this: a quote was missing, or it must be refused. */
async function completeDecision(
  queryable: Queryable,
  command: AcceptOrderCommand,
  decision: AcceptOrderDecision,
  { isLate, brokenRule }: InsertedOrder,
): Promise<AcceptOrderDecision> {
  const { evidence, findQuote, otherQuotes } = decision;
  if (brokenRule?.code !== 'UNQUOTED') {
    return {
      refusal: await refusalOf(queryable, command, isLate, brokenRule),
      ...(evidence === undefined ? {} : { evidence }),
    };
  }
  const quote = (await findQuote?.(brokenRule.symbol)) ?? null;
  return { ...decision, otherQuotes: { ...otherQuotes, [brokenRule.symbol]: quote } };
}

/** The outcome of an earlier `acceptOrder` with the same idempotency key; undefined for a new key. */
export function earlierOutcome(
  { answer, order, parkedExecutions }: Submission,
  { requestHash }: AcceptOrderCommand,
): AcceptOrderOutcome | undefined {
  if (order === undefined) return undefined;
  const { status, refusalCode, route } = order;
  const decision = status === 'REFUSED' ? 'refused' : 'accepted';
  const outcome = order.requestHash === requestHash ? decision : 'superseded';
  return {
    ...(answer === undefined ? {} : { answer }),
    result: {
      outcome,
      status,
      ...(refusalCode === null ? {} : { code: refusalCode }),
      ...(outcome === 'refused' && answer !== undefined ? { refusal: answer.body } : {}),
      ...(route === null ? {} : { route }),
      parkedExecutions,
    },
    stored: false,
  };
}

/**
 * Refuses an order that no workflow will accept any more. Returns the stored answer, which is an earlier one if the key
 * exists, or undefined if the key's row was purged.
 */
export async function recordRefusal(
  queryable: Queryable,
  command: AcceptOrderCommand,
  refusal: Refusal,
): Promise<StoredAnswer | undefined> {
  const { answer } = await storeOrder(queryable, command, { refusal });
  return answer;
}

/**
 * The refusal that a workflow remembers and the database has forgotten. The answer that is built from it has the same text as the
 * first one.
 */
export function rememberedRefusal({
  code,
  reason,
  refusal = '{}',
}: Pick<AcceptOrderResult, 'code' | 'reason' | 'refusal'>): Refusal | undefined {
  const known = REFUSAL_CODES.find((each) => each === code);
  if (known === undefined) return undefined;
  const facts = JSON.parse(refusal) as { readonly detail?: string };
  return { code: known, detail: reason ?? facts.detail ?? 'the order was refused', facts };
}

/** The refusal of an order while the gate is closed. */
export function gateRefusal(verdict: GateVerdict): Refusal | undefined {
  if (verdict.verdict === 'open') return undefined;
  return {
    code: verdict.code ?? 'NO_QUOTE',
    detail: verdict.reason ?? 'the quote gate is closed',
    facts: { quote: verdict },
  };
}

/** Locks an idempotency key until the transaction ends, whether or not its order exists. */
export async function lockOrderKey(connection: PoolClient, key: OrderKey): Promise<void> {
  await connection.query({
    name: 'lock-order-key',
    text: 'select pg_advisory_xact_lock(hashtextextended($1::text, 0))',
    values: [orderWorkflowId(key)],
  });
}

/** Why the database didn't accept a new order. */
async function refusalOf(
  queryable: Queryable,
  command: AcceptOrderCommand,
  isLate: boolean,
  brokenRule: BrokenRule | null,
): Promise<Refusal> {
  if (isLate) return acceptedTooLate(command);
  if (brokenRule === null) return expireAtPassed(command);
  const { code, ...facts } = brokenRule;
  return { code, detail: await explainRefusal(queryable, command.request, brokenRule), facts };
}

function expireAtPassed({ request: { expireAt } }: AcceptOrderCommand): Refusal {
  return {
    code: 'EXPIRE_AT_PASSED',
    detail: `expireAt was ${expireAt}, which had passed when the order arrived`,
  };
}

function acceptedTooLate({ acceptBy }: AcceptOrderCommand): Refusal {
  return {
    code: 'EXPIRED',
    detail: `the order was not accepted by ${acceptBy} and will not be accepted later; send it with a new clientOrderId`,
    facts: { acceptBy },
  };
}

interface NewOrder {
  readonly statusCode: number;
  readonly answerParts: readonly string[];
  readonly refusal: Refusal | undefined;
  readonly evidence: GateVerdict | undefined;
  readonly otherQuotes: OtherQuotes;
  readonly forgotten: AcceptOrderDecision['forgotten'];
}

interface InsertedOrder {
  /** Null if nothing was inserted: the key exists, or the order can't be accepted. */
  readonly answer: string | null;
  /** `acceptBy` has passed. */
  readonly isLate: boolean;
  readonly brokenRule: BrokenRule | UnquotedValue | null;
  readonly route: Route | null;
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
    select pg_advisory_xact_lock(hashtextextended($1::text, 0))
  ), time as materialized (
    select coalesce($26::timestamptz, clock_timestamp()) as now from locked
  ), routed as materialized (
    select now, case when $8::text is null and not $24::boolean
             then route_order($2::text, $11::text, $12::text, $14::numeric, $27::numeric is not null or $31::boolean, $28::text)
           end as route
    from time
  ), verdict as materialized (
    select now, coalesce(route ->> 'venue', $29::text) as venue, coalesce(route ->> 'routedBy', $30::text) as routed_by,
           $8::text is not null or $24::boolean or (now <= $9::timestamptz and coalesce(now < $10::timestamptz, true)) as in_time,
           case when $8::text is null and not $24::boolean
             then coalesce(
               case when $27::numeric is not null then check_stop_order($11::text, $13::text, $27::numeric) end,
               check_order($2::text, $11::text, $12::text, $14::numeric, coalesce($15::numeric, $27::numeric), $22::numeric,
                           $23::numeric, quotes => $25::jsonb, closable => (route ->> 'closable')::numeric,
                           is_limit => $15::numeric is not null),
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
       requested_venue, venue, routed_by, reduce_only, group_id, group_role)
    select account_id, client_order_id, request_hash, $11::text, $12::text, $13::text, $14::numeric, $15::numeric,
           $27::numeric, $16::text, $10::timestamptz, $17::text, $8::text, $18::jsonb, 1, created_at, created_at,
           $28::text, venue, routed_by, $33::boolean, $34::text, $35::text
    from key, verdict
    returning account_id, client_order_id, accepted_at, ${ROUTE} as route
  ), event as (
    insert into order_events (account_id, client_order_id, sequence, type, detail, recorded_at)
    select account_id, client_order_id, 1, $19::text, $20::jsonb || coalesce(route::jsonb, '{}'), accepted_at
    from inserted_order
  )
  select (select answer::text from key) as "answer", (select route from inserted_order) as "route",
         now > $9::timestamptz as "isLate",
         broken_rule as "brokenRule",
         has_parked_executions($2::text, $3::text) as "parkedExecutions"
  from verdict`;

async function insertOrder(
  queryable: Queryable,
  { request, requestHash, requestId, receivedAt, acceptBy, sentBy }: AcceptOrderCommand,
  { statusCode, answerParts, refusal, evidence, otherQuotes, forgotten }: NewOrder,
): Promise<InsertedOrder> {
  const prices = checkedPrices(request.side, request, quoteOf(evidence));
  const { decidedAt, route } = { ...forgotten };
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
    ],
  });
  assert(row !== undefined, 'the statement always returns one row');
  return row;
}

/** The venue of a bracket must take its stop loss, and exits without an entry must only reduce the position. */
function originValues(request: Linked<OrderRequest>): unknown[] {
  const { reduceOnly = false, group } = request;
  const { groupId, role } = membershipOf(request);
  return [
    group?.request.stopLoss !== undefined,
    reduceOnly || isExit(group?.role),
    reduceOnly,
    groupId,
    role,
  ];
}

function membershipOf({ group }: Linked<OrderRequest>): {
  readonly groupId?: string;
  readonly role?: string;
} {
  return group === undefined ? {} : { groupId: group.request.groupId, role: group.role };
}
