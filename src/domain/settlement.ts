import { decimal, decimalText, fixedPointText, PRODUCT_PLACES, type Decimal } from './decimal';
import type { Position, Trade } from './position';

/** What a trade moves: its `full` value, also the base currency (`spot`), only the `profit` that it realises, or nothing. */
export const SETTLEMENTS = ['full', 'spot', 'profit', 'none'] as const;

/** What trades in a symbol are worth, and how they move money. */
export interface MoneyTerms {
  readonly baseCurrency: string;
  readonly quoteCurrency: string;
  readonly multiplier: string;
  readonly settlement: (typeof SETTLEMENTS)[number];
  /** Decimal places of amounts in the quote currency. Absent without a settlement. */
  readonly moneyDecimals?: number | undefined;
}

/** Signed decimal text by currency, without zeros. */
export type Amounts = Readonly<Record<string, string>>;

/** What has been posted for a position, and by which terms. */
export interface Settled {
  readonly terms: MoneyTerms;
  /** The sum of what each fill has moved by itself. */
  readonly fills: Amounts;
  /** What depends on the position's whole history: its profit, or the trades of its adjustments. */
  readonly history: Amounts;
}

/** Returns true if every trade has the same value and moves the same money under both. Undefined: a symbol without terms. */
export function areEqualTerms(one: MoneyTerms | undefined, other: MoneyTerms | undefined): boolean {
  return effectOf(one) === effectOf(other);
}

function effectOf(terms: MoneyTerms | undefined): string {
  if (terms === undefined) return '1';
  const { multiplier, settlement, moneyDecimals, quoteCurrency, baseCurrency } = terms;
  if (settlement === 'none') return multiplier;
  return [
    multiplier,
    settlement,
    moneyDecimals,
    quoteCurrency,
    settlement === 'spot' ? baseCurrency : '',
  ].join();
}

export function isPaidInFull({ settlement }: MoneyTerms): boolean {
  return settlement === 'full' || settlement === 'spot';
}

/** What trades move by themselves. Each is rounded alone, so the opposite trade takes back exactly the same. */
export function moneyOfTrades(terms: MoneyTerms, trades: readonly Trade[]): Amounts {
  if (!isPaidInFull(terms)) return {};
  return sumOf(
    trades.flatMap(({ quantity, price }) => {
      const units = decimal(fixedPointText(quantity)).times(terms.multiplier);
      const payment = rounded(terms, units.times(fixedPointText(-price)));
      return terms.settlement === 'spot'
        ? [payment, { [terms.baseCurrency]: decimalText(units) }]
        : [payment];
    }),
  );
}

/** The realised profit as money. The total is rounded, so that rounding errors don't add up. */
export function moneyOfProfit(terms: MoneyTerms, { realisedProfit }: Position): Amounts {
  return sumOf([
    rounded(terms, decimal(fixedPointText(realisedProfit, PRODUCT_PLACES)).times(terms.multiplier)),
  ]);
}

/** Rounds an amount of the quote currency, ties to even. */
function rounded({ quoteCurrency, moneyDecimals }: MoneyTerms, amount: Decimal): Amounts {
  return { [quoteCurrency]: decimalText(amount.round(moneyDecimals)) };
}

export function totalOf(settled: Settled | null): Amounts {
  return settled === null ? {} : sumOf([settled.fills, settled.history]);
}

/** Adds amounts by currency, and subtracts `less`. */
export function sumOf(parts: readonly Amounts[], less: Amounts = {}): Amounts {
  const sums = new Map(Object.entries(less).map(([currency, amount]) => [currency, decimal(amount).neg()]));
  for (const [currency, amount] of parts.flatMap((part) => Object.entries(part))) {
    sums.set(currency, sums.get(currency)?.plus(amount) ?? decimal(amount));
  }
  const texts = [...sums].map(([currency, sum]) => [currency, decimalText(sum)] as const);
  return Object.fromEntries(texts.filter(([, sum]) => sum !== '0'));
}

/** Converts a profit as positions hold it, a difference of prices times a quantity, into the quote currency. Nothing is rounded. */
export function profitText(profit: Position['realisedProfit'], multiplier = '1'): string {
  const text = fixedPointText(profit, PRODUCT_PLACES);
  return multiplier === '1' ? text : decimalText(decimal(text).times(multiplier));
}
