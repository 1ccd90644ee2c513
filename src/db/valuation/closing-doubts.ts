import { contradicts, isFarPrice, type PriceCorrection } from '../../domain/nights/doubts';
import { REVISED_NIGHTS } from '../../domain/nights/night';
import type { Names } from '../known-names';
import { allRows, type Queryable } from '../pool';
import { SYMBOLS_IN_USE } from './prices';

/**
 * A sampled closing price stays open to doubt until its night is booked. A doubtful one counts as missing. The mark is in `day_prices`,
 * so a halt can set it without waiting for the lock of the nights.
 */

/** The author of the audit entries that give a night its sampled prices. */
export const NIGHT_AUTHOR = 'tekil night';
const MAX_NAMED_NIGHTS = 7;
const MAX_CLOSED_DAYS = 7;

/** SQL for `night_symbols`, without the prices that were put in doubt after the night had taken them. */
export const NIGHT_PRICES = `(
  select day, symbol, terms, converts, source, priced_at,
         case when source = 'operator'
                or (select is_doubtful from day_prices d where d.day = taken.day and d.symbol = taken.symbol) is not true
              then price end as price
  from night_symbols taken)`;

/** SQL for the sampled prices that a night may take. */
export const SAMPLED_PRICES = '(select * from day_prices where not is_doubtful)';

/** The last closing price before the sampled one `p`. The days before the first night only have samples, and a doubtful one comes last. */
const LAST_PRICE = `(
  select coalesce(price, doubtful) from generate_series(1, ${REVISED_NIGHTS}) back, lateral (select coalesce(
    (select price from ${NIGHT_PRICES} k where k.day = p.day - back and k.symbol = p.symbol),
    (select price from ${SAMPLED_PRICES} k where k.day = p.day - back and k.symbol = p.symbol)) as price,
    (select price from day_prices k where k.day = p.day - back and k.symbol = p.symbol) as doubtful) earlier
  where coalesce(price, doubtful) is not null order by price is null, back limit 1)`;

/** True if a closed market has kept the sampled price `p` since a night in which it is doubtful, and no operator has confirmed it there. */
const KEEPS_DOUBT = `exists (
  select from generate_series(1, ${MAX_CLOSED_DAYS}) back,
    lateral (select * from day_prices where day = p.day - back and symbol = p.symbol offset 0) d
  where d.is_doubtful and d.price = p.price and (d.priced_at = p.priced_at or back = 1 and p.source <> 'feed')
    and d.price is distinct from (select price from ${NIGHT_PRICES} k where k.day = d.day and k.symbol = d.symbol))`;

/** Checks the sampled prices that a night is about to take. A halt may have come before the sampler has stored them. */
export async function checkSampledPrices(queryable: Queryable, day: string): Promise<void> {
  const rows = await allRows<{ symbol: string; price: string; last: string | null; isDoubted: boolean }>(
    queryable,
    {
      text: `
      with ${SYMBOLS_IN_USE}, pairs as (
        select symbol from converting where array[base_currency, quote_currency]
          && array(select currency from plan_conversions where fee_percent is not null))
      select symbol as "symbol", p.price::text as "price",
             case when symbol in (select symbol from pairs) then ${LAST_PRICE}::text end as "last",
             ${KEEPS_DOUBT} or day = (select max(day) from day_prices)
               and (select state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = p.symbol) is true as "isDoubted"
      from ${SAMPLED_PRICES} p left join night_symbols n using (day, symbol)
      where day = $1::date and n.price is null and p.source <> 'operator'`,
      values: [day],
    },
  );
  const doubtful = rows.filter(
    ({ price, last, isDoubted }) => isDoubted || (last !== null && isFarPrice(price, last)),
  );
  for (const { symbol } of doubtful) await markDoubtful(queryable, symbol, [day]);
}

/** A locked row is being marked by somebody else, for whom a halt must not wait. */
async function markDoubtful(queryable: Queryable, symbol: string, days: readonly string[]): Promise<void> {
  await queryable.query({
    text: `
      update day_prices set is_doubtful = true where symbol = $1::text and day = any (array(
        select day from day_prices where symbol = $1::text and day = any ($2::date[]) for update skip locked))`,
    values: [symbol, days],
  });
}

interface RecentPrice {
  readonly day: string;
  readonly price: string;
  readonly source: string;
  /** True until the night has booked all accounts with it. */
  readonly isOpen: boolean;
}

/** True if the day of the sampled price `p` has a night, or will get one. */
const GETS_NIGHT = `(
  p.day >= least((select min(day) from nights), (select min(from_day) from swap_rates))
  or p.priced_at >= (select min(created_at) from plans))`;

const DAYS_BEING_BOOKED = `
  select from_day from night_revisions
  where booked_to is not null and (select done_by from audit_log where id = entry_id) = '${NIGHT_AUTHOR}'`;

/** Lists a symbol's closing prices since its last split, the latest first. */
function listRecentPrices(queryable: Queryable, symbol: string): Promise<RecentPrice[]> {
  return allRows(queryable, {
    text: `
      select (last - back)::text as "day", trim_scale(coalesce(n.price, p.price))::text as "price",
             coalesce(n.source, p.source) as "source",
             (n.price is null or n.source <> 'operator' and p.day in (${DAYS_BEING_BOOKED})) is true as "isOpen"
      from greatest((select max(day) from day_prices), (select max(day) from nights)) last
      cross join generate_series(0, ${REVISED_NIGHTS - 1}) back
      left join lateral (select * from ${NIGHT_PRICES} k where day = last - back and symbol = $1::text offset 0) n on true
      left join lateral (select * from day_prices where day = last - back and symbol = $1::text offset 0) p on true
      where (n.price is not null or ${GETS_NIGHT})
        and (coalesce(n.priced_at, p.priced_at) < (select split_at from stored_price($1::text))) is not true
      order by back`,
    values: [symbol],
  });
}

/**
 * Puts the feed's open closing prices in doubt, if a symbol is halted for all accounts. A halt doesn't say since when the price is wrong,
 * so it names the last booked night, unless a later one is still open. Returns notes.
 */
export async function doubtNightsByHalt(
  queryable: Queryable,
  { accountId, symbol }: Names,
): Promise<string[]> {
  if (symbol === undefined || accountId !== undefined) return [];
  const recent = await listRecentPrices(queryable, symbol);
  const doubted = recent.filter(
    ({ isOpen, source }, index) => source !== 'operator' && (isOpen || index === 0),
  );
  return doubt(queryable, symbol, doubted);
}

/** Puts the open closing prices in doubt that differ from an operator's price, and names the booked ones that it contradicts. */
export async function doubtNightsByPrice(
  queryable: Queryable,
  symbol: string,
  correction: PriceCorrection,
): Promise<string[]> {
  const recent = await listRecentPrices(queryable, symbol);
  const open = recent.filter(({ isOpen, price }) => isOpen && price !== correction.price);
  const booked = recent.filter(({ isOpen }) => !isOpen);
  // The market has moved since the nights before a right one.
  const right = booked.findIndex(({ price }) => !contradicts(correction, price));
  return doubt(queryable, symbol, [...open, ...(right < 0 ? booked : booked.slice(0, right))]);
}

async function doubt(
  queryable: Queryable,
  symbol: string,
  prices: readonly RecentPrice[],
): Promise<string[]> {
  const days = prices.filter(({ isOpen }) => isOpen).map(({ day }) => day);
  if (days.length > 0) await markDoubtful(queryable, symbol, days);
  return prices.slice(0, MAX_NAMED_NIGHTS).map(({ day, price, isOpen }) => {
    const command = `"tekil night prices FILE --day ${day} --reason TEXT"`;
    return isOpen
      ? `the night of ${day} books nothing more with ${symbol} at ${price}, and waits for its closing price. Give it with ${command}`
      : `the night of ${day} is booked with ${symbol} at ${price}. If that is wrong, revise it with ${command}`;
  });
}

/** Lists the doubtful prices of a night that no operator has replaced. */
export function listDoubtfulPrices(
  queryable: Queryable,
  day: string,
): Promise<Record<'symbol' | 'price', string>[]> {
  return allRows(queryable, {
    text: `
      select symbol as "symbol", trim_scale(p.price)::text as "price" from day_prices p left join ${NIGHT_PRICES} n using (day, symbol)
      where day = $1::date and p.is_doubtful and n.price is null order by symbol`,
    values: [day],
  });
}
