import type { PriceSnapshot, SymbolPrice } from '../../domain/margin/valuation';
import { firstRow, type Queryable } from '../pool';

/** The prices at which the guard compares accounts: those of the close-out, and those that it may get without an operator. */
export interface PriceViews {
  /** The close-out's own prices, with their bands and doubts. */
  readonly present: PriceSnapshot;
  /** Each last price is confirmed. */
  readonly confirmed: PriceSnapshot;
  /** Only with a suspect price: each jump returns and each gate opens, but the other doubts stay. */
  readonly returned?: PriceSnapshot | undefined;
}

export async function readLastKnown(queryable: Queryable): Promise<PriceViews> {
  const row = await firstRow<{ present: PriceSnapshot; steady: Record<string, string> | null }>(queryable, {
    text: `
      select price_snapshot(array_agg(symbol)) as "present",
             json_object_agg(symbol, history -> 'steadyPrice') filter (where history -> 'hasJumped' is not null) as "steady"
      from stored_prices()`,
  });
  const present = row?.present ?? {};
  const steady = new Map(Object.entries(row?.steady ?? {}));
  const settledAt = (
    priceOf: (own: SymbolPrice, symbol: string) => string | null | undefined,
  ): PriceSnapshot =>
    Object.fromEntries(
      Object.entries(present).map(([symbol, own]) => {
        const price = priceOf(own, symbol);
        return [symbol, price == null ? own : certain(price)];
      }),
    );
  return {
    present,
    confirmed: settledAt(({ lastPrice }) => lastPrice),
    returned: Object.values(present).some(({ isSuspect }) => isSuspect === true)
      ? settledAt((own, symbol) => (own.isSuspect === true ? steady.get(symbol) : own.lastPrice))
      : undefined,
  };
}

/** Replaces some prices in each view. */
export function withPrices({ present, confirmed, returned }: PriceViews, prices: PriceSnapshot): PriceViews {
  return {
    present: { ...present, ...prices },
    confirmed: { ...confirmed, ...prices },
    returned: returned && { ...returned, ...prices },
  };
}

/** The views for the end of a halt. It names all who fail afterwards, and a suspect price would make that a false alarm. */
export function withoutSuspects({ present, confirmed, returned }: PriceViews): PriceViews {
  return { present, confirmed: returned ?? confirmed };
}

export function certain(price: string): SymbolPrice {
  const band = { low: price, high: price, lowMid: price, highMid: price, bid: price, ask: price };
  return { price, lastPrice: price, ...band, isDoubtful: false, drift: '0' };
}
