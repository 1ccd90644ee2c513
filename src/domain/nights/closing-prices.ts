import { decimal, decimalText, roundedQuotient, ZERO } from '../decimal';
import type { MoneyTerms } from '../settlement';

/** What a night has stored of a symbol. */
export interface NightSymbol {
  readonly symbol: string;
  readonly terms: MoneyTerms;
  /** True if it is the pair of its two currencies. */
  readonly converts: boolean;
  readonly price: string | null;
  readonly source: string | null;
  readonly pricedAt: string | null;
}

export interface Night {
  readonly day: string;
  readonly endMs: number;
  readonly symbols: ReadonlyMap<string, NightSymbol>;
  readonly pairs: readonly NightSymbol[];
  /** The decimals that a plan needs to convert into each currency. */
  readonly decimals?: Readonly<Record<string, number>> | undefined;
}

export interface Split {
  readonly symbol: string;
  readonly atMs: number;
  readonly newUnits: string;
  readonly oldUnits: string;
}

/** The closing price in the units that an account holds at the day's end. Its market can close before a split. */
export function closingPrice(night: Night, symbol: string, splits: readonly Split[]): string | null {
  const { price = null, pricedAt = null } = night.symbols.get(symbol) ?? {};
  if (price === null || pricedAt === null) return null;
  return splits
    .filter(
      (split) => split.symbol === symbol && Date.parse(pricedAt) < split.atMs && split.atMs < night.endMs,
    )
    .reduce(
      (each, { newUnits, oldUnits }) => decimalText(decimal(each).times(oldUnits).div(newUnits)),
      price,
    );
}

export function pairOf({ pairs }: Pick<Night, 'pairs'>, one: string, other: string): NightSymbol | undefined {
  return pairs.find(
    ({ terms: { baseCurrency: base, quoteCurrency: quote } }) =>
      (base === one && quote === other) || (base === other && quote === one),
  );
}

/** Converts an amount from the pair's other currency, and rounds it once. Undefined without a positive price. */
export function convertedBy(
  { terms, price }: NightSymbol,
  amount: string,
  into: { readonly currency: string; readonly decimals: number },
): string | undefined {
  if (price === null || decimal(price).lte(ZERO)) return undefined;
  return terms.baseCurrency === into.currency
    ? roundedQuotient(decimal(amount), price, into.decimals)
    : decimalText(decimal(amount).times(price).round(into.decimals));
}
