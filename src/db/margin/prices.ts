import { assert } from '../../domain/assert';
import type { Quote } from '../../domain/price';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';

/** The rows of `margin_prices`. */

/** A sample that nothing has followed for this long values no account. */
const GOOD_FOR = `interval '3 s'`;

/**
 * Lists the symbols whose prices value accounts: those that have a rate, are held or convert a currency. One that was sampled stays, or
 * it would come back with an old price outside its trading hours. It reads all positions and balances.
 */
export async function listValuedSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      with valued as materialized (
        select symbol, quote_currency from instrument_terms
        where settlement in ('full', 'profit')
          and (margin_rate is not null or symbol in (select symbol from positions where quantity <> 0))
      ), currencies as materialized (
        select currency from balances
        union select quote_currency from valued
        union select margin_currency from trading_rules
        union select currency from commission_schedules
      )
      select symbol as "symbol" from valued
      union
      select symbol from instruments
      where base_currency in (select * from currencies) and quote_currency in (select * from currencies)
      union
      select symbol from margin_prices join instruments using (symbol)`,
  });
  return rows.map(({ symbol }) => symbol);
}

/** A sample counts from before the gate is asked, so a process that freezes in between stores one that has expired. */
export async function beginSample(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ at: string }>(queryable, { text: `select ${rfc3339('now()')} as "at"` });
  assert(row !== undefined, 'the database has a clock');
  return row.at;
}

/**
 * Stores a sample, unless a later one is stored. Outside its trading hours, a symbol keeps its last good price.
 * @param quotes undefined for a symbol whose gate is closed
 */
export async function storeSample(
  queryable: Queryable,
  sampledAt: string,
  quotes: ReadonlyMap<string, Quote | undefined>,
): Promise<void> {
  const prices = [...quotes.values()];
  await queryable.query({
    text: `
      insert into margin_prices as m (symbol, price, sampled_at, good_until)
      select symbol, case when is_closed then coalesce(last, mid) else coalesce(mid, last) end, $1::timestamptz,
             case when mid is not null or is_closed and last is not null then $1::timestamptz + ${GOOD_FOR} end
      from unnest($2::text[], $3::numeric[], $4::numeric[]) as q (symbol, bid, ask), lateral (
        select trim_scale((bid + ask) * 0.5) as mid, (select price from margin_prices where symbol = q.symbol) as last,
               exists (select from closed_hours(q.symbol, $1::timestamptz)) as is_closed) facts
      order by symbol
      on conflict (symbol) do update set price = excluded.price, sampled_at = excluded.sampled_at, good_until = excluded.good_until
      where m.sampled_at < excluded.sampled_at`,
    values: [
      sampledAt,
      [...quotes.keys()],
      prices.map((quote) => quote?.bid),
      prices.map((quote) => quote?.ask),
    ],
  });
}
