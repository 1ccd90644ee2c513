import type { GivenUpCommand, ReplaceOrderCommand } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import {
  isTerminal,
  type OrderKey,
  type OrderTerms,
  type ReplacementStatus,
  type ReplaceRequest,
} from '../../domain/order';
import { withReport } from '../../domain/order-progress';
import { checkedPrices, type Quote } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { type BrokenRule, type OtherQuotes, type UnquotedValue } from '../../domain/trading-rules';
import { withNamedParameters } from '../named-parameters';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { findCountedExit } from './counted-exit';
import { findRequestedQuantity } from './earlier-orders';
import { lockOrder, updateOrder, type LockedOrder, type OrderEvent } from './order-updates';
import { isSale } from './close-link';
import { explainRefusal, withClosedHours } from './explain-refusal';

/** A request to replace an order. Decimals are canonical text; null keeps the value as it is. */
export interface ReplacementRow {
  readonly replaceId: string;
  /** The attempt of the REPLACE command; null if the request was refused. */
  readonly attempt: number | null;
  readonly quantity: string | null;
  readonly limitPrice: string | null;
  readonly stopPrice: string | null;
  readonly status: ReplacementStatus;
  readonly reason: string | null;
  /** The terms in the REPLACE command, which contains the whole order; null if the request was refused. */
  readonly sentQuantity: string | null;
  readonly sentLimitPrice: string | null;
  readonly sentStopPrice: string | null;
}

const COLUMNS = `
  replace_id as "replaceId", attempt as "attempt", trim_scale(quantity)::text as "quantity",
  trim_scale(limit_price)::text as "limitPrice", trim_scale(stop_price)::text as "stopPrice", status as "status",
  reason as "reason", trim_scale(sent_quantity)::text as "sentQuantity",
  trim_scale(sent_limit_price)::text as "sentLimitPrice", trim_scale(sent_stop_price)::text as "sentStopPrice"`;

export async function findReplacement(
  queryable: Queryable,
  key: OrderKey,
  replaceId: string,
): Promise<ReplacementRow | undefined> {
  return firstRow<ReplacementRow>(queryable, {
    text: `
      select ${COLUMNS} from order_replacements
      where account_id = $1::text and client_order_id = $2::text and replace_id = $3::text`,
    values: [key.accountId, key.clientOrderId, replaceId],
  });
}

/**
 * Stores a request to replace an order, or the reason why it is refused. If the `replaceId` exists, nothing is written.
 * @param gate the present verdict on the symbol; undefined if the quote gate doesn't answer
 * @returns `busy` if the venue hasn't answered an earlier replacement yet, `UNQUOTED` if a quote is needed and missing, and
 * undefined if there is no such order
 */
export async function storeReplacement(
  pool: Pool,
  command: ReplaceOrderCommand,
  gate?: GateVerdict,
  otherQuotes: OtherQuotes = {},
): Promise<ReplacementRow | 'busy' | UnquotedValue | undefined> {
  const { accountId, clientOrderId, sentBy, ...request } = command;
  const key = { accountId, clientOrderId };
  return inTransaction(pool, async (connection) => {
    const order = await lockOrder(connection, key);
    if (order === undefined) return undefined;
    const earlier = await findReplacement(connection, key, request.replaceId);
    if (earlier !== undefined) return earlier;
    const refusal = await judge(connection, order, request, gate, otherQuotes);
    if (typeof refusal === 'object') return refusal;
    if (refusal === undefined && (await hasPending(connection, key))) return 'busy';
    const row = await insertReplacement(connection, order, request, refusal, quoteOf(gate));
    const { attempt } = row;
    await updateOrder(connection, order, withRequest(order, row), [
      requestEvent({ ...request, ...sentBy, ...(refusal === undefined ? { attempt } : { reason: refusal }) }),
      ...(row.status === 'UNSENT' ? [{ type: 'REPLACE_UNSENT', detail: { attempt } }] : []),
    ]);
    return row;
  });
}

/**
 * Stores a replacement that the order's group has decided on. No rule applies, so an exit also follows its position during a halt.
 * Does nothing if the order has ended, is being cancelled, or has got another replacement in the meantime. Otherwise returns its attempt.
 */
export async function storeGroupReplacement(
  connection: PoolClient,
  order: LockedOrder,
  request: ReplaceRequest,
): Promise<number | null> {
  if (refusalOf(order, request) !== undefined || order.requestedQuantity !== null || order.isCancelPending)
    return null;
  const row = await insertReplacement(connection, order, request, undefined, undefined);
  const { attempt } = row;
  await updateOrder(connection, order, withRequest(order, row), [requestEvent({ ...request, attempt })]);
  return attempt;
}

/** The detail of the event with which a request to replace an order is stored. */
export interface RequestedReplacement extends ReplaceRequest {
  /** Present unless the request was refused. Version 0.1.0 left it out. */
  readonly attempt?: number | null;
  /** Why it was refused. */
  readonly reason?: string;
}

function requestEvent(detail: RequestedReplacement): OrderEvent {
  return {
    type: detail.reason === undefined ? 'REPLACE_REQUESTED' : 'REPLACE_REFUSED',
    detail: { ...detail },
  };
}

/**
 * Stores a request to replace an order again that the database has forgotten. Does nothing if it knows it.
 * @param requestedAt a replacement is only sent for a short time from then on; RFC 3339
 * @param sent the terms in the REPLACE command; undefined if there was none
 */
export async function restoreReplacement(
  pool: Pool,
  key: OrderKey,
  request: RequestedReplacement,
  requestedAt: string,
  sent?: OrderTerms,
): Promise<void> {
  const { replaceId, quantity, limitPrice, stopPrice, attempt, reason } = request;
  await inTransaction(pool, async (connection) => {
    const order = await lockOrder(connection, key);
    if (order === undefined) return;
    const { limitPrice: limit, stopPrice: stop } = order;
    const present = { quantity: decimalText(order.quantity), limitPrice: limit, stopPrice: stop, ...request };
    const terms = reason === undefined ? (sent ?? present) : undefined;
    const row = await firstRow<ReplacementRow>(connection, {
      text: `
        insert into order_replacements
          (account_id, client_order_id, replace_id, quantity, limit_price, stop_price, attempt, status, reason,
           sent_quantity, sent_limit_price, sent_stop_price, created_at)
        values ($1::text, $2::text, $3::text, $4::numeric, $5::numeric, $6::numeric, $7::integer, $8::text, $9::text,
                $10::numeric, $11::numeric, $12::numeric, $13::timestamptz)
        on conflict do nothing
        returning ${COLUMNS}`,
      values: [
        ...[key.accountId, key.clientOrderId, replaceId, quantity, limitPrice, stopPrice, attempt],
        ...[reason === undefined ? 'PENDING' : 'REFUSED', reason],
        ...[terms?.quantity, terms?.limitPrice, terms?.stopPrice, requestedAt],
      ],
    });
    if (row === undefined) return;
    // Without this request, the order may have seemed filled.
    const requestedQuantity = await findRequestedQuantity(connection, order);
    const after = withReport({ ...order, requestedQuantity }, {});
    await updateOrder(connection, order, after, [requestEvent(request)]);
  });
}

function withRequest(order: LockedOrder, { status, sentQuantity }: ReplacementRow): LockedOrder {
  const { requestedQuantity } = order;
  if (status !== 'PENDING' || sentQuantity === null || requestedQuantity?.gte(sentQuantity) === true)
    return order;
  return { ...order, requestedQuantity: decimal(sentQuantity) };
}

/** Finds out why the order can't be replaced like this. */
async function judge(
  connection: PoolClient,
  order: LockedOrder,
  request: ReplaceRequest,
  gate: GateVerdict | undefined,
  otherQuotes: OtherQuotes,
): Promise<string | UnquotedValue | undefined> {
  const refusal = (await plannerRefusalOf(connection, order, request)) ?? refusalOf(order, request);
  if (refusal !== undefined || onlyReduces(order, request)) return refusal;
  if (gate === undefined) return { code: 'UNQUOTED', symbol: order.symbol };
  const quote = quoteOf(gate);
  if (quote === undefined)
    return withClosedHours(connection, order.symbol, gate.reason ?? 'the quote gate is closed');
  const broken = await findBrokenRule(connection, order, request, quote, otherQuotes);
  return broken === null || broken.code === 'UNQUOTED'
    ? (broken ?? undefined)
    : explainRefusal(connection, order, broken);
}

async function plannerRefusalOf(
  connection: PoolClient,
  order: LockedOrder,
  { quantity }: ReplaceRequest,
): Promise<string | undefined> {
  const { role, closeOut } = order;
  if (await isSale(connection, order)) return 'its close decides the terms of this order';
  if (closeOut) return 'the close-out decides the terms of this order';
  return role === null || quantity === undefined ? undefined : 'its group decides the quantity of this order';
}

function refusalOf(order: LockedOrder, request: ReplaceRequest): string | undefined {
  const { status, cumulativeQuantity } = order;
  const { quantity } = request;
  if (isTerminal(status)) return `the order is ${status}`;
  const missing = PRICES.find((name) => request[name] !== undefined && order[name] === null);
  if (missing !== undefined) return `the order has no ${missing}`;
  return quantity !== undefined && cumulativeQuantity.gt(quantity)
    ? `${cumulativeQuantity.toFixed()} is filled already, and quantity must not be less`
    : undefined;
}

const PRICES = ['limitPrice', 'stopPrice'] as const;

/** True for a replacement that only cancels a part of the order. */
function onlyReduces(order: LockedOrder, request: ReplaceRequest): boolean {
  const keepsPrices = PRICES.every((name) => (request[name] ?? order[name]) === order[name]);
  return keepsPrices && order.quantity.gte(request.quantity ?? '0');
}

const CHECK_REPLACEMENT = withNamedParameters({
  text: `
    select coalesce(
             case when @stopPrice::numeric is not null
               then check_stop_order(@symbol::text, @orderType::text, @stopPrice::numeric) end,
             check_order(@accountId::text, @symbol::text, @side::text, @quantity::numeric, @price::numeric, @quotePrice::numeric,
                         @unitValue::numeric, @replacedId::text, @filledQuantity::numeric, @otherQuotes::jsonb,
                         closable_beside_brackets(@accountId::text, @symbol::text, @side::text, route, @replacedId::text,
                                                  @filledQuantity::numeric),
                         is_limit => @orderType::text = 'limit',
                         terms => (select commission from orders
                                   where account_id = @accountId::text and client_order_id = @clientOrderId::text),
                         stop_price => @stopPrice::numeric, spread => @spread::numeric),
             route -> 'refusal') as "brokenRule"
    from route_order(@accountId::text, @symbol::text, @side::text, @quantity::numeric, @stopPrice::numeric is not null,
                     @venue::text, @replacedId::text, @filledQuantity::numeric) as route`,
});

/** Checks the order with its new terms like a new one. */
async function findBrokenRule(
  connection: PoolClient,
  order: LockedOrder,
  request: ReplaceRequest,
  quote: Quote,
  otherQuotes: OtherQuotes,
): Promise<BrokenRule | UnquotedValue | null> {
  const limitPrice = request.limitPrice ?? order.limitPrice;
  const stopPrice = request.stopPrice ?? order.stopPrice;
  const { price, quotePrice, unitValue, spread } = checkedPrices(
    order.side,
    { limitPrice, stopPrice },
    quote,
  );
  const statement = CHECK_REPLACEMENT({
    accountId: order.accountId,
    clientOrderId: order.clientOrderId,
    symbol: order.symbol,
    side: order.side,
    venue: order.venue,
    orderType: limitPrice === null ? 'market' : 'limit',
    quantity: request.quantity ?? order.quantity.toFixed(),
    filledQuantity: order.cumulativeQuantity.toFixed(),
    replacedId: order.role === 'takeProfit' ? await findCountedExit(connection, order) : order.clientOrderId,
    price,
    stopPrice,
    quotePrice,
    unitValue,
    spread,
    otherQuotes: JSON.stringify(otherQuotes),
  });
  const row = await firstRow<{ brokenRule: BrokenRule | UnquotedValue | null }>(connection, statement);
  return row?.brokenRule ?? null;
}

async function hasPending(connection: PoolClient, key: OrderKey): Promise<boolean> {
  const row = await firstRow(connection, {
    text: `
      select from order_replacements
      where account_id = $1::text and client_order_id = $2::text and status = 'PENDING'`,
    values: [key.accountId, key.clientOrderId],
  });
  return row !== undefined;
}

/** A replacement never follows a cancel: an adapter that replaces by a cancel and a new order would bring the order back. */
function acceptedStatus({ isCancelPending }: LockedOrder): ReplacementStatus {
  return isCancelPending ? 'UNSENT' : 'PENDING';
}

const INSERT_REPLACEMENT = withNamedParameters({
  text: `
    insert into order_replacements
      (account_id, client_order_id, replace_id, quantity, limit_price, stop_price, status, reason, attempt,
       sent_quantity, sent_limit_price, sent_stop_price, quote_price)
    select @accountId::text, @clientOrderId::text, @replaceId::text, @quantity::numeric, @limitPrice::numeric, @stopPrice::numeric,
           @status::text, @refusal::text,
           case when @refusal::text is null then coalesce(max(attempt), 0) + 1 end,
           case when @refusal::text is null then coalesce(@quantity::numeric, @presentQuantity::numeric) end,
           case when @refusal::text is null then coalesce(@limitPrice::numeric, @presentLimitPrice::numeric) end,
           case when @refusal::text is null then coalesce(@stopPrice::numeric, @presentStopPrice::numeric) end,
           coalesce(@quotePrice::numeric, (array_agg(quote_price order by attempt desc) filter (where status = 'REPLACED'))[1])
    from order_replacements where account_id = @accountId::text and client_order_id = @clientOrderId::text
    returning ${COLUMNS}`,
});

async function insertReplacement(
  connection: PoolClient,
  order: LockedOrder,
  { replaceId, quantity, limitPrice, stopPrice }: ReplaceRequest,
  refusal: string | undefined,
  quote: Quote | undefined,
): Promise<ReplacementRow> {
  const statement = INSERT_REPLACEMENT({
    accountId: order.accountId,
    clientOrderId: order.clientOrderId,
    replaceId,
    quantity,
    limitPrice,
    stopPrice,
    status: refusal === undefined ? acceptedStatus(order) : 'REFUSED',
    refusal,
    presentQuantity: decimalText(order.quantity),
    presentLimitPrice: order.limitPrice,
    presentStopPrice: order.stopPrice,
    quotePrice: checkedPrices(order.side, {}, quote).quotePrice,
  });
  const row = await firstRow<ReplacementRow>(connection, statement);
  assert(row !== undefined, 'an insert without a conflict clause returns its row');
  return row;
}

/**
 * Records that the venue hasn't answered a replacement, or that the replacement was never sent. Returns the order with what the
 * venue may still carry out, or undefined if the replacement was answered or given up before.
 */
export async function giveUpReplacement(
  connection: PoolClient,
  order: LockedOrder,
  { attempt, sent }: GivenUpCommand,
): Promise<LockedOrder | undefined> {
  const result = await connection.query({
    text: `
      update order_replacements set status = $4::text, updated_at = clock_timestamp()
      where account_id = $1::text and client_order_id = $2::text and attempt = $3::integer and status = 'PENDING'`,
    values: [order.accountId, order.clientOrderId, attempt, sent ? 'UNANSWERED' : 'UNSENT'],
  });
  if (result.rowCount !== 1) return undefined;
  const requestedQuantity = await findRequestedQuantity(connection, order);
  return withReport({ ...order, requestedQuantity }, {});
}
