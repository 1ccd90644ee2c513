import type { MoneyTerms } from '../../domain/settlement';
import { exclusive, LOCKS, shared } from '../locks';
import { allRows, type PoolClient, type Queryable } from '../pool';

/** SQL for the multiplier of a symbol. */
export function multiplierOf(symbol: string): string {
  return `coalesce((select t.multiplier from instrument_terms t where t.symbol = ${symbol}), 1)`;
}

/** SQL for the currency of a symbol's prices; null if it isn't known. */
export function currencyOf(symbol: string): string {
  return `coalesce((select i.quote_currency from instruments i where i.symbol = ${symbol}),
                   (select t.quote_currency from instrument_terms t where t.symbol = ${symbol}))`;
}

/** Finds the terms of those symbols that have some. Default: all symbols. */
export async function findTerms(
  queryable: Queryable,
  symbols?: readonly string[],
): Promise<Map<string, MoneyTerms>> {
  const rows = await allRows<{ symbol: string; terms: MoneyTerms }>(queryable, {
    text: `
      select symbol as "symbol", money_terms(t) as "terms"
      from instrument_terms t where symbol = any (coalesce($1::text[], array(select symbol from instrument_terms)))`,
    values: [symbols],
  });
  return new Map(rows.map(({ symbol, terms }) => [symbol, terms]));
}

export async function storeTerms(
  connection: PoolClient,
  terms: ReadonlyMap<string, MoneyTerms>,
): Promise<void> {
  await connection.query({
    text: `
      insert into instrument_terms (symbol, base_currency, quote_currency, multiplier, settlement, money_decimals)
      select key, value ->> 'baseCurrency', value ->> 'quoteCurrency', (value ->> 'multiplier')::numeric,
             nullif(value ->> 'settlement', 'none'), (value ->> 'moneyDecimals')::integer
      from jsonb_each($1::jsonb)
      on conflict on constraint instrument_terms_pkey do update
      set base_currency = excluded.base_currency, quote_currency = excluded.quote_currency, multiplier = excluded.multiplier,
          settlement = excluded.settlement, money_decimals = excluded.money_decimals`,
    values: [Object.fromEntries(terms)],
  });
}

/** Leaves out the symbols whose terms are only a sample. */
export async function withoutSampleTerms(
  queryable: Queryable,
  symbols: readonly string[],
): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: 'select unnest($1::text[]) as "symbol" except select symbol from instrument_terms where is_sample',
    values: [symbols],
  });
  return rows.map(({ symbol }) => symbol);
}

export async function markSampleTerms(
  connection: PoolClient,
  symbols: readonly string[],
  isSample: boolean,
): Promise<void> {
  await connection.query({
    text: 'update instrument_terms set is_sample = $2::boolean where symbol = any ($1::text[]) and is_sample <> $2::boolean',
    values: [symbols, isSample],
  });
}

/** A new position copies the terms of its symbol. With this lock, it either gets the changed ones or is restated. */
export async function lockTerms(connection: PoolClient, purpose: 'copy' | 'change'): Promise<void> {
  const lock = purpose === 'copy' ? shared(LOCKS.terms) : exclusive(LOCKS.terms);
  await connection.query(`select ${lock}`);
}
