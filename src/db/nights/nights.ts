import { randomUUID } from 'node:crypto';
import type { ClosingPrices, NightChange } from '../../contracts/nights';
import type { TradingDayEnd } from '../../domain/deadlines';
import { decimal, ZERO } from '../../domain/decimal';
import type { Night, NightSymbol } from '../../domain/nights/closing-prices';
import { isFarPrice } from '../../domain/nights/doubts';
import { REVISED_NIGHTS } from '../../domain/nights/night';
import { isCurrencyPair } from '../../domain/nights/swap-units';
import { firstUnixMsOf } from '../../domain/time-zone';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../domain/trading-day';
import { namesOf } from '../../domain/names-of';
import { recordAction, type Action } from '../audit-log';
import { findBooksState, requireCheckedBooks } from '../books';
import { requireExpected } from '../expected-values';
import { FieldRefusedError, type Noted } from '../known-names';
import { findDecimals } from '../trading/plan-decimals';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { noteReplacedChanges } from '../replaced-changes';
import { atomically, type Database } from '../transaction';
import { SYMBOLS_IN_USE } from '../valuation/prices';
import { checkSampledPrices, NIGHT_AUTHOR, NIGHT_PRICES, SAMPLED_PRICES } from '../valuation/closing-doubts';
import { refuseRows, refuseUnknownSymbols } from './refusals';
import { lockNights, reviseNightsFrom } from './revisions';

const MAX_NAMED_SYMBOLS = 100;

/** The nights and their closing prices. */

export interface Calendar {
  readonly tradingDayEnd: TradingDayEnd;
  /** Default: the present time. */
  readonly nowMs?: number;
}

export const todayOf = ({ tradingDayEnd, nowMs = Date.now() }: Calendar): string =>
  tradingDayOf(nowMs, tradingDayEnd);

export const endOf = (day: string, { tradingDayEnd }: Calendar): Date =>
  new Date(startOfTradingDay(nextDay(day), tradingDayEnd));

/** Lists the first days that have ended and lack their night. Nights begin on the day of the first plan or swap rate. */
export async function listUnopenedDays(queryable: Queryable, calendar: Calendar): Promise<string[]> {
  const first = await firstRow<{ planAt: Date | null; rateDay: string | null }>(queryable, {
    text: 'select (select min(created_at) from plans) as "planAt", (select min(from_day)::text from swap_rates) as "rateDay"',
  });
  if (first?.planAt == null && first?.rateDay == null) return [];
  const planDay = first.planAt && todayOf({ ...calendar, nowMs: first.planAt.getTime() });
  const rows = await allRows<{ day: string }>(queryable, {
    text: `
      select (first + later)::text as "day" from least($1::date, $2::date) first, generate_series(0, $3::date - first - 1) later
      where first + later not in (select day from nights) order by later limit ${REVISED_NIGHTS}`,
    values: [planDay, first.rateDay, todayOf(calendar)],
  });
  return rows.map(({ day }) => day);
}

/**
 * Opens the nights that are due, and adds to the recent ones the symbols that have got a sampled price or a rate since.
 * It does nothing in a database that may have lost a night.
 * @returns the days that it has opened
 */
export function openNights(database: Database, calendar: Calendar): Promise<string[]> {
  return atomically(database, async (connection) => {
    if ((await findBooksState(connection)) !== 'complete') return [];
    await lockNights(connection);
    const by = NIGHT_AUTHOR;
    for (const night of await listEnds(connection, nextDay(todayOf(calendar), -REVISED_NIGHTS))) {
      const symbols = await takeNewSymbols(connection, night.day);
      const action = {
        action: 'set closing prices',
        by,
        reason: 'further symbols have a price or a rate',
      } as const;
      if (symbols.length > 0) await changeNight(connection, { ...night, symbols }, action);
    }
    const days = await listUnopenedDays(connection, calendar);
    for (const day of days) {
      const symbols = await takeNewSymbols(connection, day);
      const decimals = await findDecimals(connection);
      const action = { action: 'open night', by, reason: 'the trading day has ended' } as const;
      await changeNight(
        connection,
        { day, endsAt: endOf(day, calendar).toISOString(), symbols, decimals },
        action,
      );
    }
    return days;
  });
}

const PRICE_COLUMNS = `trim_scale(p.price)::text as "price", p.source as "source", ${rfc3339('p.priced_at')} as "pricedAt"`;

/** SQL for all symbols, as the night $1 has them (`n`) or would add them, with their prices `p` from a table. */
const symbolsWithPrices = (table: string): string => `
  select symbol as "symbol", ${PRICE_COLUMNS},
         coalesce(n.terms, jsonb_build_object('baseCurrency', i.base_currency, 'quoteCurrency', i.quote_currency, 'multiplier', '1')
                           || money_terms(t)) as "terms",
         coalesce(n.converts, c.symbol is not null and not exists (
           select from night_symbols o where o.day = $1::date and o.converts
             and array[o.terms ->> 'baseCurrency', o.terms ->> 'quoteCurrency'] @> array[c.base_currency, c.quote_currency])) as "converts"
  from instruments i full join instrument_terms t using (symbol) left join currency_pairs c using (symbol)
  full join (select * from night_symbols where day = $1::date) n using (symbol)
  left join (select * from ${table} k where day = $1::date) p using (symbol)`;

/** Lists what a night lacks, without the prices that turn out to be doubtful. */
async function takeNewSymbols(queryable: Queryable, day: string): Promise<NightSymbol[]> {
  if ((await listNewSymbols(queryable, day)).length === 0) return [];
  await checkSampledPrices(queryable, day);
  return listNewSymbols(queryable, day);
}

/** A pair without a price only gets into a new night, or a new instrument would make the earlier ones wait. */
function listNewSymbols(queryable: Queryable, day: string): Promise<NightSymbol[]> {
  return allRows(queryable, {
    text: `${symbolsWithPrices(SAMPLED_PRICES)}
      where n.price is null and p.price is not null or n.symbol is null and (
        (select true from swap_rates r where r.symbol = t.symbol and r.from_day <= $1::date limit 1)
        or c.symbol is not null and not exists (select from nights where day = $1::date))
      order by 1`,
    values: [day],
  });
}

/** Returns true if a day has its night, with all sampled prices that can concern some accounts. */
export async function isNightReady(
  queryable: Queryable,
  accountIds: readonly string[],
  day: string,
): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from nights where day = $2::date and not exists (
        select from ${SAMPLED_PRICES} p left join night_symbols n using (day, symbol)
        where day = $2::date and n.price is null
          and symbol = any (array(select symbol from positions where account_id = any ($1::text[]) union select symbol from currency_pairs)))`,
    values: [accountIds, day],
  });
  return row !== undefined;
}

interface GivenPrices extends Omit<ClosingPrices, 'prices'> {
  readonly day: string;
  /** A file can have the last close of a market from an `earlierDay`. */
  readonly prices: readonly { symbol: string; price: string; earlierDay?: string | undefined }[];
}

/** Supplies or corrects closing prices, and returns notes. @throws {FieldRefusedError} */
export function setClosingPrices(
  database: Database,
  request: GivenPrices,
  by: string,
  calendar: Calendar,
): Promise<string[]> {
  const { day, reason } = request;
  return atomically(database, async (connection) => {
    await requireCheckedBooks(connection);
    await lockNights(connection);
    await openNights(connection, calendar);
    const night = await requireNight(connection, day);
    await requireExpected(request.expected, async () => {
      const symbol = request.prices[0]?.symbol ?? '';
      return (await readNights(connection, [night], [symbol]))[0]?.symbols.get(symbol);
    });
    const { changes, notes } = await checkPrices(connection, request, calendar);
    if (changes.length === 0) return notes;
    const symbols = changes.map(({ stored, price, pricedAt }) => ({
      ...stored,
      price,
      source: 'operator',
      pricedAt,
    }));
    const [before, after] = [changes.map(({ stored }) => stored), symbols].map((rows) =>
      Object.fromEntries(rows.map(({ symbol, price }) => [symbol, price])),
    );
    const action = { action: 'set closing prices', by, reason, before, after } as const;
    notes.push(...(await noteReplacedChanges(connection, { ...action, input: { day } })));
    await changeNight(connection, { ...night, symbols }, action);
    return notes;
  });
}

/** SQL for the price of a symbol that is nearest to a day, to compare a given one with. */
export const knownPrice = (symbol: string, day: string): string => `trim_scale(coalesce(
  (select k.price from generate_series(0, 7) back join ${NIGHT_PRICES} k on k.day = ${day} - back and k.symbol = ${symbol}
   where k.price is not null order by back limit 1),
  (select k.price from stored_price(${symbol}) k)))::text`;

/** The close of the market of `s` in the night $1. A split after it converts a given price, as it does a sampled one. */
const LAST_OPEN = `(
  select coalesce((select moment from generate_series(ends_at - interval '1 s', ends_at - interval '4 days', '-15 minutes') moment
                   where not exists (select from closed_hours(s.symbol, moment) offset 0) limit 1), ends_at)
  from nights where day = $1::date)`;

/** The last moment at which a day's close can be taken. A market may close after the end of the trading day. */
function latestCloseMs(day: string, calendar: Calendar): number {
  const midnightMs = firstUnixMsOf(Date.parse(nextDay(day)), calendar.tradingDayEnd.timeZone);
  return Math.max(endOf(day, calendar).getTime(), midnightMs) - 1;
}

/** Returns the prices that differ from the stored ones, and aren't older. */
async function checkPrices(
  queryable: Queryable,
  { day, prices, allowFar }: GivenPrices,
  calendar: Calendar,
): Promise<Noted<{ changes: { stored: NightSymbol; price: string; pricedAt: string }[] }>> {
  const isOld = day < nextDay(todayOf(calendar), -REVISED_NIGHTS);
  const rows = await allRows<{
    stored: NightSymbol;
    known: string | null;
    pricedAt: string;
    isInUse: boolean;
  }>(queryable, {
    text: `
      with ${SYMBOLS_IN_USE}
      select to_json(s) as "stored", ${knownPrice('s.symbol', '$1::date')} as "known",
             coalesce(s."pricedAt", ${rfc3339(LAST_OPEN)}) as "pricedAt", s.symbol in (select symbol from converting) as "isInUse"
      from (${symbolsWithPrices(NIGHT_PRICES)} where symbol = any ($2::text[])) s`,
    values: [day, prices.map(({ symbol }) => symbol)],
  });
  const found = new Map(rows.map((row) => [row.stored.symbol, row]));
  await refuseUnknownSymbols(queryable, 'prices', prices, found);
  const kept: string[] = [];
  const changes = prices.flatMap(({ symbol, price, earlierDay }) => {
    const row = found.get(symbol);
    if (row === undefined || row.stored.price === price) return [];
    const latestMs = earlierDay === undefined ? Infinity : latestCloseMs(earlierDay, calendar);
    if (Date.parse(row.pricedAt) <= latestMs) return { ...row, symbol, price };
    if (row.stored.price === null)
      return { ...row, symbol, price, pricedAt: new Date(latestMs).toISOString() };
    kept.push(symbol);
    return [];
  });
  refuseRows('prices', 'cannot be used', changes, ({ stored, price, isInUse }) => {
    // Oil is the pair of a base currency that nobody holds, and its price can be negative.
    if (stored.converts && decimal(price).lte(ZERO) && (isInUse || isCurrencyPair(stored.terms)))
      return 'converts currencies, so its price must be above 0';
    return isOld && stored.price !== null
      ? `has a price, and only the last ${REVISED_NIGHTS} nights are revised`
      : undefined;
  });
  if (allowFar !== true)
    refuseRows('allowFar', 'is needed if these prices are right', changes, ({ known, price }) =>
      known !== null && isFarPrice(price, known) ? `${price} is far from ${known}` : undefined,
    );
  const note = `the closing price of ${namesOf(kept, MAX_NAMED_SYMBOLS)} stays, because it was taken after the day in the file. To replace it, remove that day`;
  return { changes, notes: kept.length === 0 ? [] : [note] };
}

async function changeNight(
  connection: PoolClient,
  change: NightChange,
  action: Omit<Action, 'subject'>,
): Promise<void> {
  const id = randomUUID();
  const after = { endsAt: change.endsAt, symbols: change.symbols.length };
  await recordAction(connection, { id, subject: change.day, input: change, after, ...action });
  await storeNight(connection, change, id);
}

/** Applies an audit entry. A recovery does so in the order in which they were published. */
export async function storeNight(
  connection: PoolClient,
  { day, endsAt, symbols, decimals }: NightChange,
  entryId: string,
): Promise<void> {
  // A new night is booked however old it is. A price for an old one only reaches the accounts that wait for it.
  const revised = await firstRow<{ from: string }>(connection, {
    text: `select greatest(day, (select max(day) from nights) - ${REVISED_NIGHTS - 1})::text as "from" from nights where day = $1::date`,
    values: [day],
  });
  await connection.query({
    text: `
      with night as (
        insert into nights (day, ends_at, currency_decimals) values ($1::date, $2::timestamptz, $4::jsonb) on conflict (day) do nothing)
      insert into night_symbols (day, symbol, terms, converts, price, source, priced_at)
      select $1::date, * from json_to_recordset($3::json)
        as (symbol text, terms jsonb, converts boolean, price numeric, source text, "pricedAt" timestamptz)
      on conflict on constraint night_symbols_pkey do update
      set price = excluded.price, source = excluded.source, priced_at = excluded.priced_at`,
    values: [day, endsAt, JSON.stringify(symbols), decimals],
  });
  await reviseNightsFrom(connection, revised?.from ?? day, entryId);
}

type End = Pick<NightChange, 'day' | 'endsAt'>;

export function listEnds(queryable: Queryable, from: string, to = 'infinity'): Promise<End[]> {
  return allRows(queryable, {
    text: `select day::text as "day", ${rfc3339('ends_at')} as "endsAt" from nights where day between $1::date and $2::date order by nights.day`,
    values: [from, to],
  });
}

/** @throws {FieldRefusedError} */
export async function requireNight(queryable: Queryable, day: string): Promise<End> {
  const [night] = await listEnds(queryable, day, day);
  if (night !== undefined) return night;
  throw new FieldRefusedError(
    'day',
    'has no night. A day gets one within five minutes of its end, from the first plan or swap rate on',
  );
}

/** Reads nights with their pairs and some other symbols. Default: all symbols. */
export async function readNights(
  queryable: Queryable,
  ends: readonly End[],
  symbols?: readonly string[],
): Promise<Night[]> {
  const rows = await allRows<NightSymbol & { day: string }>(queryable, {
    text: `
      select day::text as "day", symbol as "symbol", terms as "terms", converts as "converts", ${PRICE_COLUMNS}
      from (select * from ${NIGHT_PRICES} k where day = any ($1::date[]) and converts
            union all select * from ${NIGHT_PRICES} k where day = any ($1::date[]) and not converts
              and symbol = any (coalesce($2::text[], array(select symbol from night_symbols where day = any ($1::date[]))))) p
      order by symbol`,
    values: [ends.map(({ day }) => day), symbols],
  });
  const stored = await allRows<Pick<Night, 'day' | 'decimals'>>(queryable, {
    text: `select day::text as "day", coalesce(currency_decimals, '{}') as "decimals" from nights where day = any ($1::date[])`,
    values: [ends.map(({ day }) => day)],
  });
  return ends.map(({ day, endsAt }) => {
    const decimals = stored.find((row) => row.day === day)?.decimals;
    const own = rows.filter((row) => row.day === day);
    const pairs = own.filter(({ converts }) => converts);
    return {
      day,
      endMs: Date.parse(endsAt),
      symbols: new Map(own.map((row) => [row.symbol, row])),
      pairs,
      decimals,
    };
  });
}
