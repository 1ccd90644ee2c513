import type { TradingDayEnd } from '../../domain/deadlines';
import {
  priceAtDayEnd,
  type PriceHistory,
  type PriceSource,
  type Sample,
  type SampledSymbol,
} from '../../domain/margin/readings';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../domain/trading-day';
import { valuesOf } from '../known-names';
import { isOpen } from '../order-status';
import { allRows, firstRow, millisecondsOf, type Queryable } from '../pool';
import { findEarlierPrices, inheritPrices } from './inherited-prices';

/** The rows of `margin_prices`, and the prices at the ends of trading days. */

/** A sample that nothing has followed for this long values no account. */
const GOOD_FOR_MS = 3_000;
/** After an outage, this many days can get the price of a market that has stayed closed. */
const MAX_ENDED_DAYS = 7;
/** A row gets a new key after this many samples, so a read passes no more old versions. The samples between change no index. */
export const GENERATION_SAMPLES = 8;

/** True if a symbol is held. With `=`, the planner would expect a match at once, and scan the table. */
export const isHeld = (terms: string): string => `(
  select true from positions held where held.symbol between ${terms}.symbol and ${terms}.symbol and held.quantity <> 0 order by held.symbol limit 1)`;

/**
 * The queries `valued`, of the symbols that have a rate or are held, `converting`, of those that pair two currencies in use, and `sampled`,
 * of both. One that was sampled stays, so that it has a price when it is needed again.
 */
export const SYMBOLS_IN_USE = `
  valued as materialized (
    select symbol, quote_currency from instrument_terms t
    where settlement in ('full', 'profit') and (margin_rate is not null or ${isHeld('t')})
  ), currencies as materialized (
    select quote_currency from valued
    union ${valuesOf('currency', 'balances')}
    union ${valuesOf('margin_currency', 'trading_rules')}
    union select currency from commission_schedules union select currency from plan_commissions
  ), converting as (
    select symbol, base_currency, quote_currency from instruments
    where base_currency in (select * from currencies) and quote_currency in (select * from currencies)
  ), sampled as (
    select symbol from valued union select symbol from converting union select symbol from stored_prices() join instruments using (symbol))`;

/** Lists the symbols whose prices value accounts. */
export async function listValuedSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    name: 'list-valued-symbols',
    text: `with ${SYMBOLS_IN_USE} select symbol as "symbol" from sampled order by 1`,
  });
  return rows.map(({ symbol }) => symbol);
}

/** Lists the symbols that are held or ordered, or that convert a currency. It reads all open orders. */
export async function listUrgentSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      with ${SYMBOLS_IN_USE}
      select symbol as "symbol" from valued t where ${isHeld('t')}
      union select symbol from converting
      union select symbol from orders where ${isOpen('orders')}`,
  });
  return rows.map(({ symbol }) => symbol);
}

export interface StoredSymbol extends SampledSymbol {
  readonly symbol: string;
  /** The version of its row; null without one. */
  readonly version: string | null;
  /** The row's place in its table, by which a sample finds it without passing older versions. */
  readonly place: string | null;
}

/** Each sample rewrites it, so readings are stored without the names of their members. */
interface StoredHistory extends Omit<PriceHistory, 'readings'> {
  readonly readings: readonly [bid: string, ask: string, ageMs: number, source?: PriceSource][];
}

const timeOf = (ms: string): string => `to_timestamp(${ms} / 1000)`;

const lastJump = (price: string): string => timeOf(`(${price}.history ->> 'jumpedMs')::float8`);
const hasJustJumped = (price: string): string => `${lastJump(price)} > now() - interval '5 minutes'`;

/** The time of a price's last jump, while it is in doubt and for at least five minutes. So an alert sees a short one, too. */
export const jumpedAt = (price: string): string =>
  `case when ${price}.history -> 'hasJumped' is not null or ${hasJustJumped(price)} then ${lastJump(price)} end`;

/** A halted or removed symbol gets no readings that end its doubt. It must not keep the alert firing, which would hide the next jump. */
export async function countJumpedPrices(queryable: Queryable): Promise<number> {
  const text = `
    select count(${jumpedAt('m')})::integer as "count" from stored_prices() m
    where ${hasJustJumped('m')} or symbol in (
      select symbol from instruments except select symbol from trading_rules where account_id = '' and state = 'HALTED')`;
  return (await firstRow<{ count: number }>(queryable, { text }))?.count ?? 0;
}

/** The history of the row `m` without one. A price of 0.6.0 is one reading, so an upgrade keeps that of a closed market or gate. */
const FIRST_HISTORY = `case when m.price is null then json_build_object('readings', '[]'::json, 'sampledMs', ${millisecondsOf('clock.at')})
  when m.good_until is null then json_build_object('sampledMs', ${millisecondsOf('m.sampled_at')}, 'readings', json_build_array(
    json_build_array(m.price::text, m.price::text, coalesce(${millisecondsOf('m.sampled_at - m.kept_from')}, 0))))
  else json_strip_nulls(json_build_object(
    'readings', json_build_array(json_build_array(m.price::text, m.price::text, 0)), 'sampledMs', ${millisecondsOf('m.sampled_at')},
    'quotedMs', ${millisecondsOf('m.sampled_at')}, 'countsFromMs', ${millisecondsOf('m.kept_from')})) end`;

/** The `JumpTerms` of the symbol `s`. */
const JUMP_TERMS = `(
  select json_strip_nulls(json_build_object(
    'marginRate', r.rate::text, 'minMargin', trim_scale(round(r.min_initial / r.multiplier, 18))::text,
    'tickSize', (select i.tick_size::text from instruments i where i.symbol = s.symbol)))
  from (select) always left join margin_rates('', s.symbol) r on true)`;

/**
 * Reads the symbols that have had no sample for `everyMs`, or one in the future. A sample counts from now, before the gate is asked, so
 * a process that freezes in between stores one that has expired.
 */
export async function beginSample(
  queryable: Queryable,
  symbols: readonly string[],
  everyMs = 0,
): Promise<StoredSymbol[]> {
  const rows = await allRows<Omit<StoredSymbol, 'history'> & { history: StoredHistory }>(queryable, {
    name: 'begin-sample',
    text: `
      with clock as materialized (select clock_timestamp() as at)
      select s.symbol as "symbol", m.version::text as "version", m.place::text as "place",
             ${millisecondsOf('clock.at')} as "nowMs", h.history as "history", ${JUMP_TERMS} as "jumpTerms",
             m.awaits_open is true as "awaitsOpen", exists (select from closed_hours(s.symbol, clock.at) offset 0) as "isClosed",
             (select state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = s.symbol) is true as "isHalted",
             (select ${millisecondsOf('moment')} from generate_series(date_trunc('minute', last.at) + '1 minute', clock.at, '15 minutes') moment
              where not exists (select from closed_hours(s.symbol, moment) offset 0) limit 1) as "openMs"
      -- The subquery hides the array's length, for which PostgreSQL would plan each call again.
      from clock, unnest((select $1::text[])) s (symbol)
           left join lateral (select place, version, (stored).* from find_price(s.symbol)) m on true,
           lateral (select coalesce(m.history, ${FIRST_HISTORY}) as history) h,
           lateral (select ${timeOf(`(h.history ->> 'sampledMs')::float8`)} as at offset 0) last
      where m.history is null or last.at > clock.at or last.at <= clock.at - $2::integer * interval '1 ms'`,
    values: [symbols, everyMs],
  });
  return rows.map((row) => ({ ...row, history: unpack(row.history) }));
}

export interface SampleTerms {
  readonly tradingDayEnd: TradingDayEnd;
  readonly goodForMs?: number;
}

const SAMPLE_COLUMNS = `history, awaits_open, price, source, low, high, low_mid, high_mid, bid, ask, is_doubtful, priced_at, sampled_at,
  band_until, good_until, kept_from`;

/**
 * Stores the samples of what one `beginSample` has read, with the prices of the days that have ended. It leaves out a symbol whose row
 * is locked or has changed since: by another process's sample, a split or an operator.
 */
export async function storeSample(
  queryable: Queryable,
  symbols: readonly StoredSymbol[],
  sampleOf: (symbol: StoredSymbol) => Sample,
  { tradingDayEnd, goodForMs = GOOD_FOR_MS }: SampleTerms,
): Promise<void> {
  const rows = symbols.map((each) => {
    const { history, awaitsOpen, price } = sampleOf(each);
    return {
      ...price,
      symbol: each.symbol,
      version: each.version,
      place: each.place,
      nowMs: each.nowMs,
      awaitsOpen,
      history: pack(history),
    };
  });
  await queryable.query({
    text: `
      with given (symbol, version, place, ${SAMPLE_COLUMNS}) as materialized (
        select symbol, version, place, history, "awaitsOpen", price, source, low, high, "lowMid", "highMid", bid, ask,
               "isDoubtful" is true, priced_at, sampled_at, ends_at, case when "isGood" then ends_at end,
               case when "isKept" is not false then coalesce(priced_at, sampled_at) end
        from json_to_recordset($1::json) as (
               symbol text, version xid, history json, "awaitsOpen" boolean, price numeric, source text, low numeric, high numeric,
               "lowMid" numeric, "highMid" numeric, bid numeric, ask numeric, "isDoubtful" boolean, "isGood" boolean, "isKept" boolean,
               "takenMs" float8, "nowMs" float8, place tid),
             ${timeOf('"takenMs"')} priced_at, ${timeOf('"nowMs"')} sampled_at, ${timeOf('("nowMs" + $2::integer)')} ends_at
      ), unchanged as materialized (
        select g.* from given g,
          lateral (select from margin_prices m
                   where m.ctid = g.place and m.symbol = g.symbol and m.xmin = g.version for update skip locked) locked
      ), updated as (
        update margin_prices m set (${SAMPLE_COLUMNS}) = (${SAMPLE_COLUMNS.replaceAll(/\w+/g, 'u.$&')}),
          generation = m.generation + (m.generation_samples + 1) / ${GENERATION_SAMPLES},
          generation_samples = (m.generation_samples + 1) % ${GENERATION_SAMPLES}
        from unchanged u where m.ctid = u.place
      ), inserted as (
        insert into margin_prices (symbol, ${SAMPLE_COLUMNS})
        select symbol, ${SAMPLE_COLUMNS} from given where version is null order by symbol on conflict (symbol, generation) do nothing
      )
      insert into day_prices (day, symbol, price, source, priced_at)
      select day, symbol, price, source, ${timeOf('"takenMs"')}
      from json_to_recordset($3::json) as (day date, symbol text, price numeric, source text, "takenMs" float8)
      where symbol in (select symbol from unchanged) on conflict (day, symbol) do nothing`,
    values: [JSON.stringify(rows), goodForMs, JSON.stringify(pricesOfEndedDays(symbols, tradingDayEnd))],
  });
}

function pricesOfEndedDays(symbols: readonly StoredSymbol[], end: TradingDayEnd): object[] {
  const prices = [];
  let day = tradingDayOf(symbols[0]?.nowMs ?? 0, end);
  for (let count = 0; count < MAX_ENDED_DAYS; count += 1) {
    const endMs = startOfTradingDay(day, end);
    const crossing = symbols.filter(({ history }) => history.sampledMs < endMs);
    if (crossing.length === 0) break;
    day = nextDay(day, -1);
    for (const each of crossing) {
      const price = priceAtDayEnd(each, endMs);
      if (price !== undefined) prices.push({ ...price, symbol: each.symbol, day });
    }
  }
  return prices;
}

function pack({ readings, ...times }: PriceHistory): StoredHistory {
  return {
    ...times,
    readings: readings.map(({ bid, ask, takenMs, source }) => {
      const ageMs = times.sampledMs - takenMs;
      return source === 'feed' ? [bid, ask, ageMs] : [bid, ask, ageMs, source];
    }),
  };
}

function unpack({ readings, ...times }: StoredHistory): PriceHistory {
  return {
    ...times,
    readings: readings.map(([bid, ask, ageMs, source = 'feed']) => ({
      bid,
      ask,
      source,
      takenMs: times.sampledMs - ageMs,
    })),
  };
}

/** Bookings with the same ratio in different accounts are one split for this long. */
const SAME_SPLIT = `interval '7 days'`;

/** Forgets the price at the first booking of a split. A price that has come since is in the new units, and stays. */
export async function splitPrice(
  queryable: Queryable,
  split: Readonly<Record<'id' | 'accountId' | 'symbol', string>> & { readonly ratio?: string | undefined },
): Promise<void> {
  const { id, accountId, symbol, ratio } = split;
  const earlier = await findEarlierPrices(queryable, symbol, ratio);
  const { rowCount } = await queryable.query({
    text: `
      update margin_prices set split_ratio = $2::text, split_at = now()
      where symbol = $1::text and ((split_ratio = $2::text and split_at > now() - ${SAME_SPLIT}) is not true or exists (
        select from adjustments a
        where a.account_id = $3::text and a.symbol = $1::text and a.id <> $4::text and a.terms ->> 'ratio' = $2::text
          and (a.decision ->> 'isBooked')::boolean and (a.decision ->> 'at')::timestamptz >= split_at))`,
    values: [symbol, ratio, accountId, id],
  });
  if (rowCount !== 1) return;
  await forgetPrice(queryable, symbol);
  await inheritPrices(queryable, symbol, earlier);
}

/**
 * The bounds that the row `p` leaves for gains while it has no price. A symbol that trades may be quoted in the new units already, so its
 * price bounds nothing. A halt may have come too late, so the prices before it count, too.
 */
const UNSPLIT_QUOTE = `
  select p.unsplit_low, p.unsplit_high, p.unsplit_at where p.price is null
  union all
  select least(p.price, p.bid, m.recent_low), greatest(p.price, p.ask, m.recent_high), m.read_at from symbol_price(p.symbol) m
  where p.price is not null
    and (m.is_kept or exists (select from trading_rules r where r.account_id = '' and r.symbol = p.symbol and r.state = 'HALTED'))`;

/** A price from before a split must not value the quantity after it. Until the market opens, a feed may repeat that price. */
export async function forgetPrice(queryable: Queryable, symbol: string): Promise<void> {
  await queryable.query({
    text: `
      update margin_prices p
      set awaits_open = true, (unsplit_low, unsplit_high, unsplit_at) = (${UNSPLIT_QUOTE}),
          price = null, good_until = null, history = null, source = null, priced_at = null,
          low = null, high = null, low_mid = null, high_mid = null, bid = null, ask = null
      where symbol = $1::text`,
    values: [symbol],
  });
}
