import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { useFilter } from '../address';
import { useInstruments, usePositions, useProfits, useQuotes, type Position } from '../books';
import { useToday } from '../clock';
import { closingPrice, positionColumns, useOldPrices } from '../columns';
import { currencyOf, openProfit, sumByCurrency, type Money } from '../figures';
import { Choice, DayFilter, useDay } from '../filters';
import { groupHoldings, type Holding } from '../holdings';
import { Age, Card, Data, Money as MoneyText, SignedQuantity, Title } from '../parts';
import type { Column } from '../rows';
import { DataTable } from '../table';
import { Adjustments } from './adjustments';

const GROUPS = ['account', 'symbol'];

/** What every account holds, by position, account or symbol, and what a day has brought. */
export function PositionsPage(): ReactElement {
  const [filter] = useFilter();
  const today = useToday();
  const day = useDay('day', today);
  const positions = usePositions();
  const profits = useProfits(day);
  const instrumentOf = useInstruments();
  const quotes = useQuotes().data?.symbols ?? [];
  const quoteOf = (name: string) => quotes.find(({ symbol }) => symbol === name);
  const holdingOf = (position: Position): Holding => {
    const { accountId, symbol } = position;
    const realised = profits.data?.find((each) => each.accountId === accountId && each.symbol === symbol);
    return {
      ...position,
      currency: currencyOf(symbol, instrumentOf(symbol)),
      openProfit: openProfit(position, closingPrice(position, quoteOf(symbol))),
      dayProfit: realised?.realisedProfit ?? '0',
    };
  };
  const accounts = [...new Set(positions.data?.map(({ accountId }) => accountId))];
  return (
    <>
      <Title>Positions</Title>
      <Card>
        <Filters accounts={accounts} today={today} />
      </Card>
      <Data
        of={{ data: profits.isPending ? undefined : positions.data, error: positions.error ?? profits.error }}
      >
        {(all) => {
          const holdings = all
            .filter(({ accountId }) => [undefined, accountId].includes(filter['accountId']))
            .map(holdingOf);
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
        }}
      </Data>
      <Adjustments />
    </>
  );
}

function Filters({
  accounts,
  today,
}: {
  readonly accounts: readonly string[];
  readonly today: string;
}): ReactElement {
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
        note={useOldPrices(holdings)}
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
      {amounts.length === 0 ? <p className="empty">nothing</p> : null}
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
      return amount === undefined ? '' : <MoneyText amount={amount} currency={row.currency} />;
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
            'Unrealised P&L': (group: { readonly openProfit: string; readonly currency: string }) =>
              group.openProfit,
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
