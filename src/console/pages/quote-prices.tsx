import type { ReactElement } from 'react';
import { useFilter } from '../address';
import { useInstruments, useSymbols } from '../books';
import { Chart } from '../chart';
import { boundsOf, useToday } from '../clock';
import { placesOf } from '../figures';
import { Choice } from '../filters';
import { Card } from '../parts';
import { usePrices } from '../prices';

/** The price of a symbol during the trading day. The address names the symbol. */
export function QuotePrices(): ReactElement | null {
  const [first, ...others] = useSymbols();
  const [{ symbol = first }] = useFilter();
  if (first === undefined || symbol === undefined) return null;
  return (
    <Card
      title={`${symbol} today`}
      more={
        others.length === 0 ? null : <Choice label="Symbol" name="symbol" none={first} options={others} />
      }
    >
      <Prices symbol={symbol} />
    </Card>
  );
}

function Prices({ symbol }: { readonly symbol: string }): ReactElement {
  const points = usePrices(symbol, Date.parse(boundsOf(useToday()).from));
  const instrument = useInstruments()(symbol);
  const [first] = points;
  if (first === undefined || points.length < 2) return <p className="empty">No price is known of today.</p>;
  return (
    <Chart
      caption={`${points.length} prices of ${symbol}`}
      lines={[{ name: symbol, points }]}
      places={placesOf(String(first.value), instrument)}
    />
  );
}
