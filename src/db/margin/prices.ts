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
 * True if the market of the row `m` is closed, and its price is that of the close: the market has not been open since a minute after
 * it. A price that was good at the last sample has passed this test up to then.
 */
const HAS_CLOSING_PRICE = `
  m.price is not null and not exists (
    select from (
      select excluded.sampled_at
      union all
      select generate_series(case when m.good_until is null then m.kept_from else m.sampled_at end + interval '1 minute',
                             excluded.sampled_at, interval '15 minutes')) since (moment)
    where not exists (select from closed_hours(m.symbol, moment)))`;

/**
 * Stores a sample, unless a later one is stored. Outside its trading hours, a symbol keeps the price of the close.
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
      select symbol, trim_scale((bid + ask) * 0.5), $1::timestamptz, case when bid is not null then $1::timestamptz + ${GOOD_FOR} end
      from unnest($2::text[], $3::numeric[], $4::numeric[]) as q (symbol, bid, ask)
      order by symbol
      on conflict (symbol) do update set sampled_at = excluded.sampled_at, awaits_open = false, (price, good_until, kept_from) = (
        select case when is_kept then m.price else excluded.price end,
               case when is_closing then excluded.sampled_at + ${GOOD_FOR} else excluded.good_until end,
               case when is_kept then coalesce(m.kept_from, m.sampled_at) end
        from (select ${HAS_CLOSING_PRICE} as is_closing offset 0) last, lateral (select is_closing or excluded.price is null as is_kept) kept)
      where m.sampled_at < excluded.sampled_at
        and not (m.awaits_open and exists (select from closed_hours(m.symbol, excluded.sampled_at)))`,
    values: [
      sampledAt,
      [...quotes.keys()],
      prices.map((quote) => quote?.bid),
      prices.map((quote) => quote?.ask),
    ],
  });
}

/** A price from before a split must not value the quantity after it. Until the market opens, a feed may repeat that price. */
export async function forgetPrice(queryable: Queryable, symbol: string): Promise<void> {
  await queryable.query({
    text: 'update margin_prices set price = null, good_until = null, awaits_open = true where symbol = $1::text',
    values: [symbol],
  });
}
