import { PLAN_LIMITS, type PlanLimit } from './trading-rules';

/** A change of a plan names its floors and limits by symbol. */

/** The key of those without a symbol. No symbol has a space. */
export const ALL_SYMBOLS = 'all symbols';

/** Null removes a limit. */
type LimitValues = { readonly [Name in PlanLimit]?: string | number | null | undefined };

export type LimitsBySymbol = Readonly<Record<string, LimitValues>>;

/** Picks the limits that a change or a row has. */
export function limitsIn(source: LimitValues): LimitValues {
  return Object.fromEntries(
    PLAN_LIMITS.flatMap((name) => (source[name] === undefined ? [] : [[name, source[name]]])),
  );
}

export function limitsBySymbol(
  rows: readonly (LimitValues & { readonly symbol: string | null })[] = [],
): LimitsBySymbol {
  return Object.fromEntries(rows.map((row) => [row.symbol ?? ALL_SYMBOLS, limitsIn(row)]));
}

/** Returns the values that `stored` has for the limits of a change, with null for none. A notional and its currency go together. */
export function valuesFor(change: LimitsBySymbol, ...stored: LimitsBySymbol[]): LimitsBySymbol {
  const ofSymbol = (symbol: string, given: LimitValues): LimitValues => {
    const all = stored.reduce<LimitValues>((sum, each) => ({ ...sum, ...each[symbol] }), {});
    const names = PLAN_LIMITS.filter((name) =>
      name === 'maxOrderValue' || name === 'valueCurrency'
        ? 'maxOrderValue' in given || 'valueCurrency' in given
        : name in given,
    );
    return Object.fromEntries(names.map((name) => [name, all[name] ?? null]));
  };
  return Object.fromEntries(
    Object.entries(change).map(([symbol, given]) => [symbol, ofSymbol(symbol, given)]),
  );
}
