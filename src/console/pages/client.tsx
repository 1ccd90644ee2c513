import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { orderPath, positionPath, statementPath } from '../frame/address';
import { api, readAll, useRead } from '../api/api';
import { useInstruments, useKnownQuotes, usePositions, useStates, type Position } from '../api/books';
import { useAccount, useCloseOutPrice, useMargin, type Client } from '../api/client';
import { positionColumns, useOrderColumns } from '../tables/columns';
import { difference, isNegative, isZero, priceText, quantityText, roundedPrice } from '../format/figures';
import { Known, useAwaited } from '../frame/known';
import { Badge, Card, FundsHint, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import { appliedTo } from '../trading/rules';
import type { Order, Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { NewOrder } from '../orders/ticket';
import { workingQuantity } from '../orders/tickets';
import { namesText, tradingStateLabel } from '../format/words';
import { CLOSED_LABEL, CloseOrReopen } from './account-state';
import { ApiKeys } from './api-keys';
import { Balances } from './balances';
import { Rules } from './controls';
import { AccountFigures, Level, MarginHistory, useSnapshot } from './margin';
import { MoveMoney } from './move-money';
import { Terms } from './plans';
import { Rename } from './rename';

/** Everything that a dealer needs while the client is on the phone. */
export function ClientPage({ accountId }: Client): ReactElement {
  const all = (page: string) => <Link href={`/${page}?accountId=${accountId}`}>All {page}</Link>;
  return (
    <>
      <Title>{`Account ${accountId}`}</Title>
      <section className="card client" aria-label="Account">
        <Known>
          <Heading accountId={accountId} />
          <AccountFigures accountId={accountId} />
        </Known>
      </section>
      <div className="w8 stack">
        <Card title="Positions" more={all('fills')}>
          <Positions accountId={accountId} />
        </Card>
        <Card title="Open orders" more={all('orders')}>
          <OpenOrders accountId={accountId} />
        </Card>
      </div>
      <div className="w4 stack">
        <Card title="Terms">
          <Terms accountId={accountId} />
        </Card>
        <MarginHistory accountId={accountId} />
      </div>
      <Balances accountId={accountId} />
      <Rules accountId={accountId} />
      <ApiKeys accountId={accountId} />
    </>
  );
}

function Heading({ accountId }: Client): ReactElement {
  const { displayName: name, closedAt } = useAccount(accountId) ?? {};
  return (
    <div className="order">
      <div>
        <h2>
          <bdi>{name ?? accountId}</bdi>
          <Standing accountId={accountId} isClosed={closedAt !== undefined} />
        </h2>
        <div className="byline">
          <span className="quiet">{accountId}</span>
          <Link href={statementPath({ accountId })}>Statements</Link>
          <Rename accountId={accountId} displayName={name} />
          <CloseOrReopen accountId={accountId} />
        </div>
        <FundsHint task="move money, change terms or create a key" />
      </div>
      <div className="actions">
        <Known isQuiet>
          <NewOrder accountId={accountId} />
          <MoveMoney accountId={accountId} />
        </Known>
      </div>
    </div>
  );
}

/** Closing an account makes it reduce-only, and its level then only matters if a late booking has changed it. */
function Standing({ accountId, isClosed }: Client & { readonly isClosed: boolean }): ReactElement {
  const margin = useMargin(accountId);
  const { state } = appliedTo(useAwaited(useStates(accountId)), accountId);
  const isUsual = state === 'ACTIVE' || (isClosed && state === 'REDUCE_ONLY');
  return (
    <>
      {margin === undefined || (isClosed && isSettled(margin)) ? null : <Level of={margin} />}
      {isClosed ? <Badge {...CLOSED_LABEL} /> : null}
      {isUsual ? null : <Badge {...tradingStateLabel(state)} />}
    </>
  );
}

function isSettled({ level, equity }: Schemas['AccountMargin']): boolean {
  return (level ?? 'OK') === 'OK' && !isNegative(equity ?? '');
}

function useOpenOrders(accountId: string): readonly Order[] {
  const filter = { accountId, status: 'open' } as const;
  const queryFn = () =>
    readAll(
      (page) => api.GET('/v1/operator/orders', { params: { query: { ...filter, ...page } } }),
      (page) => page.orders,
    );
  return useAwaited(useRead({ queryKey: ['orders', 'all open', accountId], queryFn })) ?? [];
}

const CLOSE_OUT: Column<Position> = {
  name: 'Close-out near',
  under: 'Stop',
  isNumber: true,
  text: () => '',
  cell: (position) => <CloseOutPrice position={position} />,
};

function Positions({ accountId }: Client): ReactElement {
  const [instrumentOf, quotes, orders] = [useInstruments(), useKnownQuotes(), useOpenOrders(accountId)];
  const valued = useSnapshot(accountId)?.positions ?? [];
  const valueOf = ({ symbol, quantity }: Position) =>
    valued.find((each) => each.symbol === symbol && each.quantity === quantity);
  const stopText = ({ symbol, quantity }: Position): string => {
    const side = isNegative(quantity) ? 'buy' : 'sell';
    const stops = orders.filter(
      (each) => each.symbol === symbol && each.side === side && 'stopPrice' in each,
    );
    if (stops.length === 0) return 'none';
    const prices = namesText(stops.map(({ stopPrice = '0' }) => priceText(stopPrice, instrumentOf(symbol))));
    const covered = workingQuantity(stops, side);
    const isPart = isNegative(difference(covered, quantity.replace('-', '')));
    const isConfirmed = stops.every(({ status }) => status === 'NEW' || status === 'PARTIALLY_FILLED');
    return `${prices}${isPart ? ` for ${quantityText(covered)}` : ''}${isConfirmed ? '' : ', unconfirmed'}`;
  };
  return (
    <DataTable
      name="Positions"
      noun="position"
      rows={useAwaited(usePositions(accountId))?.filter(({ quantity }) => !isZero(quantity)) ?? []}
      keyOf={positionPath}
      empty="No position is open."
      columns={[
        ...positionColumns(
          instrumentOf,
          (name) => quotes.find(({ symbol }) => symbol === name),
          valueOf,
        ).slice(1),
        { name: 'Stop', isNumber: true, text: stopText },
        ...(useMargin(accountId)?.closeOut === true ? [CLOSE_OUT] : []),
      ]}
    />
  );
}

function CloseOutPrice({ position }: { readonly position: Position }): ReactElement {
  const { data, error } = useCloseOutPrice(position);
  const instrument = useInstruments()(position.symbol);
  if (error !== null || data?.isKnown === false) return <span className="late">unknown</span>;
  if (data?.isReached === true) return <strong className="fault">reached</strong>;
  if (data?.price == null)
    return <span className="quiet">{data === undefined ? 'Loading' : 'far away'}</span>;
  return <strong title="If all other prices stay">{roundedPrice(data.price, instrument)}</strong>;
}

function OpenOrders({ accountId }: Client): ReactElement {
  return (
    <DataTable
      name="Open orders"
      noun="order"
      sortKey="sort-orders"
      rows={useOpenOrders(accountId)}
      keyOf={orderPath}
      empty="No order is open."
      columns={useOrderColumns('card').filter(({ name }) => name !== 'Account' && name !== 'Accepted')}
    />
  );
}
