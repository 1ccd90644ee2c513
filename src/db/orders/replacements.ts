import type { GivenUpCommand, ReplaceOrderCommand } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import {
  type OrderKey,
  type OrderTerms,
  type ReplacementStatus,
  type ReplaceRequest,
} from '../../domain/order';
import { withReport } from '../../domain/order-progress';
import { checkedPrices, type Quote } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { type OtherQuotes, type UnquotedValue } from '../../domain/trading-rules';
import { findBooksState } from '../books';
import { withNamedParameters } from '../named-parameters';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { findRequestedQuantity } from './earlier-orders';
import { lockOrder, updateOrder, type LockedOrder, type OrderEvent } from './order-updates';
import { addsRisk, judgeReplacement, refusalOf } from './replacement-checks';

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
 * @returns `busy` if the venue hasn't answered an earlier replacement yet or the database may have lost a halt, `UNQUOTED` if a quote
 * is needed and missing, and undefined if there is no such order
 */
export async function storeReplacement(
  pool: Pool,
  command: ReplaceOrderCommand,
  gate?: GateVerdict,
  otherQuotes: OtherQuotes = {},
): Promise<ReplacementRow | 'busy' | UnquotedValue | undefined> {
  const { accountId, clientOrderId, sentBy, expected, ...request } = command;
  const key = { accountId, clientOrderId };
  return inTransaction(pool, async (connection) => {
    const order = await lockOrder(connection, key);
    if (order === undefined) return undefined;
    const earlier = await findReplacement(connection, key, request.replaceId);
    if (earlier !== undefined) return earlier;
    const isRisky = await addsRisk(connection, order, request);
    if (isRisky && (await findBooksState(connection)) !== 'complete') return 'busy';
    const receivedAt = isRisky ? sentBy?.receivedAt : undefined;
    const evidence = { gate, otherQuotes, receivedAt, expected, isRisky };
    const refusal = await judgeReplacement(connection, order, request, evidence);
    if (typeof refusal === 'object') return refusal;
    if (refusal === undefined && (await hasPending(connection, key))) return 'busy';
    const row = await insertReplacement(connection, order, request, {
      refusal,
      quote: quoteOf(gate),
      isRisky,
    });
    await updateOrder(connection, order, withRequest(order, row), eventsOf({ ...request, ...sentBy }, row));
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
  const row = await insertReplacement(connection, order, request, { isRisky: false });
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

function eventsOf(request: ReplaceRequest, { attempt, status, reason }: ReplacementRow): OrderEvent[] {
  return [
    requestEvent({ ...request, ...(reason === null ? { attempt } : { reason }) }),
    ...(status === 'UNSENT' ? [{ type: 'REPLACE_UNSENT', detail: { attempt } }] : []),
  ];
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
       sent_quantity, sent_limit_price, sent_stop_price, adds_risk, quote_price)
    select @accountId::text, @clientOrderId::text, @replaceId::text, @quantity::numeric, @limitPrice::numeric, @stopPrice::numeric,
           @status::text, @refusal::text,
           case when @refusal::text is null then coalesce(max(attempt), 0) + 1 end,
           case when @refusal::text is null then coalesce(@quantity::numeric, @presentQuantity::numeric) end,
           case when @refusal::text is null then coalesce(@limitPrice::numeric, @presentLimitPrice::numeric) end,
           case when @refusal::text is null then coalesce(@stopPrice::numeric, @presentStopPrice::numeric) end,
           @isRisky::boolean and @status::text = 'PENDING',
           coalesce(@quotePrice::numeric, (array_agg(quote_price order by attempt desc) filter (where status = 'REPLACED'))[1])
    from order_replacements where account_id = @accountId::text and client_order_id = @clientOrderId::text
    returning ${COLUMNS}`,
});

interface Decision {
  readonly refusal?: string | undefined;
  readonly quote?: Quote | undefined;
  readonly isRisky: boolean;
}

async function insertReplacement(
  connection: PoolClient,
  order: LockedOrder,
  { replaceId, quantity, limitPrice, stopPrice }: ReplaceRequest,
  { refusal, quote, isRisky }: Decision,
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
    isRisky,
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
