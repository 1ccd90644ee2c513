import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { dataOf, usePages } from '../api';
import { ACCOUNTS, readOwnRules, useAccounts, useStateList } from '../books';
import { ruleOf } from '../halt';
import { useAwaited } from '../known';
import { Badge, Card, FundsHint, Title } from '../parts';
import { limitsText, stateFor } from '../rules';
import { DataTable } from '../table';
import { tradingStateLabel, tradingStateText } from '../words';
import { ApiKeys, NewKey } from './api-keys';
import { Balances } from './balances';
import { Rules } from './controls';
import { AccountMargin } from './margin';
import { MoveMoney } from './move-money';

/** The list of rules takes this many accounts. */
const PAGE_SIZE = 100;

/** The accounts with their own rules, which are read as far as somebody scrolls. */
function useAccountRules() {
  const client = useQueryClient();
  const readPage = async ({ cursor = '0' }) => {
    // `useAccounts` keeps them current, and may be reading them right now.
    const staleTime = client.isFetching(ACCOUNTS) > 0 ? 0 : Infinity;
    const { accounts } = await client.query({ ...ACCOUNTS, staleTime });
    const end = Number(cursor) + PAGE_SIZE;
    const page = accounts.slice(Number(cursor), end);
    const accountId = page.map((account) => account.accountId).join();
    const rules = accountId === '' ? [] : (await dataOf(readOwnRules({ accountId }))).rules;
    const rows = page.map((account) => ({ ...account, rule: ruleOf(rules, account) }));
    return { data: { rows, nextCursor: end < accounts.length ? String(end) : null } };
  };
  return usePages(['rules', 'of accounts'], readPage, ({ rows }) => rows);
}

export function AccountsPage(): ReactElement {
  const states = useStateList();
  const total = useAccounts().length;
  const accounts = useAccountRules();
  const rows = useAwaited(accounts) ?? [];
  return (
    <>
      <Title>Accounts</Title>
      <Card title="Accounts" more={<NewKey />}>
        <FundsHint task="add a client" />
        <DataTable
          name="Accounts"
          noun="account"
          rows={rows}
          total={total}
          {...accounts.paging}
          keyOf={({ accountId }) => accountId}
          empty="No accounts to show."
          columns={[
            {
              name: 'Account',
              text: ({ accountId }) => accountId,
              cell: ({ accountId }) => <Link href={`/accounts/${accountId}`}>{accountId}</Link>,
            },
            {
              name: 'State',
              text: ({ accountId }) => tradingStateText(stateFor(states, accountId)),
              cell: ({ accountId }) => <Badge {...tradingStateLabel(stateFor(states, accountId))} />,
            },
            { name: 'Open orders', isNumber: true, text: ({ openOrders }) => String(openOrders) },
            { name: 'Own limits', text: ({ rule }) => (rule === undefined ? '' : limitsText(rule)) },
            { name: 'Internal note', text: ({ rule }) => rule?.note ?? '' },
          ]}
        />
      </Card>
    </>
  );
}

/** Everything that a client needs in order to trade. */
export function AccountPage({ accountId }: { readonly accountId: string }): ReactElement {
  return (
    <>
      <Title>{`Account ${accountId}`}</Title>
      <section className="card order" aria-label="Account">
        <div>
          <h2>{accountId}</h2>
          <p>
            <Link href={`/orders?accountId=${accountId}`}>Its orders</Link> ·{' '}
            <Link href={`/fills?accountId=${accountId}`}>its fills</Link> ·{' '}
            <Link href={`/positions?accountId=${accountId}`}>its positions</Link> ·{' '}
            <Link href={`/accounts/${accountId}/statement`}>its statement</Link> ·{' '}
            <Link href="/instruments">what it can trade</Link>
          </p>
          <FundsHint task="move money or create a key" />
        </div>
        <MoveMoney accountId={accountId} />
      </section>
      <AccountMargin accountId={accountId} />
      <Balances accountId={accountId} />
      <Rules accountId={accountId} />
      <ApiKeys accountId={accountId} />
    </>
  );
}
