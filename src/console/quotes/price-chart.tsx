import type { ReactElement } from 'react';
import { useInstruments } from '../api/books';
import { Chart, type Point } from './chart';
import { placesOf, quantityText, roundedPrice, type Instrument } from '../format/figures';
import { usePrices } from './prices';
import type { Schemas } from '../api/schemas';
import { countText } from '../format/words';

/** The price of an order, such as its limit. */
export interface PriceLevel {
  readonly name: string;
  readonly price: string;
  readonly isSubject?: boolean;
}

interface PriceChartProps {
  readonly symbol: string;
  readonly sinceMs: number;
  /** Quotes that are known from elsewhere. */
  readonly quotes?: readonly Point[];
  readonly fills?: readonly Schemas['Fill'][];
  readonly levels?: readonly PriceLevel[];
}

/** The market before a trade gives it its context. */
const LEAD_MS = 15 * 60_000;

/** The market since a little before a time. The line has only quotes, so a fill far from the market stands out. */
export function PriceChart({
  symbol,
  sinceMs,
  quotes = [],
  fills = [],
  levels = [],
}: PriceChartProps): ReactElement {
  const instrument = useInstruments()(symbol);
  const points = [...quotes, ...usePrices(symbol, sinceMs - LEAD_MS)];
  const trades = fills
    .filter(({ effectiveQuantity }) => effectiveQuantity !== '0')
    .map(({ executedAt, side, effectiveQuantity, effectivePrice }) => ({
      // The venue's clock may be behind.
      at: Math.max(sinceMs, Date.parse(executedAt)),
      value: Number(effectivePrice),
      side,
      text: quantityText(effectiveQuantity),
    }));
  const [first, second] = [...points, ...trades];
  if (first === undefined || second === undefined) return <p className="empty">There is no price to show.</p>;
  return (
    <Chart
      caption={[
        `${symbol}: ${rangeText(points, 'quote', instrument)}`,
        rangeText(trades, 'fill', instrument),
        ...levels.map(({ name, price }) => `${name} ${price}`),
      ].join('; ')}
      lines={[{ name: symbol, points }]}
      trades={trades}
      levels={levels.map(({ price, ...level }) => ({ ...level, value: Number(price) }))}
      places={placesOf(String(first.value), instrument)}
    />
  );
}

function rangeText(points: readonly Point[], noun: string, instrument: Instrument | undefined): string {
  if (points.length === 0) return `no ${noun}`;
  const values = points.map(({ value }) => value);
  const [low, high] = [Math.min(...values), Math.max(...values)].map((price) =>
    roundedPrice(price, instrument),
  );
  return `${countText(points.length, noun)} ${low === high ? `at ${low}` : `from ${low} to ${high}`}`;
}
