import type { Schemas } from '../api/schemas';
import { add, isZero, multiply } from '../format/figures';

type Snapshot = Pick<Schemas['AccountSnapshot'], 'balances' | 'positions'>;

/** A part of an account's equity, in each currency that it has. An amount is null if a price is missing. */
export interface EquityPart {
  readonly name: string;
  readonly amounts: readonly (readonly [currency: string, amount: string | null])[];
}

/** Splits the equity into what adds up to it. Amounts in other currencies are not converted. */
export function equityParts({ balances, positions }: Snapshot, own: string): EquityPart[] {
  const part = (name: string, given: EquityPart['amounts']): EquityPart => {
    const sums = new Map<string, string | null>();
    for (const [currency, amount] of given) {
      const sum = sums.has(currency) ? (sums.get(currency) ?? null) : '0';
      sums.set(currency, sum === null || amount === null ? null : add(sum, amount));
    }
    const amounts = [...sums].filter(([, sum]) => sum === null || !isZero(sum));
    return { name, amounts: amounts.length === 0 ? [[own, '0']] : amounts };
  };
  const settled = (kind: string) => positions.filter(({ settlement }) => settlement === kind);
  const [traded, owned] = [settled('profit'), settled('full')];
  const profits = traded.map(
    ({ currency, unrealisedProfit }) => [currency ?? own, unrealisedProfit] as const,
  );
  const values = owned.map(
    ({ currency, price, quantity, multiplier }) =>
      [currency ?? own, price === null ? null : multiply(multiply(price, quantity), multiplier)] as const,
  );
  return [
    part(
      'Balance',
      balances.map(({ currency, balance }) => [currency, balance]),
    ),
    ...(traded.length === 0 ? [] : [part('Unrealised P&L', profits)]),
    ...(owned.length === 0 ? [] : [part('Value of holdings', values)]),
  ];
}
