import { idAtVenue } from './checker/judge';
import { settlesProfit } from './checker/money';
import type { Ledger, LedgerOrder } from './venue/ledger';

/** What the venue has got. A run that has little of one kind proves nothing about it. */
export interface Traffic {
  /** Without those of margin accounts. */
  readonly orders: number;
  readonly replacements: number;
  readonly groups: number;
  readonly filledExits: number;
  readonly thirdSlices: number;
  readonly closeOuts: number;
  /** The closes whose sale was filled. */
  readonly closes: number;
  /** The stops that the venue has moved for a change of exits. */
  readonly movedStops: number;
}

/** @param orders Tekil's orders, each named as `account/clientOrderId` */
export function trafficOf(orders: readonly string[], ledger: Ledger): Traffic {
  const byId = new Map(ledger.orders.map((order) => [order.id, order]));
  const named = (pattern: RegExp): LedgerOrder[] =>
    orders.filter((order) => pattern.test(order)).flatMap((order) => byId.get(idAtVenue(order)) ?? []);
  return {
    orders: ledger.orders.filter(({ terms }) => !settlesProfit(terms.symbol)).length,
    replacements: ledger.orders.filter(({ quantity, terms }) => Number(quantity) !== Number(terms.quantity))
      .length,
    groups: named(/\/g:(entry|slice):1$/).length,
    filledExits: named(/\/g:(sl|tp):\d+$/).filter(({ status }) => status === 'FILLED').length,
    thirdSlices: named(/:slice:3$/).length,
    closeOuts: named(/\/close-out:/).length,
    closes: named(/\/close:\w+:1$/).filter(({ status }) => status === 'FILLED').length,
    movedStops: named(/\/moved:sl:/).filter(({ terms, states }) =>
      states?.some(({ stopPrice }) => stopPrice !== terms.stopPrice),
    ).length,
  };
}

export function shortfalls(traffic: Traffic, least: Traffic): string[] {
  return (Object.keys(least) as (keyof Traffic)[])
    .filter((kind) => traffic[kind] < least[kind])
    .map((kind) => `${kind}: ${traffic[kind]} of ${least[kind]}`);
}
