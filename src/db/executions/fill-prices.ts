import { assert } from '../../domain/assert';
import type { Attention } from '../../domain/attention';
import { decimal } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import { isPossiblePrice, type PriceEvidence } from '../../domain/fill-prices';
import {
  attentionWithFills,
  idsOf,
  listImpossibleFills,
  replaceImpossible,
  type PricedFill,
} from '../orders/impossible-fills';
import type { LockedOrder } from '../orders/order-updates';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import type { BookedFills } from '../positions/book-fills';
import type { FillIdentity } from '../positions/fills';

/**
 * Judges the prices of the fills that a batch has booked or amended, and returns the order's reasons for attention.
 * A fill that agrees with its order's row needs no statement.
 */
export async function judgeFillPrices(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly Execution[],
  booked: BookedFills,
): Promise<Attention> {
  const own = evidenceOfRow(order);
  const unusual = executions.filter(
    (each) =>
      each.type === 'FILL' &&
      !booked.outsideWindow.has(each) &&
      !isPossiblePrice(decimal(each.price ?? ''), own),
  );
  const amended = booked.amended.filter(({ clientOrderId }) => clientOrderId === order.clientOrderId);
  const judged = [...unusual, ...amended];
  if (judged.length === 0) return order.attention;
  const evidence = await findPriceEvidence(connection, order);
  const impossible = (await listCountedPrices(connection, judged)).filter(
    ({ price }) => !isPossiblePrice(decimal(price), evidence),
  );
  await replaceImpossible(connection, order, judged, impossible);
  return attentionWithFills(order.attention, await listImpossibleFills(connection, order));
}

function evidenceOfRow({ side, limitPrice, stopPrice, quote, storedPrice }: LockedOrder): PriceEvidence {
  return {
    side,
    limits: limitPrice === null ? [] : [limitPrice],
    quotes: quote === null ? [] : [quote],
    others: [stopPrice, storedPrice].filter((each) => each !== null),
    uncertain: [],
  };
}

interface FurtherEvidence extends Pick<PriceEvidence, 'limits' | 'others' | 'uncertain'> {
  /** True if a replacement was confirmed without a record of the limit before it. */
  readonly lacksLimit: boolean;
}

/** Adds the order's replacements and its symbol's stored prices to its row. */
export async function findPriceEvidence(queryable: Queryable, order: LockedOrder): Promise<PriceEvidence> {
  const further = await firstRow<FurtherEvidence>(queryable, {
    name: 'find-price-evidence',
    text: `
      with sent as materialized (
        select status, sent_limit_price, earlier_limit_price, sent_stop_price, earlier_stop_price, quote_price from order_replacements
        where account_id = $1::text and client_order_id = $2::text and status <> 'REFUSED'
      ), stored as materialized (
        select price, history from stored_price(counted_symbol($1::text, $2::text, $3::text))
      )
      select array(select distinct p::text from sent, unnest(array[sent_limit_price, earlier_limit_price]) p where p is not null) as "limits",
             exists (select from sent where status = 'REPLACED' and earlier_limit_price is null) as "lacksLimit",
             array(select distinct p::text from (
               select unnest(array[sent_stop_price, earlier_stop_price, quote_price]) from sent
               union all
               select (history ->> 'steadyPrice')::numeric from stored) known (p) where p is not null) as "others",
             array(select p from stored, unnest(array[price::text, history -> 'recent' ->> 'low', history -> 'recent' ->> 'high']) p
                   where p is not null) as "uncertain"`,
    values: [order.accountId, order.clientOrderId, order.symbol],
  });
  assert(further !== undefined, 'a select without a table returns one row');
  const { side, limits, quotes, others } = evidenceOfRow(order);
  const allLimits = [...limits, ...further.limits];
  return {
    side,
    limits: further.lacksLimit ? [] : allLimits,
    quotes,
    uncertain: further.uncertain,
    others: [...others, ...further.others, ...(further.lacksLimit ? allLimits : [])],
  };
}

/** Lists the prices at which fills count. A busted one has none. */
function listCountedPrices(queryable: Queryable, fills: readonly FillIdentity[]): Promise<PricedFill[]> {
  return allRows(queryable, {
    name: 'list-counted-prices',
    text: `
      select f.source as "source", f.execution_id as "executionId", f.effective_price::text as "price"
      from unnest($1::text[], $2::text[]) k (source, execution_id), lateral (
        select * from fills where (source, execution_id) = (k.source, k.execution_id) offset 0) f
      where f.effective_quantity > 0`,
    values: idsOf(fills),
  });
}
