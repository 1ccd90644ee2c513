import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { accountPath, useFilter } from '../frame/address';
import { api, dataOf, usePages, VALUED_PAGE_SIZE } from '../api/api';
import { amountText, isNegative } from '../format/figures';
import { TextFilter } from '../tables/filters';
import { ruleOf } from '../trading/halt';
import { useAwaited } from '../frame/known';
import { Badge, Card, FundsHint, Title } from '../frame/parts';
import { appliedTo, limitsText } from '../trading/rules';
import { DataTable } from '../tables/table';
import { tradingStateLabel, tradingStateText } from '../format/words';
import { CLOSED_LABEL } from './account-state';
import { Level } from './margin';
import { NewClient } from './new-client';

/** The accounts with their own rules and figures, which are read as far as somebody scrolls. */
function useClients(text: string) {
  const readPage = async (page: { readonly cursor?: string }) => {
    const query = { ...page, limit: VALUED_PAGE_SIZE, ...(text === '' ? {} : { text }) };
    const { accounts, nextCursor = null } = await dataOf(
      api.GET('/v1/operator/accounts', { params: { query } }),
    );
    const accountId = accounts.map((account) => account.accountId).join();
    if (accountId === '') return { data: { rows: [], nextCursor } };
    const [own, margins] = await Promise.all([
      dataOf(
        api.GET('/v1/operator/trading-rules', {
          params: { query: { accountId, only: 'own', applied: 'true' } },
        }),
      ),
      dataOf(
        api.GET('/v1/operator/margin', {
          params: { query: { accountIds: accountId, limit: VALUED_PAGE_SIZE } },
        }),
      ),
    ]);
    const rows = accounts.map((account) => ({
      ...account,
      rule: ruleOf(own.rules, account),
      state: appliedTo(own, account.accountId).state,
      margin: margins.accounts.find((each) => each.accountId === account.accountId),
    }));
    return { data: { rows, nextCursor } };
  };
  return usePages(['rules', 'of accounts', text], readPage, ({ rows }) => rows);
}

export function AccountsPage(): ReactElement {
  return (
    <>
      <Title>Accounts</Title>
      <Card title="Accounts" more={<NewClient />}>
        <FundsHint task="add a client" />
        <div className="filters">
          <TextFilter label="Search" name="text" hint="name or id" />
        </div>
        <Clients />
      </Card>
    </>
  );
}

function Clients(): ReactElement {
  const clients = useClients(useFilter()[0]['text']?.trim() ?? '');
  return (
    <DataTable
      name="Accounts"
      noun="account"
      rows={useAwaited(clients) ?? []}
      {...clients.paging}
      keyOf={({ accountId }) => accountId}
      empty="No accounts to show."
      columns={[
        {
          name: 'Account',
          text: ({ accountId }) => accountId,
          cell: ({ accountId }) => <Link href={accountPath({ accountId })}>{accountId}</Link>,
        },
        { name: 'Name', under: 'Account', isLastInFiles: true, text: (row) => row.displayName ?? '' },
        { name: 'Plan', isMinor: true, isLastInFiles: true, text: ({ rule }) => rule?.plan ?? '' },
        {
          name: 'State',
          text: ({ state, closedAt }) =>
            closedAt === undefined ? tradingStateText(state) : CLOSED_LABEL.text,
          cell: ({ margin, state, closedAt }) =>
            state === 'ACTIVE' &&
            margin !== undefined &&
            (margin.level !== null || isNegative(margin.equity ?? '')) ? (
              <Level of={margin} />
            ) : (
              <Badge {...(closedAt === undefined ? tradingStateLabel(state) : CLOSED_LABEL)} />
            ),
        },
        {
          name: 'Equity',
          isNumber: true,
          isLastInFiles: true,
          text: ({ margin }) => margin?.equity ?? '',
          cell: ({ margin }) =>
            margin?.equity == null ? '' : amountText(margin.equity, margin.currency ?? ''),
        },
        {
          name: 'Currency',
          isOnlyInFiles: true,
          isLastInFiles: true,
          text: (row) => row.margin?.currency ?? '',
        },
        { name: 'Open orders', isMinor: true, isNumber: true, text: ({ openOrders }) => String(openOrders) },
        {
          name: 'Own limits',
          isMinor: true,
          text: ({ rule }) => (rule === undefined ? '' : limitsText(rule)),
        },
        { name: 'Internal note', isMinor: true, text: ({ rule }) => rule?.note ?? '' },
      ]}
    />
  );
}
