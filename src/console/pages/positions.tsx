import type { ReactElement } from 'react';
import { Link, Redirect } from 'wouter';
import { dayPath, positionPath, useFilter } from '../frame/address';
import { api, PAGE_SIZE, usePages } from '../api/api';
import { useInstruments, useKnownQuotes, usePositions, useProfits, type Position } from '../api/books';
import { useToday } from '../api/clock';
import { closingPrice, positionColumns, usePriceDoubts } from '../tables/columns';
import { currencyOf, openProfit, sumByCurrency, type Money } from '../format/figures';
import { AccountChoice, DayFilter, useDay } from '../tables/filters';
import { Known, useAwaited } from '../frame/known';
import { Age, Card, Money as MoneyText, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import { DataTable } from '../tables/table';
import { Adjustments } from './adjustments';

interface Holding extends Position {
  readonly currency: string;
  /** Undefined without a price. */
  readonly openProfit: string | undefined;
  readonly dayProfit: string;
}

/** What every account holds, and what a day has brought. */
export function PositionsPage(): ReactElement {
  const [{ by }] = useFilter();
  if (by !== undefined) return <Redirect to={by === 'symbol' ? '/firm' : '/accounts'} replace />;
  return (
    <>
      <Title>Positions</Title>
      <Card>
        <Filters />
      </Card>
      <Known>
        <Positions />
      </Known>
      <Adjustments />
    </>
  );
}

/** Sums need all positions. More than a page of them are only read on request. */
function Positions(): ReactElement | null {
  const [{ accountId, day, sums }] = useFilter();
  const { paging, ...pages } = usePages(
    ['positions', 'pages'],
    (query) => api.GET('/v1/operator/positions', { params: { query } }),
    ({ positions }) => positions,
  );
  const rows = useAwaited(pages);
  const quotes = useKnownQuotes();
  const columns = positionColumns(useInstruments(), (name) => quotes.find(({ symbol }) => symbol === name));
  if (rows === undefined) return null;
  if (rows.length < PAGE_SIZE || (accountId ?? sums) !== undefined) return <Holdings />;
  return (
    <Card
      title="Positions"
      more={
        <Link href={`/positions?sums=true${day === undefined ? '' : `&day=${encodeURIComponent(day)}`}`}>
          Read all, and add up their P&L
        </Link>
      }
    >
      <DataTable
        name="Positions"
        noun="position"
        rows={rows}
        columns={columns}
        keyOf={positionPath}
        empty=""
        {...paging}
      />
    </Card>
  );
}

function Holdings(): ReactElement {
  const [filter] = useFilter();
  const today = useToday();
  const day = useDay('day', today);
  const profits = useAwaited(useProfits(day, filter['accountId'])) ?? [];
  const dayProfits = new Map(profits.map((each) => [positionPath(each), each.realisedProfit]));
  const instrumentOf = useInstruments();
  const quotes = useKnownQuotes();
  const quoteOf = (name: string) => quotes.find(({ symbol }) => symbol === name);
  const holdings = (useAwaited(usePositions(filter['accountId'])) ?? []).map((position): Holding => ({
    ...position,
    currency: currencyOf(position.symbol, instrumentOf(position.symbol)),
    openProfit: openProfit(position, closingPrice(position, quoteOf(position.symbol))),
    dayProfit: dayProfits.get(positionPath(position)) ?? '0',
  }));
  return (
    <>
      <Sums holdings={holdings} day={day === today ? 'today' : `on ${day}`} />
      <PositionTable holdings={holdings} columns={positionColumns(instrumentOf, quoteOf)} />
    </>
  );
}

function Filters(): ReactElement {
  const today = useToday();
  const [{ accountId }] = useFilter();
  const day = useDay('day', today);
  return (
    <div className="filters">
      <AccountChoice />
      <DayFilter label="Trading day" name="day" initial={today} last={today} />
      <Link
        href={accountId === undefined ? `/days?day=${day}` : dayPath({ accountId, day })}
        className="button"
      >
        End of this day
      </Link>
    </div>
  );
}

function Sums({
  holdings,
  day,
}: {
  readonly holdings: readonly Holding[];
  readonly day: string;
}): ReactElement {
  const amounts = (amountOf: (holding: Holding) => string | undefined): readonly Money[] =>
    sumByCurrency(
      holdings.flatMap((holding) => {
        const amount = amountOf(holding);
        return amount === undefined ? [] : [{ amount, currency: holding.currency }];
      }),
    );
  return (
    <div className="sums">
      <Sum title={`Realised P&L ${day}`} amounts={amounts(({ dayProfit }) => dayProfit)} />
      <Sum
        title="Unrealised P&L"
        amounts={amounts((holding) => holding.openProfit)}
        note={usePriceDoubts(holdings)}
      />
      <Sum title="Total realised P&L" amounts={amounts(({ realisedProfit }) => realisedProfit)} />
    </div>
  );
}

function Sum({
  title,
  amounts,
  note = '',
}: {
  readonly title: string;
  readonly amounts: readonly Money[];
  readonly note?: string;
}): ReactElement {
  return (
    <Card title={title} more={<span className="late">{note}</span>}>
      {amounts.length === 0 ? <p className="empty">{note === '' ? 'nothing' : 'unknown'}</p> : null}
      {amounts.map((money) => (
        <div key={money.currency} className="sum">
          <MoneyText {...money} />
        </div>
      ))}
    </Card>
  );
}

function profitColumn(name: string, member: 'dayProfit' | 'realisedProfit'): Column<Holding> {
  return {
    name,
    isNumber: true,
    isMinor: true,
    text: (row) => row[member],
    cell: (row) => <MoneyText amount={row[member]} currency={row.currency} />,
  };
}

function PositionTable({
  holdings,
  columns,
}: {
  readonly holdings: readonly Holding[];
  readonly columns: readonly Column<Position>[];
}): ReactElement {
  return (
    <Card title="Positions" more={<Link href="/balances">P&L is before fees; see net P&L</Link>}>
      <DataTable
        name="Positions"
        noun="position"
        rows={holdings}
        keyOf={({ accountId, symbol }) => `${accountId} ${symbol}`}
        versionOf={({ updatedAt }) => updatedAt}
        empty="No account has traded yet."
        columns={[
          ...columns,
          profitColumn("Day's realised P&L", 'dayProfit'),
          profitColumn('Total realised P&L', 'realisedProfit'),
          { name: 'Currency', isOnlyInFiles: true, text: ({ currency }) => currency },
          {
            name: 'Changed',
            isMinor: true,
            text: ({ updatedAt }) => updatedAt,
            cell: ({ updatedAt }) => <Age at={updatedAt} />,
          },
        ]}
      />
    </Card>
  );
}
