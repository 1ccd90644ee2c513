import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { isoPlacesOf } from '../../domain/money-text';
import { nextDay } from '../../domain/trading-day';
import { accountPath, useFilter } from '../frame/address';
import { api, useLive } from '../api/api';
import { useInstruments, useKnownQuotes } from '../api/books';
import { Chart } from '../quotes/chart';
import { useToday } from '../api/clock';
import { closingPrice, moneyColumn, NoPrice } from '../tables/columns';
import { amountText, currencyOf, multiply, quantityText, sumByCurrency } from '../format/figures';
import { Choice, DayFilter, useDay } from '../tables/filters';
import { Card, Data, SignedQuantity, Title } from '../frame/parts';
import { ShortTable, type Column } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { countText, plainWords } from '../format/words';

type Holding = Schemas['Exposure']['symbols'][number];

const DAYS = 30;
const PARTS = ['total', 'commissions', 'swaps', 'conversionFees', 'charges', 'writeOffs'] as const;
const NAMES: Readonly<Record<string, string>> = { writeOffs: 'Written off (not in the total)' };
const SLOWLY = { refetchInterval: 15_000 };

const MONEY: readonly Column<Schemas['Exposure']['currencies'][number]>[] = [
  moneyColumn('positiveBalances', 'Clients’ money'),
  { ...moneyColumn('negativeBalances'), under: 'Clients’ money' },
  moneyColumn('negativeEquities', 'Debts (negative equity)'),
  { ...moneyColumn('converted', 'Held from conversions'), under: 'Debts (negative equity)' },
];

const DEBTORS: readonly Column<Schemas['Exposure']['debtors'][number]>[] = [
  {
    name: 'Largest debts',
    text: ({ accountId }) => accountId,
    cell: ({ accountId }) => <Link href={accountPath({ accountId })}>{accountId}</Link>,
  },
  {
    name: 'Equity',
    isNumber: true,
    text: ({ equity, currency }) => (equity === null ? 'unknown' : amountText(equity, currency ?? '')),
  },
];

export function FirmPage(): ReactElement {
  const exposure = useLive(['exposure'], () => api.GET('/v1/operator/exposure'), SLOWLY);
  return (
    <>
      <Title>Firm</Title>
      <Income />
      <Card title="Clients’ money and debts">
        <Data of={exposure}>
          {({ currencies, debtors, unvaluedAccounts }) => (
            <>
              <ShortTable
                name="Money"
                rows={currencies}
                keyOf={({ currency }) => currency}
                empty="No money has moved yet."
                columns={[{ name: 'Currency', text: ({ currency }) => currency }, ...MONEY]}
              />
              <ShortTable
                name="Largest debts"
                rows={debtors}
                keyOf={({ accountId }) => accountId}
                empty="No debt is known."
                columns={DEBTORS}
              />
              {unvaluedAccounts === 0 ? null : (
                <p className="late">
                  The debts lack {countText(unvaluedAccounts, 'account')} that could not be valued.
                </p>
              )}
            </>
          )}
        </Data>
      </Card>
      <Card title="Exposure" more={<span className="quiet">what all clients hold</span>}>
        <Data of={exposure}>{({ symbols }) => <Holdings rows={symbols} />}</Data>
      </Card>
    </>
  );
}

/** Money of different currencies is never added, so it shows one at a time. */
function Income(): ReactElement {
  const today = useToday();
  const to = useDay('to', today);
  const query = { from: nextDay(to, 1 - DAYS), to };
  const income = useLive(
    ['income', query],
    () => api.GET('/v1/operator/income', { params: { query } }),
    SLOWLY,
  );
  const days = (income.data?.days ?? []).map((day) => ({ ...day, writeOffs: day.writeOffs ?? '0' }));
  const sumsOf = (part: (typeof PARTS)[number]) =>
    sumByCurrency(days.map((day) => ({ ...day, amount: day[part] })));
  // The firm's own currency has the most kinds of income on the most days.
  const weightOf = (name: string): number =>
    days.flatMap((day) => PARTS.filter((part) => day.currency === name && day[part] !== '0')).length;
  const [first = '', ...others] = sumsOf('total')
    .map((sum) => sum.currency)
    .toSorted((a, b) => weightOf(b) - weightOf(a));
  const [{ currency = first }] = useFilter();
  const shown = days.filter((day) => day.currency === currency);
  const points = Array.from({ length: DAYS }, (_, index) => nextDay(query.from, index)).map((day) => ({
    at: Date.parse(day),
    value: Number(shown.find((each) => each.day === day)?.total ?? 0),
  }));
  const filters = (
    <div className="actions">
      <DayFilter label="Last day" name="to" initial={today} last={today} />
      {others.length === 0 ? null : <Choice label="Chart in" name="currency" none={first} options={others} />}
    </div>
  );
  return (
    <Card title={`Income of ${DAYS} days`} more={filters}>
      <Data of={income}>
        {() =>
          days.length === 0 ? (
            <p className="empty">The firm has earned nothing in these days.</p>
          ) : (
            <>
              <div className="sums">
                {PARTS.map((part) => (
                  <div key={part}>
                    <div className="quiet">{NAMES[part] ?? plainWords(part)}</div>
                    {sumsOf(part)
                      .toSorted((a, b) => Number(b.currency === currency) - Number(a.currency === currency))
                      .map((sum) => (
                        <div key={sum.currency} className={sum.currency === currency ? 'figure' : 'quiet'}>
                          {sum.currency === currency ? '' : 'and '}
                          {amountText(sum.amount, sum.currency)}
                        </div>
                      ))}
                  </div>
                ))}
              </div>
              <Chart
                hasBars
                caption={shown.map(({ day, total }) => `${day}: ${amountText(total, currency)}`).join('; ')}
                lines={[{ name: currency, points }]}
                places={isoPlacesOf(currency) ?? 8}
              />
            </>
          )
        }
      </Data>
    </Card>
  );
}

function Holdings({ rows }: { readonly rows: readonly Holding[] }): ReactElement {
  const [quotes, instrumentOf] = [useKnownQuotes(), useInstruments()];
  // Without margin, Tekil keeps no prices of its own.
  const notionalOf = ({ symbol, net, notional }: Holding): string => {
    const price = closingPrice(
      { quantity: net },
      quotes.find((quote) => quote.symbol === symbol && quote.verdict === 'open'),
    );
    return (
      notional ??
      (price === undefined
        ? ''
        : multiply(multiply(net, String(price)), instrumentOf(symbol)?.multiplier ?? '1'))
    );
  };
  const currencyIn = ({ symbol, currency }: Holding): string => currency ?? currencyOf(symbol);
  return (
    <DataTable
      name="Exposure"
      noun="line"
      rows={rows}
      keyOf={({ symbol, venue }) => `${symbol} ${venue}`}
      empty="No account holds anything."
      columns={[
        { name: 'Symbol', text: ({ symbol }) => symbol },
        { name: 'Venue', under: 'Symbol', text: ({ venue }) => venue },
        { name: 'Long', isNumber: true, text: ({ long }) => long, cell: ({ long }) => quantityText(long) },
        {
          name: 'Short',
          under: 'Long',
          isNumber: true,
          text: ({ short }) => short,
          cell: ({ short }) => quantityText(short),
        },
        {
          name: 'Net',
          isNumber: true,
          text: ({ net }) => net,
          cell: ({ net }) => <SignedQuantity quantity={net} />,
        },
        {
          name: 'Net notional',
          under: 'Net',
          isNumber: true,
          text: notionalOf,
          cell: (row) =>
            notionalOf(row) === '' ? <NoPrice /> : amountText(notionalOf(row), currencyIn(row)),
        },
        { name: 'Currency', isOnlyInFiles: true, text: currencyIn },
      ]}
    />
  );
}
