import { assert } from '../../domain/assert';
import { findChangedValues, type Values } from '../../domain/expected-values';
import { isTerminal, type OrderKey, type ReplaceRequest } from '../../domain/order';
import type { GroupRequest } from '../../domain/order-groups/group';
import { movedEntryFaults, type ExitPrices } from '../../domain/order-groups/group-faults';
import { checkedPrices, type Quote } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import {
  CHANGED_MEANWHILE,
  MAX_REPLACEMENT_WAIT_MS,
  onlyShrinks,
  PRICES,
  tightensStop,
  type PresentTerms,
} from '../../domain/replacement';
import type { BrokenRule, OtherQuotes, UnquotedValue } from '../../domain/trading-rules';
import { withNamedParameters } from '../named-parameters';
import { firstRow, type PoolClient, type Queryable } from '../pool';
import { isOrderOfClose } from './close-link';
import { findCountedExit } from './counted-exit';
import { explainRefusal, withClosedHours } from './explain-refusal';
import type { LockedOrder } from './order-updates';

/** The checks of a replacement. Unless it only shrinks its order, they are those of a new order. */

/** True unless the replacement shrinks its order, or the order can still only reduce a position, like a stop that is moved. */
export async function addsRisk(
  queryable: Queryable,
  order: OrderKey & PresentTerms,
  request: ReplaceRequest,
): Promise<boolean> {
  if (onlyShrinks(order, request)) return false;
  const row = await firstRow(queryable, {
    text: `
      select from orders
      where account_id = $1::text and client_order_id = $2::text and case
        when reduce_only or group_role in ('stopLoss', 'takeProfit') then false
        else not keeps_closing($1::text, $2::text, coalesce($3::numeric, quantity) - cumulative_quantity) end`,
    values: [order.accountId, order.clientOrderId, request.quantity],
  });
  return row !== undefined;
}

interface Evidence {
  /** Undefined if the quote gate doesn't answer. */
  readonly gate: GateVerdict | undefined;
  readonly otherQuotes: OtherQuotes;
  /** When the request arrived; RFC 3339. Undefined if it has no deadline. */
  readonly receivedAt: string | undefined;
  /** The terms that the sender has read. */
  readonly expected: Values | undefined;
  /** See `addsRisk`. */
  readonly isRisky: boolean;
}

/** Finds out why the order can't be replaced like this. */
export async function judgeReplacement(
  connection: PoolClient,
  order: LockedOrder,
  request: ReplaceRequest,
  evidence: Evidence,
): Promise<string | UnquotedValue | undefined> {
  const refusal = (await plannerRefusalOf(connection, order, request)) ?? refusalOf(order, request);
  if (refusal !== undefined || onlyShrinks(order, request)) return refusal;
  if (isOutdated(order, request, evidence)) return CHANGED_MEANWHILE;
  return (
    (await findLateness(connection, order, evidence)) ?? judgeTerms(connection, order, request, evidence)
  );
}

/** A tighter stop of a position never waits for a second look. */
function isOutdated(order: LockedOrder, request: ReplaceRequest, { expected, isRisky }: Evidence): boolean {
  if (!isRisky && tightensStop(order, request)) return false;
  return findChangedValues(expected, { ...order, quantity: order.quantity.toFixed() }).length > 0;
}

async function judgeTerms(
  connection: PoolClient,
  order: LockedOrder,
  request: ReplaceRequest,
  { gate, otherQuotes }: Evidence,
): Promise<string | UnquotedValue | undefined> {
  if (gate === undefined) return { code: 'UNQUOTED', symbol: order.symbol };
  const quote = quoteOf(gate);
  if (quote === undefined)
    return withClosedHours(connection, order.symbol, gate.reason ?? 'the quote gate is closed');
  const broken = await findBrokenRule(connection, order, request, quote, otherQuotes);
  if (broken === null)
    return order.role === 'entry' ? judgeEntry(connection, order, request, quote) : undefined;
  return broken.code === 'UNQUOTED' ? broken : explainRefusal(connection, order, broken);
}

const lastExitPrice = (role: string, column: string): string => `(
  select trim_scale(e.${column})::text from orders e
  where (e.account_id, e.group_id, e.group_role) = (g.account_id, g.group_id, '${role}') order by e.id desc limit 1)`;

/** The exits of a bracket must enclose its entry, as at its acceptance. */
async function judgeEntry(
  connection: PoolClient,
  order: LockedOrder,
  request: ReplaceRequest,
  quote: Quote,
): Promise<string | undefined> {
  const row = await firstRow<ExitPrices & { group: GroupRequest }>(connection, {
    text: `
      select g.request as "group", ${lastExitPrice('stopLoss', 'stop_price')} as "stopPrice",
             ${lastExitPrice('takeProfit', 'limit_price')} as "limitPrice"
      from orders o join order_groups g using (account_id, group_id) where o.id = $1::bigint`,
    values: [order.id],
  });
  assert(row?.group.entry !== undefined, 'an entry is stored with its group');
  const entry = { ...row.group.entry };
  for (const name of PRICES) {
    const price = request[name] ?? order[name];
    if (price !== null) entry[name] = price;
  }
  const faults = movedEntryFaults({ ...row.group, entry }, row, quote);
  return faults.map(({ field, message }) => `${field} of its group ${message}`).join('; ') || undefined;
}

async function plannerRefusalOf(
  connection: PoolClient,
  order: LockedOrder,
  { quantity }: ReplaceRequest,
): Promise<string | undefined> {
  const { role, closeOut } = order;
  if (await isOrderOfClose(connection, order)) return 'its close decides the terms of this order';
  if (closeOut) return 'the close-out decides the terms of this order';
  return role === null || quantity === undefined ? undefined : 'its group decides the quantity of this order';
}

/** Says why no replacement with these terms fits the order. */
export function refusalOf(order: LockedOrder, request: ReplaceRequest): string | undefined {
  const { status, cumulativeQuantity } = order;
  const { quantity } = request;
  if (isTerminal(status)) return `the order is ${status}`;
  const missing = PRICES.find((name) => request[name] !== undefined && order[name] === null);
  if (missing !== undefined) return `the order has no ${missing}`;
  return quantity !== undefined && cumulativeQuantity.gt(quantity)
    ? `${cumulativeQuantity.toFixed()} is filled already, and quantity must not be less`
    : undefined;
}

async function findLateness(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
  { receivedAt }: Evidence,
): Promise<string | undefined> {
  const row = await firstRow<{ hasExpired: boolean | null; isLate: boolean | null }>(connection, {
    text: `
      select expire_at <= clock_timestamp() as "hasExpired",
             $3::timestamptz < clock_timestamp() - interval '${MAX_REPLACEMENT_WAIT_MS} ms' as "isLate"
      from orders where account_id = $1::text and client_order_id = $2::text`,
    values: [accountId, clientOrderId, receivedAt],
  });
  if (row?.hasExpired === true) return 'the expireAt of the order has passed';
  if (row?.isLate !== true) return undefined;
  return `the request has waited for over ${MAX_REPLACEMENT_WAIT_MS / 1_000} s; send it with a new replaceId`;
}

const CHECK_REPLACEMENT = withNamedParameters({
  text: `
    select coalesce(
             case when @stopPrice::numeric is not null
               then check_stop_order(@symbol::text, @orderType::text, @stopPrice::numeric) end,
             check_order(@accountId::text, @symbol::text, @side::text, @quantity::numeric, @price::numeric, @quotePrice::numeric,
                         @unitValue::numeric, @replacedId::text, @filledQuantity::numeric, @otherQuotes::jsonb, closable,
                         is_limit => @orderType::text = 'limit', terms => o.commission, is_reduce_only => o.reduce_only,
                         stop_price => @stopPrice::numeric, spread => @spread::numeric),
             route -> 'refusal',
             case when o.reduce_only
               then check_reduce_only(@accountId::text, counted_symbol(@accountId::text, @clientOrderId::text, @symbol::text), @side::text,
                                      @quantity::numeric, closable, @clientOrderId::text, @filledQuantity::numeric) end) as "brokenRule"
    from (
      select commission, reduce_only, group_role = 'entry' and exists (
               select from order_groups g
               where (g.account_id, g.group_id) = (orders.account_id, orders.group_id) and g.request ? 'stopLoss') as gets_stop
      from orders where account_id = @accountId::text and client_order_id = @clientOrderId::text
    ) o,
    route_order(@accountId::text, @symbol::text, @side::text, @quantity::numeric, @stopPrice::numeric is not null or o.gets_stop is true,
                @venue::text, @replacedId::text, @filledQuantity::numeric) as route,
    closable_beside_brackets(@accountId::text, @symbol::text, @side::text, route, @replacedId::text, @filledQuantity::numeric) as closable`,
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
