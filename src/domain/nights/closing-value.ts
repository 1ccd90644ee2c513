import { decimal, decimalText, ZERO, type Decimal } from '../decimal';
import { pairOf, type Night, type NightSymbol } from './closing-prices';

/**
 * The value of an account at a day's closing prices. These are the formulas of `value_account`, which can only value the present
 * books. test/nights/statement.db compares the two.
 */

/** A balance or a position, in its own currency. */
export interface ValuedPart {
  readonly currency: string;
  readonly balance?: string;
  /** What was paid for a position with the settlement `full`. */
  readonly cost?: string;
  readonly profit?: string;
  /** Only for a position with the settlement `profit`. */
  readonly margin?: string | undefined;
}

type ClosingValue = Record<
  'balance' | 'positionCost' | 'unrealisedProfit' | 'equity' | 'initialMargin',
  string
>;

/** Adds up the parts in the account's currency, or names one thing that it lacks for that. */
export function closingValue(
  account: { readonly currency: string; readonly hasMargin: boolean },
  parts: readonly ValuedPart[],
  night: Pick<Night, 'pairs'>,
): ClosingValue | { readonly missing: string } {
  const total = { balance: ZERO, cost: ZERO, equity: ZERO, margin: ZERO };
  for (const currency of new Set(parts.map((part) => part.currency))) {
    const own = parts.filter((part) => part.currency === currency);
    const sum = (name: Exclude<keyof ValuedPart, 'currency'>): Decimal =>
      own.reduce((all, part) => all.plus(part[name] ?? '0'), ZERO);
    const [balance, cost, margin] = [sum('balance'), sum('cost'), sum('margin')];
    const sums = { balance, cost, margin, equity: balance.plus(cost).plus(sum('profit')) };
    const pair = pairOf(night, currency, account.currency);
    const convert = currency === account.currency ? (amount: Decimal) => amount : converterOf(pair, currency);
    if (convert !== undefined) {
      for (const name of ['balance', 'cost', 'equity', 'margin'] as const)
        total[name] = total[name].plus(convert(sums[name]));
    } else if ([sums.equity, margin].some((amount) => !amount.eq(ZERO))) {
      if (pair !== undefined) return { missing: `the closing price of ${pair.symbol}` };
      const countsAsZero =
        account.hasMargin && sums.equity.gt(ZERO) && own.every((part) => part.margin === undefined);
      if (!countsAsZero) return { missing: `an instrument that pairs ${currency} with ${account.currency}` };
    }
  }
  return {
    balance: decimalText(total.balance),
    positionCost: decimalText(total.cost),
    unrealisedProfit: decimalText(total.equity.minus(total.balance).minus(total.cost)),
    equity: decimalText(total.equity),
    initialMargin: decimalText(total.margin),
  };
}

/** Only a positive price converts. */
function converterOf(
  pair: NightSymbol | undefined,
  from: string,
): ((amount: Decimal) => Decimal) | undefined {
  if (pair?.price == null || decimal(pair.price).lte(ZERO)) return undefined;
  const { terms, price } = pair;
  return (amount) => (terms.baseCurrency === from ? amount.times(price) : amount.div(price));
}
