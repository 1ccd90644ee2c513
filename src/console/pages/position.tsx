import type { ReactElement, ReactNode } from 'react';
import { api, useLive, usePages } from '../api';
import { useInstruments, useKnownQuotes } from '../books';
import { boundsOf, useToday } from '../clock';
import { closingPrice, MarketPrice } from '../columns';
import { currencyOf, isZero, openProfit, quantityText, roundedPrice } from '../figures';
import { fillColumns } from '../fill-columns';
import { DayFilter, useDay } from '../filters';
import { Card, Data, Money, SignedQuantity, Title } from '../parts';
import { PriceChart } from '../price-chart';
import type { Schemas } from '../schemas';
import { DataTable } from '../table';
import { countText } from '../words';
import { ClosePosition } from '../close-position';
import { Adjustments } from './adjustments';
import { VenueQuantities } from './venues';

type Fill = Schemas['Fill'];
interface PositionKey {
  readonly accountId: string;
  readonly symbol: string;
}

export function PositionPage(given: PositionKey): ReactElement {
  const key = { accountId: given.accountId, symbol: decodeURIComponent(given.symbol) };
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
              {venues === undefined ? <ClosePosition position={position} /> : null}
            </Summary>
            {venues === undefined ? null : <VenueQuantities position={position} venues={venues} />}
            <EntriesAndExits symbol={key.symbol} fills={fills} />
          </>
        )}
      </Data>
      <Adjustments position={key} />
      <Fills key={`${key.accountId} ${key.symbol}`} position={key} />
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
