import { useMemo, type ReactElement } from 'react';
import { Link } from 'wouter';
import { roundedMoney } from '../../domain/money-text';
import { closingPrice as priceToClose } from '../../domain/price';
import { MAIN_VENUE } from '../../domain/venue';
import { accountColumn } from './account-column';
import { orderPath, positionPath } from '../frame/address';
import { useInstruments, useKnownQuotes, type Position, type Quote } from '../api/books';
import { useNow } from '../api/clock';
import {
  currencyOf,
  isZero,
  openProfit,
  priceText,
  quantityText,
  roundedPrice,
  type Instrument,
} from '../format/figures';
import { Fees, FEES } from '../orders/fill-columns';
import { levelLabel } from '../positions/margin';
import { oldPriceText } from '../quotes/market';
import { Badge, Clock, Id, Money, Side, SignedQuantity } from '../frame/parts';
import type { Order, Schemas } from '../api/schemas';
import type { Column } from './rows';
import {
  countText,
  plainWords,
  refusalName,
  remainingOf,
  statusName,
  statusOf,
  timeInForceText,
} from '../format/words';

/** Columns that several tables have. */

type InstrumentOf = (symbol: string) => Instrument | undefined;

type ListedOrder = Schemas['OrderWithFees'];

/** The columns of the blotter, or only those that fit into a card. */
export function useOrderColumns(
  width: 'page' | 'card',
  orders: readonly ListedOrder[] = [],
): readonly Column<ListedOrder>[] {
  const hasFees = orders.some(({ fees }) => fees !== undefined);
  const instrumentOf = useInstruments();
  return useMemo(() => {
    const all = [...termColumns(instrumentOf), ...executionColumns(instrumentOf, hasFees)];
    return width === 'page'
      ? withEarlyStatus(all)
      : all.filter(({ isLastInFiles = false }) => !isLastInFiles);
  }, [instrumentOf, width, hasFees]);
}

/** The blotter may be wider than the window, so the status follows the order's id. In files, it stays before the added columns. */
function withEarlyStatus(columns: readonly Column<ListedOrder>[]): Column<ListedOrder>[] {
  const status = columns
    .filter(({ name }) => name === 'Status')
    .map((each) => ({ ...each, isLastInFiles: true }));
  return columns
    .filter(({ name }) => name !== 'Status')
    .flatMap((column) => (column.name === 'Order' ? [column, ...status] : column));
}

function termColumns(instrumentOf: InstrumentOf): readonly Column<ListedOrder>[] {
  return [
    {
      name: 'Accepted',
      under: 'Account',
      isMinor: true,
      text: ({ acceptedAt }) => acceptedAt,
      cell: ({ acceptedAt }) => <Clock at={acceptedAt} />,
    },
    accountColumn(),
    {
      name: 'Order',
      text: ({ clientOrderId }) => clientOrderId,
      cell: (order) => <Id id={order.clientOrderId} href={orderPath(order)} />,
    },
    { name: 'Symbol', text: ({ symbol }) => symbol },
    { name: 'Side', under: 'Symbol', text: ({ side }) => side, cell: ({ side }) => <Side side={side} /> },
    {
      name: 'Quantity',
      isNumber: true,
      text: ({ quantity }) => quantity,
      cell: ({ quantity }) => quantityText(quantity),
    },
    {
      name: 'Price',
      under: 'Quantity',
      isNumber: true,
      text: ({ limitPrice, stopPrice }) => pricesText(stopPrice, limitPrice),
      cell: ({ symbol, limitPrice, stopPrice }) => {
        const text = (price?: string): string | undefined =>
          price === undefined ? undefined : priceText(price, instrumentOf(symbol));
        return pricesText(text(stopPrice), text(limitPrice));
      },
    },
    {
      ...ADDED,
      name: 'Time in force',
      shortName: 'TIF',
      text: ({ timeInForce }) => timeInForce,
      cell: (order) => <span title={timeInForceText(order)}>{order.timeInForce.toUpperCase()}</span>,
    },
  ];
}

const ADDED = { isLastInFiles: true, isMinor: true };

function executionColumns(instrumentOf: InstrumentOf, hasFees: boolean): readonly Column<ListedOrder>[] {
  return [
    {
      name: 'Filled',
      isNumber: true,
      isMinor: true,
      text: ({ cumulativeQuantity }) => cumulativeQuantity,
      cell: ({ cumulativeQuantity }) => quantityText(cumulativeQuantity),
    },
    {
      ...ADDED,
      name: 'Remaining',
      isNumber: true,
      text: remainingOf,
      cell: (order) => quantityText(remainingOf(order)),
    },
    {
      ...ADDED,
      name: 'Average price',
      shortName: 'Avg price',
      under: 'Quantity',
      isNumber: true,
      text: ({ averagePrice }) => averagePrice ?? '',
      cell: ({ symbol, averagePrice }) =>
        averagePrice === null ? '' : roundedPrice(averagePrice, instrumentOf(symbol)),
    },
    {
      ...FEES,
      ...ADDED,
      isOnlyInFiles: !hasFees,
      cell: (order) => (order.fees === undefined ? '' : <Fees {...order} />),
    },
    { ...ADDED, name: 'Venue', text: venueOf },
    {
      name: 'Status',
      under: 'Order',
      text: ({ refusalCode, status }) => statusName(refusalCode ?? status),
      cell: (order) =>
        order.refusalCode === undefined ? (
          <OrderStatus order={order} />
        ) : (
          <Badge text={`Refused: ${refusalName(order.refusalCode)}`} tone="end" />
        ),
    },
  ];
}

/** A refused order has none. The API leaves it out if there was only one. */
export function venueOf({ venue, status }: Order): string {
  return venue ?? (status === 'REFUSED' ? '' : MAIN_VENUE);
}

/** `market`, `1.08450`, `stop 1.09000` or `stop 1.09000, 1.09100`. */
function pricesText(stopPrice?: string, limitPrice?: string): string {
  if (stopPrice === undefined) return limitPrice ?? 'market';
  return limitPrice === undefined ? `stop ${stopPrice}` : `stop ${stopPrice}, ${limitPrice}`;
}

export function OrderStatus({ order }: { readonly order: Order }): ReactElement {
  return (
    <>
      <Badge {...statusOf(order, useNow())} />
      {order.closeOut === true ? (
        <>
          {' '}
          <Badge {...levelLabel('CLOSE_OUT')} />
        </>
      ) : null}
    </>
  );
}

/** @param valueOf the price and P&L that the account's equity uses. Without them, the price is that at which the position could be closed */
export function positionColumns(
  instrumentOf: InstrumentOf,
  quoteOf: (symbol: string) => Quote | undefined,
  valueOf?: (position: Position) => Schemas['SnapshotPosition'] | undefined,
): readonly Column<Position>[] {
  const priceOf = (position: Position): string | number | undefined =>
    valueOf?.(position)?.price ?? closingPrice(position, quoteOf(position.symbol));
  const profitOf = (position: Position): string | undefined =>
    valueOf?.(position)?.unrealisedProfit ??
    openProfit(position, closingPrice(position, quoteOf(position.symbol)));
  return [
    accountColumn(),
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
      text: (position) => String(priceOf(position) ?? ''),
      cell: (position) => (
        <MarketPrice
          price={priceOf(position)}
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
        if (isZero(position.quantity)) return '';
        return amount === undefined ? <NoPrice /> : <Money amount={amount} currency={currency} />;
      },
    },
  ];
}

/** An amount in the currency of its row. */
export function moneyColumn<N extends string>(
  member: N,
  name = plainWords(member),
): Column<Readonly<Record<N | 'currency', string>>> {
  return {
    name,
    isNumber: true,
    text: (row) => row[member],
    cell: (row) => quantityText(roundedMoney(row[member], row.currency)),
  };
}

export function NoPrice(): ReactElement {
  return <span className="late">no price</span>;
}

/** The price at which the position could be closed. */
export function closingPrice(
  { quantity }: Pick<Position, 'quantity'>,
  quote: Quote | undefined,
): number | undefined {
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
  readonly price: string | number | null | undefined;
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

/** Says what is wrong with the prices behind a sum of open profits: some are old, or missing. */
export function usePriceDoubts(positions: readonly Pick<Position, 'symbol' | 'quantity'>[]): string {
  const now = useNow();
  const quotes = new Map(useKnownQuotes().map((quote) => [quote.symbol, quote]));
  const held = positions.filter(({ quantity }) => !isZero(quantity));
  const age = oldPriceText(
    held.flatMap(({ symbol }) => quotes.get(symbol) ?? []),
    now,
  );
  const unpriced = held.filter((each) => closingPrice(each, quotes.get(each.symbol)) === undefined).length;
  return [
    ...(age === '' ? [] : [`with a price of ${age}`]),
    ...(unpriced === 0 ? [] : [`no price for ${countText(unpriced, 'position')}`]),
  ].join(', ');
}
