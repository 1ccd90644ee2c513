import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { positionPath, useFilter } from '../address';
import { useInstruments, useKnownQuotes, usePositions, useProfits, type Position } from '../books';
import { useToday } from '../clock';
import { closingPrice, NoPrice, positionColumns, usePriceDoubts } from '../columns';
import { currencyOf, openProfit, sumByCurrency, type Money } from '../figures';
import { Choice, DayFilter, useDay } from '../filters';
import { groupHoldings, type Holding } from '../holdings';
import { Known, useAwaited } from '../known';
import { Age, Card, Money as MoneyText, SignedQuantity, Title } from '../parts';
import type { Column } from '../rows';
import { DataTable } from '../table';
import { Adjustments } from './adjustments';

const GROUPS = ['account', 'symbol'];

/** What every account holds, by position, account or symbol, and what a day has brought. */
export function PositionsPage(): ReactElement {
  return (
    <>
      <Title>Positions</Title>
      <Card>
        <Filters />
      </Card>
      <Known>
        <Holdings />
      </Known>
      <Adjustments />
    </>
  );
}

function Holdings(): ReactElement {
  const [filter] = useFilter();
  const today = useToday();
  const day = useDay('day', today);
  const profits = useAwaited(useProfits(day)) ?? [];
  const dayProfits = new Map(profits.map((each) => [positionPath(each), each.realisedProfit]));
  const instrumentOf = useInstruments();
  const quotes = useKnownQuotes();
  const quoteOf = (name: string) => quotes.find(({ symbol }) => symbol === name);
  const holdings = (useAwaited(usePositions(undefined)) ?? [])
    .filter(({ accountId }) => [undefined, accountId].includes(filter['accountId']))
    .map((position): Holding => ({
      ...position,
      currency: currencyOf(position.symbol, instrumentOf(position.symbol)),
      openProfit: openProfit(position, closingPrice(position, quoteOf(position.symbol))),
      dayProfit: dayProfits.get(positionPath(position)) ?? '0',
    }));
  return (
    <>
      <Sums holdings={holdings} day={day === today ? 'today' : `on ${day}`} />
      {filter['by'] === undefined ? (
        <PositionTable holdings={holdings} columns={positionColumns(instrumentOf, quoteOf)} />
      ) : (
        <GroupTable holdings={holdings} by={filter['by'] === 'symbol' ? 'symbol' : 'accountId'} />
      )}
    </>
  );
}

function Filters(): ReactElement {
  const today = useToday();
  const accounts = [...new Set(useAwaited(usePositions(undefined))?.map((position) => position.accountId))];
  const [{ accountId }] = useFilter();
  const day = useDay('day', today);
  return (
    <div className="filters">
      <Choice label="Account" name="accountId" options={accounts} />
      <Choice label="Group by" name="by" none="nothing" options={GROUPS} />
      <DayFilter label="Trading day" name="day" initial={today} last={today} />
      <Link
        href={accountId === undefined ? `/days?day=${day}` : `/days/${accountId}/${day}`}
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

function profitColumns<R extends { readonly currency: string }>(
  amounts: Readonly<Record<string, (row: R) => string | undefined>>,
): readonly Column<R>[] {
  return Object.entries(amounts).map(([name, amountOf]) => ({
    name,
    isNumber: true,
    text: (row) => amountOf(row) ?? '',
    cell: (row) => {
      const amount = amountOf(row);
      return amount === undefined ? <NoPrice /> : <MoneyText amount={amount} currency={row.currency} />;
    },
  }));
}

/** In a CSV file, amounts are plain numbers. */
const CURRENCY: Column<{ readonly currency: string }> = {
  name: 'Currency',
  isOnlyInFiles: true,
  text: ({ currency }) => currency,
};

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
          ...profitColumns<Holding>({
            "Day's realised P&L": ({ dayProfit }) => dayProfit,
            'Total realised P&L': ({ realisedProfit }) => realisedProfit,
          }),
          CURRENCY,
          {
            name: 'Changed',
            text: ({ updatedAt }) => updatedAt,
            cell: ({ updatedAt }) => <Age at={updatedAt} />,
          },
        ]}
      />
    </Card>
  );
}

function GroupTable({
  holdings,
  by,
}: {
  readonly holdings: readonly Holding[];
  readonly by: 'accountId' | 'symbol';
}): ReactElement {
  const isBySymbol = by === 'symbol';
  return (
    <Card title={isBySymbol ? 'Symbols' : 'Accounts'}>
      <DataTable
        name={isBySymbol ? 'Symbols' : 'Accounts'}
        noun={isBySymbol ? 'symbol' : 'sum'}
        rows={groupHoldings(holdings, by)}
        keyOf={({ name, currency }) => `${name} ${currency}`}
        empty="No account has traded yet."
        columns={[
          { name: isBySymbol ? 'Symbol' : 'Account', text: ({ name }) => name },
          { name: 'Positions', isNumber: true, text: ({ positions }) => String(positions) },
          ...(isBySymbol
            ? [
                {
                  name: 'Quantity',
                  isNumber: true,
                  text: ({ quantity }: { readonly quantity: string }) => quantity,
                  cell: ({ quantity }: { readonly quantity: string }) => (
                    <SignedQuantity quantity={quantity} />
                  ),
                },
              ]
            : []),
          ...profitColumns({
            'Unrealised P&L': (group: {
              readonly openProfit: string | undefined;
              readonly currency: string;
            }) => group.openProfit,
          }),
          ...profitColumns({
            "Day's realised P&L": (group: { readonly dayProfit: string; readonly currency: string }) =>
              group.dayProfit,
          }),
          CURRENCY,
        ]}
      />
    </Card>
  );
}
