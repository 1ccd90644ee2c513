import { decimal, decimalOfDouble, decimalText } from '../../domain/decimal';
import { isPossiblePrice } from '../../domain/fill-prices';
import type { OrderKey } from '../../domain/order';
import type { GateVerdict } from '../../domain/quote-gate';
import { isolateInTurn } from '../isolation';
import { storeAttention } from '../orders/attention';
import { acceptFillPrices, attentionWithFills, listImpossibleFills } from '../orders/impossible-fills';
import { lockAcceptedOrder } from '../orders/order-updates';
import { allRows, type Pool } from '../pool';
import { inTransaction } from '../transaction';
import { findPriceEvidence } from './fill-prices';

/** A fill can show a real gap before the feed does. Once the feed agrees, no person is needed. */

/** A later quote says nothing about the fill. */
const IS_RECENT = `accepted_at is null and found_at > now() - interval '10 minutes'`;
/** A turn takes them at random, so that orders which stay impossible keep no other one waiting. */
const MAX_ORDERS = 200;

export const HAS_RECENT_IMPOSSIBLE_FILLS = `exists (select from impossible_fills where ${IS_RECENT})`;

/** Accepts the prices of recent impossible fills that the present quote makes possible. */
export async function confirmFillPrices(
  pool: Pool,
  askGate: (symbol: string) => Promise<GateVerdict>,
): Promise<void> {
  const orders = await allRows<OrderKey & { readonly symbol: string }>(pool, {
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId", (
        select counted_symbol(account_id, client_order_id, symbol) from orders o
        where (o.account_id, o.client_order_id) = (i.account_id, i.client_order_id)) as "symbol"
      from (select account_id, client_order_id from impossible_fills where ${IS_RECENT}
            group by 1, 2 order by random() limit ${MAX_ORDERS}) i`,
  });
  const verdicts = new Map<string, GateVerdict>();
  for (const symbol of new Set(orders.map((each) => each.symbol)))
    verdicts.set(symbol, await askGate(symbol));
  await isolateInTurn(pool, 'fill_prices', orders, async ({ symbol, ...key }) => {
    const verdict = verdicts.get(symbol);
    if (verdict?.verdict === 'open') await confirmOrder(pool, key, verdict);
  });
}

function confirmOrder(pool: Pool, key: OrderKey, { bid, ask }: GateVerdict): Promise<void> {
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, key);
    const known = await findPriceEvidence(connection, order);
    const sides = [bid, ask].flatMap((side) => (side === null ? [] : [decimalText(decimalOfDouble(side))]));
    const evidence = { ...known, uncertain: [...known.uncertain, ...sides] };
    const fills = await listImpossibleFills(connection, key);
    const confirmed = fills.filter(({ price }) => isPossiblePrice(decimal(price), evidence));
    if (confirmed.length === 0) return;
    await acceptFillPrices(connection, key, confirmed);
    const left = fills.filter((fill) => !confirmed.includes(fill));
    await storeAttention(connection, key, attentionWithFills(order.attention, left));
  });
}
