import type { ReactElement, ReactNode } from 'react';
import { groupPath, orderPath } from '../frame/address';
import { api, useLive, usePages } from '../api/api';
import { useInstruments, useKnownQuotes } from '../api/books';
import { boundsOf, useToday } from '../api/clock';
import { closingPrice, MarketPrice, useOrderColumns } from '../tables/columns';
import { currencyOf, isZero, openProfit, quantityText, roundedPrice } from '../format/figures';
import { fillColumns } from '../orders/fill-columns';
import { DayFilter, useDay } from '../tables/filters';
import { GROUP_COLUMNS } from '../orders/group-columns';
import { Exits } from '../positions/exits';
import { useOpenWork } from '../positions/open-work';
import { Card, Data, Money, SignedQuantity, Title } from '../frame/parts';
import { PriceChart } from '../quotes/price-chart';
import { ShortTable, type Column } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { countText } from '../format/words';
import { PositionActions } from '../positions/close-position';
import { Adjustments } from './adjustments';
import { VenueQuantities } from './venues';

const MAX_SHOWN = 20;

type Fill = Schemas['Fill'];
interface PositionKey {
  readonly accountId: string;
  readonly symbol: string;
}

export function PositionPage(key: PositionKey): ReactElement {
  const life = useLive(['position', key], () =>
    api.GET('/v1/operator/positions/{accountId}/{symbol}', { params: { path: key } }),
  );
  return (
    <>
      <Title>{`${key.symbol} of ${key.accountId}`}</Title>
      <Data of={life}>
        {({ position, fills, venues }) => (
          <>
            <Summary position={position}>
              {venues === undefined ? <PositionActions position={position} /> : null}
            </Summary>
            {venues === undefined ? null : <VenueQuantities position={position} venues={venues} />}
            <Exits position={position} />
            <OpenGroupsAndOrders position={key} />
            <EntriesAndExits symbol={key.symbol} fills={fills} />
          </>
        )}
      </Data>
      <Adjustments position={key} />
      <Fills position={key} />
    </>
  );
}

function Summary({
  position,
  children,
}: {
  readonly position: Schemas['Position'];
  readonly children: ReactNode;
}): ReactElement {
  const { accountId, symbol, quantity, averagePrice, realisedProfit } = position;
  const instrument = useInstruments()(symbol);
  const quote = useKnownQuotes(symbol).find((each) => each.symbol === symbol);
  const price = closingPrice(position, quote);
  const open = openProfit(position, price);
  const currency = currencyOf(symbol, instrument);
  return (
    <section className="card order" aria-label="Position">
      <div>
        <h2>
          <SignedQuantity quantity={quantity} /> {symbol}
          {averagePrice === null ? null : ` at ${roundedPrice(averagePrice, instrument)}`}
        </h2>
        <p className="quiet">
          {accountId}
          {position.multiplier === undefined ? null : ` · multiplier ${quantityText(position.multiplier)}`}
        </p>
        <p>
          {open === undefined ? (
            isZero(quantity) ? null : (
              'Unrealised P&L is unknown: there is no price · '
            )
          ) : (
            <>
              Unrealised P&L <Money amount={open} currency={currency} /> at{' '}
              <MarketPrice price={price} quote={quote} instrument={instrument} /> ·{' '}
            </>
          )}
          Total realised P&L <Money amount={realisedProfit} currency={currency} />
        </p>
      </div>
      {children}
    </section>
  );
}

/** The page names the account and the symbol. */
function withinPosition<R>(columns: readonly Column<R>[]): Column<R>[] {
  return columns.filter(({ name }) => name !== 'Account' && name !== 'Symbol');
}

function OpenGroupsAndOrders({ position }: { readonly position: PositionKey }): ReactElement {
  const work = useOpenWork(position);
  const columns = withinPosition(useOrderColumns('card'));
  return (
    <Card title="Open groups and orders">
      <Data of={work}>
        {({ groups, orders }) => (
          <>
            {groups.length === 0 ? null : (
              <ShortTable
                name="Open groups"
                rows={groups.slice(0, MAX_SHOWN)}
                columns={withinPosition(GROUP_COLUMNS)}
                keyOf={groupPath}
                empty=""
              />
            )}
            <ShortTable
              name="Open orders"
              rows={orders.slice(0, MAX_SHOWN)}
              columns={columns}
              keyOf={orderPath}
              empty="No order is open."
            />
            {Math.max(groups.length, orders.length) <= MAX_SHOWN ? null : (
              <p className="quiet">
                These are the newest of {countText(groups.length, 'group')} and{' '}
                {countText(orders.length, 'order')}.
              </p>
            )}
          </>
        )}
      </Data>
    </Card>
  );
}

function EntriesAndExits({
  symbol,
  fills,
}: {
  readonly symbol: string;
  readonly fills: readonly Fill[];
}): ReactElement {
  const sinceMs = Date.parse(fills.at(-1)?.executedAt ?? '') || 0;
  return (
    <Card
      title="Entries and exits"
      more={<span className="quiet">the latest {countText(fills.length, 'fill')}</span>}
    >
      <PriceChart symbol={symbol} sinceMs={sinceMs} fills={fills} />
    </Card>
  );
}

function Fills({ position }: { readonly position: PositionKey }): ReactElement {
  const day = useDay('day');
  const instrumentOf = useInstruments();
  const period = day === '' ? {} : boundsOf(day);
  const readPage = (page: { readonly limit: number; readonly cursor?: string }) =>
    api.GET('/v1/operator/positions/{accountId}/{symbol}/fills', {
      params: { path: position, query: { ...period, ...page } },
    });
  const { paging, ...fills } = usePages(['fills', position, day], readPage, (page) => page.fills);
  return (
    <Card title="Fills" more={<DayFilter label="Trading day" name="day" last={useToday()} />}>
      <Data of={fills}>
        {(rows) => (
          <DataTable
            name={`Fills ${position.accountId} ${position.symbol}`}
            noun="fill"
            isBlotter
            rows={rows}
            keyOf={({ source, executionId }) => `${source} ${executionId}`}
            empty="There is no fill."
            {...paging}
            columns={fillColumns(
              position.accountId,
              instrumentOf,
              rows.some(({ fees }) => fees !== undefined),
            )}
          />
        )}
      </Data>
    </Card>
  );
}
