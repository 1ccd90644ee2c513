import { useMemo, type ReactElement } from 'react';
import { Link } from 'wouter';
import { closingPrice as priceToClose } from '../domain/price';
import { orderPath, positionPath } from './address';
import { useInstruments, useQuotes, type Position, type Quote } from './books';
import { useNow } from './clock';
import {
  currencyOf,
  exactMoney,
  isZero,
  openProfit,
  priceText,
  quantityText,
  roundedPrice,
  type Instrument,
} from './figures';
import { oldPriceText } from './market';
import { Badge, Clock, Filled, Money, Side, SignedQuantity } from './parts';
import type { Order, Schemas } from './schemas';
import type { Column } from './rows';
import { statusName, statusOf } from './words';

/** Columns that several tables have. */

type InstrumentOf = (symbol: string) => Instrument | undefined;

export function useOrderColumns(): readonly Column<Order>[] {
  const instrumentOf = useInstruments();
  return useMemo(() => orderColumns(instrumentOf), [instrumentOf]);
}

function orderColumns(instrumentOf: InstrumentOf): readonly Column<Order>[] {
  return [
    {
      name: 'Accepted',
      isMinor: true,
      text: ({ acceptedAt }) => acceptedAt,
      cell: ({ acceptedAt }) => <Clock at={acceptedAt} />,
    },
    { name: 'Account', text: ({ accountId }) => accountId },
    {
      name: 'Order',
      text: ({ clientOrderId }) => clientOrderId,
      cell: (order) => (
        <Link href={orderPath(order)} className="id">
          {order.clientOrderId}
        </Link>
      ),
    },
    { name: 'Symbol', text: ({ symbol }) => symbol },
    { name: 'Side', text: ({ side }) => side, cell: ({ side }) => <Side side={side} /> },
    {
      name: 'Quantity',
      isNumber: true,
      text: ({ quantity }) => quantity,
      cell: ({ quantity }) => quantityText(quantity),
    },
    {
      name: 'Price',
      isNumber: true,
      isMinor: true,
      text: ({ limitPrice, stopPrice }) => pricesText(stopPrice, limitPrice),
      cell: ({ symbol, limitPrice, stopPrice }) => {
        const text = (price?: string): string | undefined =>
          price === undefined ? undefined : priceText(price, instrumentOf(symbol));
        return pricesText(text(stopPrice), text(limitPrice));
      },
    },
    {
      name: 'Filled',
      isMinor: true,
      text: ({ cumulativeQuantity }) => cumulativeQuantity,
      cell: ({ cumulativeQuantity, quantity }) => <Filled part={cumulativeQuantity} whole={quantity} />,
    },
    {
      name: 'Status',
      text: ({ refusalCode, status }) => statusName(refusalCode ?? status),
      cell: (order) => <OrderStatus order={order} />,
    },
  ];
}

/** `market`, `1.08450`, `stop 1.09000` or `stop 1.09000, 1.09100`. */
function pricesText(stopPrice?: string, limitPrice?: string): string {
  if (stopPrice === undefined) return limitPrice ?? 'market';
  return limitPrice === undefined ? `stop ${stopPrice}` : `stop ${stopPrice}, ${limitPrice}`;
}

const FEES: Column<Schemas['Fill']> = {
  name: 'Fees',
  isNumber: true,
  text: ({ fees = [] }) => fees.map(({ amount, currency }) => `${amount} ${currency}`).join(', '),
  cell: ({ fees }) =>
    fees?.map(({ amount, currency }) => `${exactMoney(amount, currency)} ${currency}`).join(', ') ??
    'not reported',
};

/** The fills of an account. */
export function fillColumns(
  accountId: string,
  instrumentOf: InstrumentOf,
  hasFees = false,
): readonly Column<Schemas['Fill']>[] {
  return [
    {
      name: 'Executed',
      text: ({ executedAt }) => executedAt,
      cell: ({ executedAt }) => <Clock at={executedAt} />,
    },
    {
      name: 'Order',
      text: ({ clientOrderId }) => clientOrderId,
      cell: ({ clientOrderId }) => (
        <Link href={orderPath({ accountId, clientOrderId })}>{clientOrderId}</Link>
      ),
    },
    { name: 'Symbol', isMinor: true, text: ({ symbol }) => symbol },
    { name: 'Side', text: ({ side }) => side, cell: ({ side }) => <Side side={side} /> },
    {
      name: 'Quantity',
      isNumber: true,
      text: ({ effectiveQuantity }) => effectiveQuantity,
      cell: ({ effectiveQuantity }) => quantityText(effectiveQuantity),
    },
    {
      name: 'Price',
      isNumber: true,
      text: ({ effectivePrice }) => effectivePrice,
      cell: ({ symbol, effectivePrice }) => priceText(effectivePrice, instrumentOf(symbol)),
    },
    ...(hasFees ? [FEES] : []),
    { name: 'Source', text: ({ source }) => source },
    { name: 'Execution', text: ({ executionId }) => executionId },
    { name: 'Amended by', text: ({ amendedBy }) => amendedBy ?? '' },
  ];
}

export function OrderStatus({ order }: { readonly order: Order }): ReactElement {
  return <Badge {...statusOf(order, useNow())} />;
}

export function positionColumns(
  instrumentOf: InstrumentOf,
  quoteOf: (symbol: string) => Quote | undefined,
): readonly Column<Position>[] {
  const profitOf = (position: Position): string | undefined =>
    openProfit(position, closingPrice(position, quoteOf(position.symbol)));
  return [
    { name: 'Account', text: ({ accountId }) => accountId },
    {
      name: 'Symbol',
      text: ({ symbol }) => symbol,
      cell: (position) => <Link href={positionPath(position)}>{position.symbol}</Link>,
    },
    {
      name: 'Quantity',
      isNumber: true,
      text: ({ quantity }) => quantity,
      cell: ({ quantity }) => <SignedQuantity quantity={quantity} />,
    },
    {
      name: 'Average price',
      isNumber: true,
      isMinor: true,
      text: ({ averagePrice }) => averagePrice ?? '',
      cell: ({ symbol, averagePrice }) =>
        averagePrice === null ? '' : roundedPrice(averagePrice, instrumentOf(symbol)),
    },
    {
      name: 'Mark',
      isNumber: true,
      isMinor: true,
      text: (position) => String(closingPrice(position, quoteOf(position.symbol)) ?? ''),
      cell: (position) => (
        <MarketPrice
          price={closingPrice(position, quoteOf(position.symbol))}
          quote={quoteOf(position.symbol)}
          instrument={instrumentOf(position.symbol)}
        />
      ),
    },
    {
      name: 'Unrealised P&L',
      isNumber: true,
      text: (position) => profitOf(position) ?? '',
      cell: (position) => {
        const amount = profitOf(position);
        const currency = currencyOf(position.symbol, instrumentOf(position.symbol));
        return amount === undefined ? '' : <Money amount={amount} currency={currency} />;
      },
    },
  ];
}

/** The price at which the position could be closed. */
export function closingPrice({ quantity }: Position, quote: Quote | undefined): number | undefined {
  if (quote?.bid == null || quote.ask == null) return undefined;
  const { bid, ask, verdict } = quote;
  // An open gate knows which prices can be zero.
  return priceToClose(quantity, { bid, ask }, verdict === 'open')?.toNumber();
}

/** A price that is no longer fresh says how old it is. */
export function MarketPrice({
  price,
  quote,
  instrument,
}: {
  readonly price: number | null | undefined;
  readonly quote: Quote | undefined;
  readonly instrument: Instrument | undefined;
}): ReactElement | null {
  const now = useNow();
  if (price == null || quote === undefined) return null;
  const age = oldPriceText([quote], now);
  if (age === '') return <>{roundedPrice(price, instrument)}</>;
  return (
    <span className="late">
      {roundedPrice(price, instrument)} ({age})
    </span>
  );
}

/** Says how old the prices behind a sum of open profits are, unless all of them are fresh. */
export function useOldPrices(positions: readonly Pick<Position, 'symbol' | 'quantity'>[]): string {
  const now = useNow();
  const quotes = useQuotes().data?.symbols ?? [];
  const held = new Set(positions.filter(({ quantity }) => !isZero(quantity)).map(({ symbol }) => symbol));
  const age = oldPriceText(
    quotes.filter(({ symbol }) => held.has(symbol)),
    now,
  );
  return age === '' ? '' : `with a price of ${age}`;
}
