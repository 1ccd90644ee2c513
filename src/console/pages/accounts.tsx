import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { useAccounts, useRuleList } from '../books';
import { ruleOf } from '../halt';
import { Badge, Card, FundsHint, Title } from '../parts';
import { limitsText, stateFor } from '../rules';
import { DataTable } from '../table';
import { tradingStateLabel, tradingStateText } from '../words';
import { ApiKeys, NewKey } from './api-keys';
import { Balances } from './balances';
import { Rules } from './controls';
import { AccountMargin } from './margin';
import { MoveMoney } from './move-money';

export function AccountsPage(): ReactElement {
  const rules = useRuleList();
  const rows = useAccounts().map((account) => ({
    ...account,
    state: stateFor(rules, account.accountId),
    rule: ruleOf(rules, account),
  }));
  return (
    <>
      <Title>Accounts</Title>
      <Card title="Accounts" more={<NewKey />}>
        <FundsHint task="add a client" />
        <DataTable
          name="Accounts"
          noun="account"
          rows={rows}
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
              text: ({ state }) => tradingStateText(state),
              cell: ({ state }) => <Badge {...tradingStateLabel(state)} />,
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
