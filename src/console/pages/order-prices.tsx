import type { ReactElement } from 'react';
import type { Point } from '../quotes/chart';
import { Card, Data } from '../frame/parts';
import { PriceChart } from '../quotes/price-chart';
import type { Schemas } from '../api/schemas';
import type { Fills } from './fills';

type Life = Schemas['OrderLife'];

/** The market since an order was decided, with its fills and its limit. */
export function OrderPrices({
  life: { order, quote },
  fills,
}: {
  readonly life: Life;
  readonly fills: Fills;
}): ReactElement {
  const sinceMs = Date.parse(order.acceptedAt);
  return (
    <Card title="Price since then">
      <Data of={fills}>
        {(rows) => (
          <PriceChart
            symbol={order.symbol}
            sinceMs={sinceMs}
            quotes={middleOf(quote, sinceMs)}
            fills={rows}
            levels={order.limitPrice === undefined ? [] : [{ name: 'limit', price: order.limitPrice }]}
          />
        )}
      </Data>
    </Card>
  );
}

/** The middle of the quote that decided about the order. */
function middleOf(quote: Life['quote'], at: number): readonly Point[] {
  const [bid, ask] = [quote?.['bid'], quote?.['ask']];
  return typeof bid === 'number' && typeof ask === 'number' ? [{ at, value: (bid + ask) / 2 }] : [];
}
