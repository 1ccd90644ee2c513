import { assert } from '../../domain/assert';
import { REASONS, withoutReason, withReasons, type Attention } from '../../domain/attention';
import { decimal } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import { isPossiblePrice, type PriceEvidence, type QuoteEvidence } from '../../domain/fill-prices';
import type { OrderKey } from '../../domain/order';
import type { LockedOrder } from '../orders/order-updates';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import type { BookedFills } from '../positions/book-fills';
import type { FillIdentity } from '../positions/fills';

/**
 * The rows of `impossible_fills`. While an account has one that isn't accepted, `impossible_fill_of` stops its payouts, its
 * new risk and its close-out. Whatever writes a row must have locked its order.
 */

export interface PricedFill extends FillIdentity {
  readonly price: string;
}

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

export function attentionWithFills(attention: Attention, impossible: readonly PricedFill[]): Attention {
  return impossible.length === 0
    ? withoutReason(attention, REASONS.impossible_price)
    : withReasons(attention, REASONS.impossible_price);
}

function evidenceOfRow({ side, limitPrice, stopPrice, quote, storedPrice }: LockedOrder): PriceEvidence {
  return {
    side,
    limits: limitPrice === null ? [] : [limitPrice],
    quotes: quote === null ? [] : [quote],
    others: [stopPrice, storedPrice].filter((each) => each !== null),
  };
}

interface FurtherEvidence extends Pick<PriceEvidence, 'limits' | 'others'> {
  /** True if a replacement was confirmed without a record of the limit before it. */
  readonly lacksLimit: boolean;
}

/** Adds the order's replacements and its symbol's stored prices to its row. A doubtful price counts: with the fill, it has two sources. */
export async function findPriceEvidence(
  queryable: Queryable,
  order: LockedOrder,
  laterQuotes: readonly QuoteEvidence[] = [],
): Promise<PriceEvidence> {
  const further = await firstRow<FurtherEvidence>(queryable, {
    name: 'find-price-evidence',
    text: `
      with sent as materialized (
        select status, sent_limit_price, earlier_limit_price, sent_stop_price, earlier_stop_price, quote_price from order_replacements
        where account_id = $1::text and client_order_id = $2::text and status <> 'REFUSED'
      )
      select array(select distinct p::text from sent, unnest(array[sent_limit_price, earlier_limit_price]) p where p is not null) as "limits",
             exists (select from sent where status = 'REPLACED' and earlier_limit_price is null) as "lacksLimit",
             array(select distinct p::text from (
               select unnest(array[sent_stop_price, earlier_stop_price, quote_price]) from sent
               union all
               select unnest(array[price, (history -> 'recent' ->> 'low')::numeric, (history -> 'recent' ->> 'high')::numeric])
               from stored_price(counted_symbol($1::text, $2::text, $3::text))) known (p) where p is not null) as "others"`,
    values: [order.accountId, order.clientOrderId, order.symbol],
  });
  assert(further !== undefined, 'a select without a table returns one row');
  const { side, limits, quotes, others } = evidenceOfRow(order);
  const allLimits = [...limits, ...further.limits];
  return {
    side,
    limits: further.lacksLimit ? [] : allLimits,
    quotes: [...quotes, ...laterQuotes],
    others: [...others, ...further.others, ...(further.lacksLimit ? allLimits : [])],
  };
}

const idsOf = (fills: readonly FillIdentity[]): string[][] => [
  fills.map(({ source }) => source),
  fills.map(({ executionId }) => executionId),
];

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

/** An accepted price keeps its row, so that a later amendment of the quantity doesn't raise the question again. */
async function replaceImpossible(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
  judged: readonly FillIdentity[],
  impossible: readonly PricedFill[],
): Promise<void> {
  await connection.query({
    name: 'replace-impossible-fills',
    text: `
      with impossible as (
        select * from unnest($5::text[], $6::text[], $7::numeric[]) i (source, execution_id, price)
      ), settled as (
        delete from impossible_fills
        where account_id = $1::text and client_order_id = $2::text and accepted_at is null
          and (source, execution_id) in (select * from unnest($3::text[], $4::text[]))
          and (source, execution_id, price) not in (select * from impossible)
      )
      insert into impossible_fills (source, execution_id, price, account_id, client_order_id)
      select source, execution_id, price, $1::text, $2::text from impossible
      on conflict on constraint impossible_fills_pkey do nothing`,
    values: [
      accountId,
      clientOrderId,
      ...idsOf(judged),
      ...idsOf(impossible),
      impossible.map(({ price }) => price),
    ],
  });
}

/** Lists the fills of an order whose price is neither amended nor accepted. */
export function listImpossibleFills(queryable: Queryable, key: OrderKey): Promise<PricedFill[]> {
  return allRows(queryable, {
    name: 'list-impossible-fills',
    text: `
      select source as "source", execution_id as "executionId", trim_scale(price)::text as "price" from impossible_fills
      where account_id = $1::text and client_order_id = $2::text and accepted_at is null order by source, execution_id`,
    values: [key.accountId, key.clientOrderId],
  });
}

/** Lets prices count. After a restore, this may come before the fills. */
export async function acceptFillPrices(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
  fills: readonly PricedFill[],
): Promise<void> {
  await connection.query({
    text: `
      insert into impossible_fills as i (source, execution_id, price, account_id, client_order_id, accepted_at)
      select source, execution_id, price, $1::text, $2::text, now()
      from unnest($3::text[], $4::text[], $5::numeric[]) f (source, execution_id, price)
      on conflict on constraint impossible_fills_pkey do update set accepted_at = coalesce(i.accepted_at, now())`,
    values: [accountId, clientOrderId, ...idsOf(fills), fills.map(({ price }) => price)],
  });
}

/** Says why an account's money is uncertain; undefined if it isn't. */
export async function findImpossibleFill(
  queryable: Queryable,
  accountId: string,
): Promise<string | undefined> {
  const row = await firstRow<{ doubt: string | null }>(queryable, {
    text: 'select impossible_fill_of($1::text) as "doubt"',
    values: [accountId],
  });
  return row?.doubt ?? undefined;
}
