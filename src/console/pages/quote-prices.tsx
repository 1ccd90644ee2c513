import type { ReactElement } from 'react';
import { useFilter } from '../frame/address';
import { useKnownQuotes } from '../api/books';
import { boundsOf, useToday } from '../api/clock';
import { Choice } from '../tables/filters';
import { Card } from '../frame/parts';
import { PriceChart } from '../quotes/price-chart';

/** The price of a symbol during the trading day. The address names the symbol. */
export function QuotePrices(): ReactElement | null {
  const [first, ...others] = useKnownQuotes()
    .toSorted((a, b) => Number(a.bid === null) - Number(b.bid === null))
    .map((quote) => quote.symbol);
  const [{ symbol = first }] = useFilter();
  const sinceMs = Date.parse(boundsOf(useToday()).from);
  if (first === undefined || symbol === undefined) return null;
  return (
    <Card
      title={`${symbol} today`}
      more={
        others.length === 0 ? null : <Choice label="Symbol" name="symbol" none={first} options={others} />
      }
    >
      <PriceChart key={symbol} symbol={symbol} sinceMs={sinceMs} />
    </Card>
  );
}
