import { isSteadyQuote, type Jumps } from '../../domain/margin/jumps';
import type { Quote } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { allRows, type Queryable } from '../pool';

/** Returns the quotes that trailing stops may follow: those of open gates that are no jump. */
export async function findSteadyQuotes(
  queryable: Queryable,
  verdicts: ReadonlyMap<string, GateVerdict | undefined>,
): Promise<Map<string, Quote>> {
  const rows = await allRows<{ symbol: string; jumps: Jumps | null }>(queryable, {
    text: `
      select symbol as "symbol", (select history from stored_price(s.symbol)) as "jumps"
      from unnest($1::text[]) s (symbol)`,
    values: [[...verdicts.keys()]],
  });
  return new Map(
    rows.flatMap(({ symbol, jumps }) => {
      const quote = quoteOf(verdicts.get(symbol));
      return quote !== undefined && isSteadyQuote(jumps ?? {}, quote) ? [[symbol, quote] as const] : [];
    }),
  );
}
