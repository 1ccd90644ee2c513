import type { InstrumentTerms } from '../../contracts/instrument-names';
import { firstRow, type Pool } from '../pool';

/** How long a change of a symbol's terms may take to reach new orders. */
const MAX_AGE_MS = 5_000;

/** Returns a function that finds the terms of a symbol for its venue. While the database is away, the last known ones count. */
export function createTermsFinder(pool: Pool): (symbol: string) => Promise<InstrumentTerms | undefined> {
  const known = new Map<string, { terms: InstrumentTerms | undefined; readAtMs: number }>();
  return async (symbol) => {
    const last = known.get(symbol);
    if (last !== undefined && performance.now() - last.readAtMs <= MAX_AGE_MS) return last.terms;
    const terms = await readTerms(pool, symbol).catch((error: unknown) => {
      if (last === undefined) throw error;
      return last.terms;
    });
    known.set(symbol, { terms, readAtMs: performance.now() });
    return terms;
  };
}

async function readTerms(pool: Pool, symbol: string): Promise<InstrumentTerms | undefined> {
  const row = await firstRow<{ terms: InstrumentTerms }>(pool, {
    text: `
      select json_strip_nulls(json_build_object(
        'baseCurrency', coalesce(t.base_currency, i.base_currency), 'quoteCurrency', coalesce(t.quote_currency, i.quote_currency),
        'multiplier', trim_scale(t.multiplier)::text)) as "terms"
      from instruments i left join instrument_terms t using (symbol) where i.symbol = $1::text`,
    values: [symbol],
  });
  return row?.terms;
}
