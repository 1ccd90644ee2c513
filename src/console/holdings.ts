import { add } from './figures';
import type { Schemas } from './schemas';

/** A position with what it is worth. Amounts are in the currency. */
export interface Holding extends Pick<
  Schemas['Position'],
  'accountId' | 'symbol' | 'quantity' | 'averagePrice' | 'realisedProfit' | 'updatedAt'
> {
  readonly currency: string;
  /** Undefined without a price. */
  readonly openProfit: string | undefined;
  readonly dayProfit: string;
}

export interface Group {
  readonly name: string;
  readonly currency: string;
  readonly positions: number;
  /** Only meaningful for one symbol. */
  readonly quantity: string;
  /** Undefined if one of the positions has no price. */
  readonly openProfit: string | undefined;
  readonly dayProfit: string;
}

/** Sums up positions by account or symbol. Money of different currencies stays apart. */
export function groupHoldings(holdings: readonly Holding[], by: 'accountId' | 'symbol'): readonly Group[] {
  const groups = new Map<string, Group>();
  for (const holding of holdings) {
    const { currency } = holding;
    const key = `${holding[by]} ${currency}`;
    const group = groups.get(key) ?? {
      ...{ name: holding[by], currency, positions: 0 },
      ...{ quantity: '0', openProfit: '0', dayProfit: '0' },
    };
    groups.set(key, {
      ...group,
      positions: group.positions + (holding.quantity === '0' ? 0 : 1),
      quantity: add(group.quantity, holding.quantity),
      openProfit: withOpenProfit(group.openProfit, holding),
      dayProfit: add(group.dayProfit, holding.dayProfit),
    });
  }
  return [...groups.values()];
}

function withOpenProfit(sum: string | undefined, { quantity, openProfit }: Holding): string | undefined {
  if (openProfit === undefined) return quantity === '0' ? sum : undefined;
  return sum === undefined ? undefined : add(sum, openProfit);
}
