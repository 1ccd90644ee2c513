import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { boundedMoney, roundedMoney } from '../../domain/money-text';
import { accountColumn } from '../tables/account-column';
import { accountPath, orderPath, useFilter } from '../frame/address';
import { api, useLive, usePages, VALUED_PAGE_SIZE } from '../api/api';
import { useOwnRules } from '../api/books';
import { useMargin, type Client } from '../api/client';
import { amountText, isNegative, isZero, multiply, percentOf, quantityText } from '../format/figures';
import { Check } from '../tables/filters';
import { depositText, levelLabel, remarkOf } from '../positions/margin';
import { equityParts, type EquityPart } from '../positions/equity';
import { useAwaited } from '../frame/known';
import { Badge, Card, Clock, Data, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';

type Account = Schemas['AccountMargin'];
type Of<T = Account> = Readonly<Record<'of', T>>;

const FIGURES = {
  equity: 'Equity',
  initialMargin: 'Initial margin',
  maintenanceMargin: 'Maintenance margin',
  usedMargin: 'Used margin',
  available: 'Margin available',
} as const;

type Figure = keyof typeof FIGURES;

function Amount({ of: account, name }: Of & { readonly name: Figure }): ReactElement {
  const [amount, currency] = [account[name], account.currency ?? ''];
  if (amount === null) return <span className="quiet">unknown</span>;
  const rounded =
    name === 'available' ? boundedMoney(amount, currency, 'down') : roundedMoney(amount, currency);
  return <span className={isNegative(rounded) ? 'sell' : ''}>{quantityText(rounded)}</span>;
}

/** An account without margin has no level, but can be in debt. */
export function Level({ of: { level, equity } }: Of<Pick<Account, 'level' | 'equity'>>): ReactElement | null {
  return level === null && !isNegative(equity ?? '') ? null : (
    <Badge {...levelLabel(level ?? 'OK', equity)} />
  );
}

/** The equity and the maintenance margin in percent of the initial margin, if that is above zero. */
function percentsOf({ equity, initialMargin, maintenanceMargin }: Account): readonly number[] {
  if (equity === null || maintenanceMargin === null || initialMargin === null || isZero(initialMargin))
    return [];
  return [
    percentOf(equity, initialMargin),
    Math.round(percentOf(multiply(maintenanceMargin, '10'), initialMargin) / 10),
  ];
}

/** The margin level on a bar up to 200 %, with marks at the close-out and the margin call. */
function Gauge({ of: account }: Of): ReactElement | null {
  const [percent, closeOut = 0] = percentsOf(account);
  if (percent === undefined) return null;
  const tone = percent < closeOut ? 'bad' : percent < 100 || account.level !== 'OK' ? 'warn' : 'buy';
  return (
    <>
      {quantityText(String(percent))}&nbsp;%
      <svg className="gauge" aria-hidden="true">
        <rect y="3" height="6" rx="3" width="100%" />
        <rect y="3" height="6" rx="3" width={`${Math.max(2, percent / 2)}%`} fill={`var(--${tone})`} />
        <rect x={`${closeOut / 2}%`} height="12" width="1.5" fill="var(--text)" />
        <rect x="50%" height="12" width="1.5" fill="var(--text)" />
      </svg>
    </>
  );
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
  accountColumn<Account>(accountPath),
  {
    name: 'Level',
    under: 'Account',
    text: ({ level }) => level ?? '',
    cell: (account) => <Level of={account} />,
  },
  {
    name: 'Margin level',
    isNumber: true,
    isLastInFiles: true,
    text: (account) => String(percentsOf(account)[0] ?? ''),
    cell: (account) => <Gauge of={account} />,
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

/** Prices can move an account to the next page while the pages are read. */
function withoutRepeats(accounts: readonly Account[]): readonly Account[] {
  return [...new Map(accounts.map((account) => [account.accountId, account])).values()];
}

export function MarginPage(): ReactElement {
  const [{ negative }] = useFilter();
  const filter = negative === undefined ? {} : ({ equity: 'negative' } as const);
  const { paging, ...accounts } = usePages(
    ['margins', filter],
    (page) =>
      api.GET('/v1/operator/margin', {
        params: {
          query: { ...filter, ...page, ...(page.cursor === undefined && { limit: VALUED_PAGE_SIZE }) },
        },
      }),
    (page) => page.accounts,
  );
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

function Deposit({ of: account }: Of): ReactElement | null {
  const text =
    account.level === 'MARGIN_CALL' || account.level === 'CLOSE_OUT' ? depositText(account) : undefined;
  return text === undefined ? null : <p className="late">At these prices, {text}.</p>;
}

/** The account at one moment, so that its figures add up. */
export function useSnapshot(accountId: string): Schemas['AccountSnapshot'] | undefined {
  const read = () =>
    api.GET('/v1/operator/accounts/{accountId}/snapshot', { params: { path: { accountId } } });
  return useAwaited(useLive(['positions', 'snapshot', accountId], read));
}

function Part({ of: { name, amounts }, own }: Of<EquityPart> & { readonly own: string }): ReactElement {
  return (
    <div>
      <div className="quiet">{name}</div>
      {amounts.map(([currency, amount]) => (
        <div key={currency} className="sum">
          {amount === null ? (
            <span className="quiet">unknown</span>
          ) : (
            <span className={isNegative(roundedMoney(amount, currency)) ? 'sell' : ''}>
              {currency === own ? quantityText(roundedMoney(amount, currency)) : amountText(amount, currency)}
            </span>
          )}
        </div>
      ))}
    </div>
  );
}

export function AccountFigures({ accountId }: Client): ReactElement | null {
  const [{ obstacle } = {}, snapshot] = [useMargin(accountId), useSnapshot(accountId)];
  const currency = snapshot?.margin.currency;
  if (snapshot === undefined || currency == null) return null;
  const account = { accountId, ...snapshot.margin, ...(obstacle === undefined ? {} : { obstacle }) };
  const [, closeOut] = percentsOf(account);
  const figure = (name: Figure): ReactElement => (
    <div key={name}>
      <div className="quiet">{name === 'equity' ? `Equity in ${currency}` : FIGURES[name]}</div>
      <div className={name === 'equity' ? 'figure' : 'sum'}>
        <Amount of={account} name={name} />
      </div>
    </div>
  );
  return (
    <>
      <div className="sums">
        {figure('equity')}
        {equityParts(snapshot, currency).map((part) => (
          <Part key={part.name} of={part} own={currency} />
        ))}
        {closeOut === undefined ? null : (
          <div className="level">
            <div className="quiet">Margin level</div>
            <div className="sum">
              <Gauge of={account} />
            </div>
            <small className="quiet">
              Close-out {account.closeOut ? `below ${closeOut}\u00a0%` : 'is off'}, margin call below
              100&nbsp;% and until 105&nbsp;%
            </small>
          </div>
        )}
        {account.level === null
          ? null
          : (['available', 'usedMargin', 'maintenanceMargin'] as const).map(figure)}
      </div>
      <Deposit of={account} />
      {remarkOf(account) === '' ? null : <p className="late">{remarkOf(account)}</p>}
    </>
  );
}

/** The calls and close-outs of an account that has margin, or has had it. */
export function MarginHistory({ accountId }: Client): ReactElement | null {
  const hasMargin = useOwnRules({ accountId }).data?.rules[0]?.margin !== undefined;
  const { paging, ...history } = usePages(
    ['margin history', accountId],
    (page) => api.GET('/v1/operator/margin/history', { params: { query: { accountId, ...page } } }),
    (page) => page.entries,
  );
  if (!hasMargin && history.data?.[0] === undefined) return null;
  return (
    <Card title="Calls and close-outs">
      <Data of={history}>
        {(entries) => (
          <div className="history" role="region" aria-label="Margin history" tabIndex={0}>
            {entries.length === 0 ? <p className="empty">There was none.</p> : entries.map(historyItem)}
            <button type="button" className="link" hidden={!paging.hasMore} onClick={paging.onEnd}>
              Earlier ones
            </button>
          </div>
        )}
      </Data>
    </Card>
  );
}

function historyItem({ number, accountId, recordedAt, type, detail }: Schemas['MarginHistoryEntry']) {
  return (
    <p key={number}>
      <Clock at={recordedAt} />
      {type === 'MARGIN_CHANGED' ? (
        <Level of={detail} />
      ) : (
        <Link href={orderPath({ accountId, ...detail })}>
          Close-out of {quantityText(detail.quantity)} {detail.symbol}
        </Link>
      )}
      <br />
      <span className="quiet">
        Equity {detail.equity === null ? 'unknown' : amountText(detail.equity, detail.currency)}
      </span>
    </p>
  );
}
