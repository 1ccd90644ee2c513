import { decimal, decimalText, roundedQuotient, ZERO } from '../decimal';
import type { MoneyTerms } from '../settlement';

export const TRIPLE_DAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri'] as const;

/** What a position earns in a night, signed as the client sees it: in points of `pointSize`, or else in percent a year. */
export interface SwapTerms {
  readonly symbol?: string | undefined;
  readonly long: string;
  readonly short: string;
  readonly pointSize?: string | undefined;
  readonly daysPerYear?: number | undefined;
  readonly tripleDay?: (typeof TRIPLE_DAYS)[number] | undefined;
}

export interface SwapRate extends SwapTerms {
  readonly plan?: string | undefined;
  /** The first trading day to which it applies. */
  readonly from: string;
}

/** The rate and the days of one position in one night. */
export interface Swap extends Pick<SwapTerms, 'pointSize' | 'daysPerYear'> {
  readonly rate: string;
  readonly days: number;
}

/** Finds the rate of a symbol in a plan on a day. */
export type RateFinder = (day: string, plan: string | undefined, symbol: string) => SwapRate | undefined;

/** The plan's row for the symbol counts, or else its row without one, or else the general row for the symbol. */
export function rateFinder(rates: readonly SwapRate[]): RateFinder {
  const newestFirst = new Map<string, SwapRate[]>();
  for (const rate of rates.toSorted((one, other) => (one.from < other.from ? -1 : 1))) {
    const scope = scopeOf(rate.plan, rate.symbol);
    newestFirst.set(scope, [rate, ...(newestFirst.get(scope) ?? [])]);
  }
  return (day, plan, symbol) => {
    const find = (scope: string) => newestFirst.get(scope)?.find(({ from }) => from <= day);
    return find(scopeOf(plan, symbol)) ?? find(scopeOf(plan)) ?? find(scopeOf('', symbol));
  };
}

const scopeOf = (plan = '', symbol = ''): string => `${plan} ${symbol}`;

export function swapOf(terms: SwapTerms, day: string, quantity: string): Swap {
  const { long, short, pointSize, daysPerYear } = terms;
  return { rate: quantity.startsWith('-') ? short : long, days: daysOf(terms, day), pointSize, daysPerYear };
}

function daysOf({ tripleDay }: SwapTerms, day: string): number {
  if (tripleDay === undefined) return 1;
  const weekday = TRIPLE_DAYS[new Date(day).getUTCDay() - 1];
  if (weekday === undefined) return 0;
  return weekday === tripleDay ? 3 : 1;
}

/** The amount in the quote currency, rounded once. Undefined if it needs the closing price, and there is none. */
export function swapAmount(
  { rate, days, pointSize, daysPerYear = 0 }: Swap,
  { multiplier, moneyDecimals = 0 }: MoneyTerms,
  quantity: string,
  price: string | null,
): string | undefined {
  const points = decimal(quantity).abs().times(multiplier).times(rate).times(String(days));
  if (points.eq(ZERO)) return '0';
  if (pointSize !== undefined) return decimalText(points.times(pointSize).round(moneyDecimals));
  if (price === null) return undefined;
  return roundedQuotient(points.times(decimal(price).abs()), String(100 * daysPerYear), moneyDecimals);
}
