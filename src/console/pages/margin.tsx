import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { roundedMoney } from '../../domain/money-text';
import { useFilter } from '../address';
import { api, usePages } from '../api';
import { useOwnRules } from '../books';
import { isNegative, quantityText } from '../figures';
import { Check } from '../filters';
import { levelLabel, remarkOf } from '../margin';
import { Badge, Card, Data, Title } from '../parts';
import type { Column } from '../rows';
import type { Schemas } from '../schemas';
import { DataTable } from '../table';

type Account = Schemas['AccountMargin'];

const FIGURES = {
  equity: 'Equity',
  initialMargin: 'Initial margin',
  maintenanceMargin: 'Maintenance margin',
  usedMargin: 'Used margin',
  available: 'Margin available',
} as const;

type Figure = keyof typeof FIGURES;

function Amount({ of: account, name }: { readonly of: Account; readonly name: Figure }): ReactElement {
  const amount = account[name];
  if (amount === null) return <span className="quiet">unknown</span>;
  const rounded = roundedMoney(amount, account.currency ?? '');
  return <span className={isNegative(rounded) ? 'sell' : ''}>{quantityText(rounded)}</span>;
}

function Level({ level }: Pick<Account, 'level'>): ReactElement | null {
  return level === null ? null : <Badge {...levelLabel(level)} />;
}

function figureColumn(name: Figure, layout: Partial<Column<Account>> = {}): Column<Account> {
  return {
    name: FIGURES[name],
    isNumber: true,
    text: (account) => account[name] ?? '',
    cell: (account) => <Amount of={account} name={name} />,
    ...layout,
  };
}

const COLUMNS: readonly Column<Account>[] = [
  {
    name: 'Account',
    text: ({ accountId }) => accountId,
    cell: ({ accountId }) => <Link href={`/accounts/${accountId}`}>{accountId}</Link>,
  },
  {
    name: 'Level',
    under: 'Account',
    text: ({ level }) => level ?? '',
    cell: ({ level }) => <Level level={level} />,
  },
  { name: 'Currency', under: 'Equity', text: ({ currency }) => currency ?? '' },
  figureColumn('equity'),
  figureColumn('initialMargin', { shortName: 'Initial' }),
  figureColumn('maintenanceMargin', { shortName: 'Maintenance', under: FIGURES.initialMargin }),
  figureColumn('usedMargin', { shortName: 'Used', isMinor: true }),
  figureColumn('available', { shortName: 'Available', isMinor: true }),
  { name: 'Close-out', isMinor: true, text: ({ closeOut }) => (closeOut ? 'on' : 'off') },
  {
    name: 'Remark',
    isMinor: true,
    text: remarkOf,
    cell: (account) => <span title={remarkOf(account)}>{remarkOf(account)}</span>,
  },
];

function useMargins(filter: { readonly accountId?: string; readonly equity?: 'negative' }) {
  return usePages(
    ['margins', filter],
    (page) => api.GET('/v1/operator/margin', { params: { query: { ...filter, ...page } } }),
    (page) => page.accounts,
  );
}

/** Prices can move an account to the next page while the pages are read. */
function withoutRepeats(accounts: readonly Account[]): readonly Account[] {
  return [...new Map(accounts.map((account) => [account.accountId, account])).values()];
}

export function MarginPage(): ReactElement {
  const [{ negative }] = useFilter();
  const { paging, ...accounts } = useMargins(negative === undefined ? {} : { equity: 'negative' });
  return (
    <>
      <Title>Margin</Title>
      <Card
        title="Margin accounts, worst first"
        more={<Check label="Only negative equity" name="negative" />}
      >
        <Data of={accounts}>
          {(rows) => (
            <DataTable
              name="Margin"
              noun="account"
              rows={withoutRepeats(rows)}
              keyOf={({ accountId }) => accountId}
              versionOf={({ level }) => level ?? ''}
              empty={
                negative === undefined ? 'No account has margin.' : 'No margin account has negative equity.'
              }
              columns={COLUMNS}
              {...paging}
              readRows={async () => withoutRepeats(await paging.readRows())}
            />
          )}
        </Data>
      </Card>
    </>
  );
}

/** The figures of an account, if it has margin. */
export function AccountMargin({ accountId }: { readonly accountId: string }): ReactElement | null {
  const currency = useOwnRules({ accountId }).data?.rules[0]?.margin;
  if (currency === undefined) return null;
  return (
    <Card title={`Margin in ${currency}`} more={<Link href="/margin">all margin accounts</Link>}>
      <Figures accountId={accountId} />
    </Card>
  );
}

function Figures({ accountId }: { readonly accountId: string }): ReactElement {
  return (
    <Data of={useMargins({ accountId })}>
      {([account]) =>
        account === undefined ? null : (
          <>
            <div className="sums">
              <div>
                <div className="quiet">Level</div>
                <Level level={account.level} />
              </div>
              {(Object.keys(FIGURES) as Figure[]).map((name) => (
                <div key={name}>
                  <div className="quiet">{FIGURES[name]}</div>
                  <div className="sum">
                    <Amount of={account} name={name} />
                  </div>
                </div>
              ))}
            </div>
            {remarkOf(account) === '' ? null : <p className="late">{remarkOf(account)}</p>}
          </>
        )
      }
    </Data>
  );
}
