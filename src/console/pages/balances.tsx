import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { FIRM_SOURCE, firmEntryName } from '../../domain/money';
import { netMoney, roundedMoney } from '../../domain/money-text';
import { accountColumn } from '../tables/account-column';
import { accountPath, entriesPath, useFilter } from '../frame/address';
import { api, usePages } from '../api/api';
import { exactMoney, isNegative } from '../format/figures';
import { AccountChoice } from '../tables/filters';
import { Card, Clock, Data, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { plainWords } from '../format/words';

type Balance = Schemas['Balance'];
type BalanceKey = Pick<Balance, 'accountId' | 'currency'>;
type Entry = Omit<Schemas['MoneyEntry'], 'balance'> & Pick<Balance, 'currency'>;

/** Amounts are never rounded here, because they must add up. */
function amountColumn<M extends string>(
  name: string,
  member: M,
  isMinor = false,
): Column<Readonly<Record<M | 'currency', string>>> {
  return {
    name,
    isMinor,
    isNumber: true,
    text: (row) => row[member],
    cell: (row) => (
      <span className={isNegative(row[member]) ? 'sell' : ''}>{exactMoney(row[member], row.currency)}</span>
    ),
  };
}

type Profits = Pick<Balance, 'currency' | 'realisedProfit' | 'fees' | 'commissions' | 'income' | 'netProfit'>;

/** Profits come from average prices, whose last decimals say nothing. Files have all of them. */
function profitColumn(
  name: string,
  member: 'realisedProfit' | 'netProfit',
  shown: (row: Profits) => string,
): Column<Profits> {
  const column = amountColumn(name, member, true);
  return { ...column, cell: (row) => column.cell?.({ ...row, [member]: shown(row) }) };
}

const CURRENCY: Column<Pick<Balance, 'currency'>> = { name: 'Currency', text: ({ currency }) => currency };

const COMMISSIONS: Column<Profits> = {
  name: 'Commissions in fees',
  isMinor: true,
  isNumber: true,
  isLastInFiles: true,
  text: ({ commissions = '0' }) => commissions,
  cell: ({ commissions = '0', currency }) => exactMoney(commissions, currency),
};

const profitColumns = (rows: readonly Profits[]): Column<Profits>[] => [
  profitColumn('Gross P&L', 'realisedProfit', (row) => roundedMoney(row.realisedProfit, row.currency)),
  amountColumn('Fees', 'fees', true),
  ...(rows.some(({ commissions }) => commissions !== undefined) ? [COMMISSIONS] : []),
  { ...amountColumn('Other income', 'income', true), shortName: 'Swaps, other' },
  profitColumn('Net P&L', 'netProfit', netMoney),
];

const KINDS: Partial<Record<Entry['kind'], string>> = {
  CORRECT: 'Corrected fill',
  CORRECTION: 'Balance correction',
};

function kindOf(entry: Entry): string {
  if (entry.kind === 'CORRECTION' && entry.source === FIRM_SOURCE) return 'Write-off';
  return firmEntryName(entry) ?? KINDS[entry.kind] ?? plainWords(entry.kind);
}

const ENTRY_COLUMNS: readonly Column<Entry>[] = [
  { name: 'Time', text: ({ occurredAt }) => occurredAt, cell: ({ occurredAt }) => <Clock at={occurredAt} /> },
  { name: 'Kind', text: kindOf },
  { name: 'Symbol', isMinor: true, text: ({ symbol }) => symbol ?? '' },
  { name: 'Source', isMinor: true, text: ({ source }) => source ?? '' },
  { name: 'Reference', isMinor: true, text: ({ reference }) => reference },
  amountColumn('Amount', 'amount'),
];

export function BalancesPage(): ReactElement {
  const [{ accountId }] = useFilter();
  return (
    <>
      <Title>Balances</Title>
      <Card>
        <div className="filters">
          <AccountChoice />
        </div>
      </Card>
      <Balances accountId={accountId} />
    </>
  );
}

/** The balances of one account or of all, with their realised P&L. */
export function Balances({ accountId }: { readonly accountId: string | undefined }): ReactElement {
  const filter = accountId === undefined ? {} : { accountId };
  const { paging, ...balances } = usePages(
    ['balances', filter],
    (page) => api.GET('/v1/operator/balances', { params: { query: { ...filter, ...page } } }),
    (page) => page.balances,
  );
  return (
    <Card title="Balances" more={<span className="quiet">with total realised P&L</span>}>
      <Data of={balances}>
        {(rows) => (
          <DataTable<Balance>
            name="Balances"
            noun="balance"
            sortKey="sort-balances"
            rows={rows}
            keyOf={entriesPath}
            versionOf={({ balance }) => balance}
            empty="No money has moved yet. Trades move money if their instrument has a settlement."
            {...paging}
            columns={[
              {
                ...accountColumn((row) => accountPath(row)),
                isOnlyInFiles: accountId !== undefined,
              },
              { ...CURRENCY, cell: (row) => <Link href={entriesPath(row)}>{row.currency}</Link> },
              amountColumn('Balance', 'balance'),
              amountColumn('Reserved', 'reserved', true),
              // Margin can hold more than open orders reserve.
              { ...amountColumn('Available', 'available'), shortName: 'Unreserved' },
              ...profitColumns(rows),
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

export function EntriesPage({ accountId, currency }: BalanceKey): ReactElement {
  const path = { accountId, currency };
  const { paging, ...entries } = usePages(
    ['entries', path],
    (query) => api.GET('/v1/operator/balances/{accountId}/{currency}/entries', { params: { path, query } }),
    (page) => page.entries.map((entry) => ({ ...entry, currency })),
  );
  return (
    <>
      <Title>{`${currency} of ${accountId}`}</Title>
      <Balances accountId={accountId} />
      <Card
        title={`Entries of ${accountId} in ${currency}`}
        more={<span className="quiet">the latest booking first</span>}
      >
        <Data of={entries}>
          {(rows) => (
            <DataTable<(typeof rows)[number]>
              name={`Entries ${accountId} ${currency}`}
              noun="booking"
              rows={rows}
              keyOf={({ sequence }) => String(sequence)}
              empty="There is no entry."
              {...paging}
              columns={[...ENTRY_COLUMNS, amountColumn('Balance', 'balance')]}
            />
          )}
        </Data>
      </Card>
    </>
  );
}

/** The money in a day's report. */
export function DayBalances({
  balances,
}: {
  readonly balances: readonly Schemas['DayBalance'][];
}): ReactElement {
  return (
    <>
      <Card title="Balances">
        <DataTable<Schemas['DayBalance']>
          name="Balances"
          noun="balance"
          sortKey="sort-balances"
          rows={balances}
          keyOf={({ currency }) => currency}
          empty="The account had no money on that day."
          columns={[
            CURRENCY,
            amountColumn('Opening', 'opening'),
            amountColumn('Closing', 'closing'),
            ...profitColumns(balances),
          ]}
        />
      </Card>
      <Card title="Entries">
        <DataTable<Entry>
          name="Entries"
          noun="booking"
          sortKey="sort-entries"
          rows={balances.flatMap(({ currency, entries }) => entries.map((entry) => ({ ...entry, currency })))}
          keyOf={({ currency, sequence }) => `${currency} ${sequence}`}
          empty="No money moved on that day."
          columns={[...ENTRY_COLUMNS, CURRENCY]}
        />
      </Card>
    </>
  );
}
