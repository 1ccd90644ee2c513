import type { Instrument } from '../../contracts/instruments';
import type { InstrumentBody } from '../../contracts/operator-views';
import type { Values } from '../../domain/expected-values';
import { openMinutesOf, type OpenMinutes } from '../../domain/trading-hours';
import {
  changeList,
  lockSubject,
  recordAction,
  subjectOfAll,
  type AuditedList,
  type Author,
} from '../audit-log';
import { requireExpected } from '../expected-values';
import type { Noted } from '../known-names';
import { withoutCloseOuts } from '../valuation/change-checks';
import { notePairs, preferPairs } from '../valuation/currency-pairs';
import { findRates, importRates } from './rates';
import { importTerms } from '../positions/change-terms';
import { findTerms, markSampleTerms } from '../money/terms';
import { isOpen } from '../order-status';
import { findDecimals, noteStoppedConversions } from './plan-decimals';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { withServerTimeZones } from './time-zones';

const INSTRUMENTS: AuditedList<InstrumentBody> = {
  name: 'instruments',
  read: listInstruments,
  keyOf: ({ symbol }) => symbol,
};

interface ChangeOptions {
  readonly restate?: boolean | undefined;
  readonly allowCloseOut?: boolean | undefined;
  /** False for a recovery, which values no account. */
  readonly isJudged?: boolean;
}

/** Adds instruments, or replaces those with the same symbol. All of them or, if one is impossible, none. Returns notes. */
export function importInstruments(
  database: Database,
  instruments: readonly Instrument[],
  author: Author,
  { restate = false, allowCloseOut = false, isJudged = true }: ChangeOptions = {},
): Promise<string[]> {
  const symbols = instruments.map(({ symbol }) => symbol);
  const subject = subjectOfAll(symbols, 'instruments');
  const guard = { allowCloseOut, isJudged, restated: restate ? symbols : [] };
  return atomically(database, async (connection) => {
    const { result, notes } = await withoutCloseOuts(connection, guard, async () => {
      const values = await changeList(connection, INSTRUMENTS, () =>
        storeInstruments(connection, instruments),
      );
      const decimals = await findDecimals(connection);
      await importTerms(connection, instruments, author, restate);
      const ofRates = await importRates(connection, instruments, author);
      const input = {
        instruments,
        ...(restate ? { restate } : {}),
        ...(allowCloseOut ? { allowCloseOut } : {}),
      };
      await recordAction(connection, { ...author, action: 'import instruments', subject, ...values, input });
      return [...ofRates, ...(await noteStoppedConversions(connection, decimals))];
    });
    const preferred = isJudged ? await preferPairs(connection, symbols, author) : [];
    return [...result, ...preferred, ...(await notePairs(connection, symbols)), ...notes];
  });
}

/** Call it before the import, in its transaction. @throws {ChangedMeanwhileError} */
export function requireExpectedInstrument(
  connection: PoolClient,
  symbol: string,
  expected: Values | undefined,
): Promise<void> {
  return requireExpected(expected, async () => {
    await lockSubject(connection, INSTRUMENTS.name);
    return (await listInstrumentsWithTerms(connection, { symbol }))[0];
  });
}

/** Adds instruments that give their symbols terms and stop orders, but refuse nothing. An import makes them the user's own. */
export function importSamples(
  database: Database,
  instruments: readonly Instrument[],
  author: Author,
): Promise<void> {
  const symbols = instruments.map(({ symbol }) => symbol);
  return atomically(database, async (connection) => {
    await importInstruments(connection, instruments, author);
    await connection.query('update instruments set is_sample = true where symbol = any ($1::text[])', [
      symbols,
    ]);
    await markSampleTerms(connection, symbols, true);
  });
}

async function storeInstruments(queryable: Queryable, given: readonly Instrument[]): Promise<void> {
  const instruments = await withServerTimeZones(queryable, given);
  const column = (name: keyof Instrument) => instruments.map((instrument) => instrument[name] ?? null);
  await queryable.query({
    text: `
      insert into instruments
        (symbol, base_currency, quote_currency, lot_size, tick_size, min_quantity, max_quantity, trading_hours, time_zone,
         open_minutes, venue_symbol, calendar, stop_orders)
      select * from unnest($1::text[], $2::text[], $3::text[], $4::numeric[], $5::numeric[], $6::numeric[], $7::numeric[],
                           $8::text[], $9::text[], $10::int4multirange[], $11::text[], $12::text[], $13::text[])
      on conflict on constraint instruments_pkey do update
      set base_currency = excluded.base_currency, quote_currency = excluded.quote_currency,
          lot_size = excluded.lot_size, tick_size = excluded.tick_size, min_quantity = excluded.min_quantity,
          max_quantity = excluded.max_quantity, trading_hours = excluded.trading_hours, time_zone = excluded.time_zone,
          open_minutes = excluded.open_minutes, venue_symbol = excluded.venue_symbol, calendar = excluded.calendar,
          stop_orders = excluded.stop_orders, is_sample = false, changed_at = now()`,
    values: [
      column('symbol'),
      column('baseCurrency'),
      column('quoteCurrency'),
      column('lotSize'),
      column('tickSize'),
      column('minQuantity'),
      column('maxQuantity'),
      column('tradingHours'),
      instruments.map(({ tradingHours, timeZone }) => (tradingHours === undefined ? null : timeZone)),
      instruments.map(({ tradingHours }) =>
        tradingHours === undefined ? null : multirange(openMinutesOf(tradingHours)),
      ),
      column('venueSymbol'),
      column('calendar'),
      column('stopOrders'),
    ],
  });
}

/** Open minutes as PostgreSQL writes a set of ranges. */
export function multirange(minutes: readonly OpenMinutes[] = []): string {
  return `{${minutes.map(([start, end]) => `[${start},${end})`).join(',')}}`;
}

/** Removes instruments and returns the symbols of those that existed. Their terms stay, for fills that are late. */
export function removeInstruments(
  database: Database,
  symbols: readonly string[],
  author: Author,
  { allowCloseOut = false, isJudged = true }: Omit<ChangeOptions, 'restate'> = {},
): Promise<Noted<{ readonly removed: string[] }>> {
  return atomically(database, async (connection) => {
    const { result: values, notes } = await withoutCloseOuts(connection, { allowCloseOut, isJudged }, () =>
      changeList(connection, INSTRUMENTS, () =>
        connection.query('delete from instruments where symbol = any ($1::text[])', [symbols]),
      ),
    );
    const removed = Object.keys(values.before);
    if (removed.length === 0) return { removed, notes };
    const subject = subjectOfAll(removed, 'instruments');
    const input = { symbols: removed, ...(allowCloseOut ? { allowCloseOut } : {}) };
    await recordAction(connection, { ...author, action: 'remove instruments', subject, ...values, input });
    return { removed, notes: [...(await notePairs(connection, [])), ...notes] };
  });
}

/** Lists the symbols with positions or open orders that have no instrument although others have one. */
export async function listUnlistedSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      select symbol as "symbol"
      from (select symbol from positions where quantity <> 0
            union select symbol from orders
                  where ${isOpen('orders')}) held
      where exists (select from instruments where not is_sample)
        and not exists (select from instruments i where i.symbol = held.symbol)
      order by symbol`,
  });
  return rows.map(({ symbol }) => symbol);
}

interface InstrumentPage {
  readonly symbol?: string | undefined;
  readonly afterSymbol?: string | undefined;
  readonly limit?: number;
}

export async function listInstruments(
  queryable: Queryable,
  page: InstrumentPage = {},
): Promise<InstrumentBody[]> {
  return allRows<InstrumentBody>(queryable, {
    text: `
      select symbol as "symbol", base_currency as "baseCurrency", quote_currency as "quoteCurrency",
             trim_scale(lot_size)::text as "lotSize", trim_scale(tick_size)::text as "tickSize",
             trim_scale(min_quantity)::text as "minQuantity", trim_scale(max_quantity)::text as "maxQuantity",
             trading_hours as "tradingHours", time_zone as "timeZone", venue_symbol as "venueSymbol",
             calendar as "calendar", stop_orders as "stopOrders"
      from instruments i
      where ($1::text is null or i.symbol = $1::text) and ($2::text is null or i.symbol > $2::text)
      order by i.symbol limit $3::integer`,
    values: [page.symbol, page.afterSymbol, page.limit],
  });
}

export async function listInstrumentsWithTerms(
  queryable: Queryable,
  page?: InstrumentPage,
): Promise<InstrumentBody[]> {
  const instruments = await listInstruments(queryable, page);
  const symbols = instruments.map(({ symbol }) => symbol);
  const terms = await findTerms(queryable, symbols);
  const rates = await findRates(queryable, symbols);
  return instruments.map((each) => ({ ...each, ...terms.get(each.symbol), ...rates.get(each.symbol) }));
}
