import type { Instrument, MarginRates } from '../../contracts/instruments';
import { decimal, decimalText, roundUpTo } from '../../domain/decimal';
import { changeList, recordAction, subjectOfAll, type AuditedList, type Author } from '../audit-log';
import { FieldRefusedError } from '../known-names';
import { findTerms } from '../money/terms';
import { allRows, type PoolClient, type Queryable } from '../pool';
import type { MoneyTerms } from '../../domain/settlement';
import { noteRates } from '../valuation/change-notes';

/** The margin rates of symbols. They are stored beside the terms, but change no past trade. */

const SMALLEST_RATE = '0.000000000000000001';

export const NEEDS_PROFIT = 'needs the settlement "profit"';

const RATES: AuditedList<MarginRates & { readonly symbol: string }> = {
  name: 'instruments',
  read: async (queryable) =>
    [...(await findRates(queryable))].map(([symbol, rates]) => ({ symbol, ...rates })),
  keyOf: ({ symbol }) => symbol,
};

/** Finds the rates of those symbols that have some. Default: all symbols. */
export async function findRates(
  queryable: Queryable,
  symbols?: readonly string[],
): Promise<Map<string, MarginRates>> {
  const rows = await allRows<{ symbol: string; least: string | null } & MarginRates>(queryable, {
    text: `
      select symbol as "symbol", trim_scale(margin_rate)::text as "marginRate", trim_scale(maintenance_rate)::text as "maintenanceRate",
             trim_scale(min_margin)::text as "least"
      from instrument_terms
      where margin_rate is not null and symbol = any (coalesce($1::text[], array(select symbol from instrument_terms)))`,
    values: [symbols],
  });
  return new Map(
    rows.map(({ symbol, least, ...rates }) => [
      symbol,
      least === null ? rates : { ...rates, minMargin: least },
    ]),
  );
}

/** Returns true if the symbol has the settlement `profit` once the line is imported. */
export function takesRates(line: Instrument, stored: ReadonlyMap<string, MoneyTerms>): boolean {
  return (line.settlement ?? stored.get(line.symbol)?.settlement) === 'profit';
}

/**
 * Stores the rates in a file of instruments, after their terms. A line without the member `marginRate` keeps both rates, and an empty
 * one removes them. So does another settlement. A line without the member `minMargin` keeps that as long as it has a rate.
 * @returns notes for the operator
 * @throws {FieldRefusedError}
 */
export async function importRates(
  connection: PoolClient,
  instruments: readonly Instrument[],
  author: Author,
): Promise<string[]> {
  const terms = await findTerms(
    connection,
    instruments.map(({ symbol }) => symbol),
  );
  const misplaced = instruments.find((line) => line.marginRate !== undefined && !takesRates(line, terms));
  if (misplaced !== undefined)
    throw new FieldRefusedError('marginRate', `${NEEDS_PROFIT}, which ${misplaced.symbol} doesn't have`);
  const stated = instruments.filter((line) => 'marginRate' in line || !takesRates(line, terms));
  const before = await findRates(connection);
  const after = new Map(stated.map((line) => [line.symbol, ratesOf(line, before.get(line.symbol))]));
  await changeRates(connection, after, author);
  const changes = stated.flatMap(({ symbol, ...line }) => {
    const rates = after.get(symbol);
    const isHalved = !('maintenanceRate' in line);
    return rates === undefined ? [] : { symbol, before: before.get(symbol), after: rates, isHalved };
  });
  return noteRates(connection, changes);
}

function ratesOf(line: Instrument, stored: MarginRates | undefined): MarginRates | undefined {
  const { marginRate, maintenanceRate, minMargin } = { minMargin: stored?.minMargin, ...line };
  if (marginRate === undefined) return undefined;
  const half = decimalText(roundUpTo(decimal(marginRate).times('0.5'), SMALLEST_RATE));
  return {
    marginRate,
    maintenanceRate: maintenanceRate ?? half,
    ...(minMargin === undefined ? {} : { minMargin }),
  };
}

/** Sets or removes the rates of symbols that have terms. */
export async function changeRates(
  connection: PoolClient,
  rates: ReadonlyMap<string, MarginRates | undefined>,
  author: Author,
): Promise<void> {
  const column = (name: keyof MarginRates) => [...rates.values()].map((each) => each?.[name] ?? null);
  const values = await changeList(connection, RATES, () =>
    connection.query({
      text: `
        update instrument_terms t set margin_rate = r.margin_rate, maintenance_rate = r.maintenance_rate, min_margin = r.min_margin
        from unnest($1::text[], $2::numeric[], $3::numeric[], $4::numeric[]) r (symbol, margin_rate, maintenance_rate, min_margin)
        where t.symbol = r.symbol
          and (t.margin_rate, t.maintenance_rate, t.min_margin) is distinct from (r.margin_rate, r.maintenance_rate, r.min_margin)`,
      values: [[...rates.keys()], column('marginRate'), column('maintenanceRate'), column('minMargin')],
    }),
  );
  const symbols = Object.keys({ ...values.before, ...values.after });
  if (symbols.length === 0) return;
  const subject = subjectOfAll(symbols, 'instruments');
  await recordAction(connection, {
    ...author,
    action: 'set margin rates',
    subject,
    ...values,
    input: { symbols },
  });
}
