import { z } from 'zod';
import { balancePageBody, entryPageBody, fundsBody } from '../../contracts/balances';
import { accountIdField, currencyField, pageQuery } from '../../contracts/fields';
import { allPositionsQuery } from '../../contracts/operator-views';
import { findFunds, listBalances } from '../../db/money/balances';
import { findStop } from '../../db/money/payment-checks';
import { listEntries, type BalanceKey } from '../../db/money/entries';
import type { Pool } from '../../db/pool';
import { decimal, ZERO } from '../../domain/decimal';
import { roundPayable } from '../../domain/payments';
import { accountOf } from '../authentication';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

const EXAMPLE_BALANCE = {
  accountId: 'acme',
  currency: 'USD',
  balance: '8999.65',
  reserved: '500',
  available: '8499.65',
  realisedProfit: '0',
  fees: '-0.35',
  income: '0',
  netProfit: '-0.35',
};

const EXAMPLE_ENTRY = {
  sequence: 2,
  amount: '-1000',
  balance: '9000',
  kind: 'FILL',
  source: 'SIM',
  reference: 'E-1000',
  symbol: 'ACME',
  occurredAt: '2026-03-14T09:26:53.589000Z',
  recordedAt: '2026-03-14T09:26:53.611204Z',
};

const balancePath = z.object({ accountId: accountIdField, currency: currencyField });

export const BALANCE_OPERATIONS = {
  listBalances: operation({
    route: 'GET /v1/balances',
    permission: 'read',
    summary: 'List balances with gross and net P&L, ordered by currency',
    query: pageQuery,
    answer: {
      description: 'A page of balances',
      schema: balancePageBody,
      example: { balances: [EXAMPLE_BALANCE], nextCursor: null },
    },
    handle: ({ pool }, { query, response }) =>
      pageOfBalances(pool, { ...query, accountId: accountOf(response) }),
  }),
  listEntries: operation({
    route: 'GET /v1/balances/{currency}/entries',
    permission: 'read',
    summary: 'List the entries of a balance, newest first',
    params: balancePath.pick({ currency: true }),
    query: pageQuery,
    answer: {
      description: 'A page of entries. It is empty if the account has never held the currency',
      schema: entryPageBody,
      example: { entries: [EXAMPLE_ENTRY], nextCursor: null },
    },
    handle: ({ pool }, { params, query, response }) =>
      pageOfEntries(pool, { ...params, accountId: accountOf(response) }, query),
  }),
};

export const OPERATOR_BALANCE_OPERATIONS = {
  listAllBalances: operation({
    route: 'GET /v1/operator/balances',
    permission: 'observe',
    summary: 'List the balances of all accounts',
    query: allPositionsQuery,
    answer: { schema: balancePageBody },
    handle: ({ pool }, { query }) => pageOfBalances(pool, query),
  }),
  getFunds: operation({
    route: 'GET /v1/operator/balances/{accountId}/{currency}',
    permission: 'observe',
    summary: "Get an account's balance, and how much of it can be withdrawn",
    params: balancePath,
    answer: { schema: fundsBody },
    async handle({ pool }, { params: { accountId, currency } }) {
      const funds = await findFunds(pool, accountId, currency);
      const stopped = await findStop(pool, accountId);
      if (stopped !== undefined) return { ...funds, payable: '0', stopped };
      const payable = roundPayable(funds, currency);
      // In the answer, `missing` means that nothing can be withdrawn.
      return { ...funds, payable, missing: decimal(payable).gt(ZERO) ? null : funds.missing };
    },
  }),
  listAccountEntries: operation({
    route: 'GET /v1/operator/balances/{accountId}/{currency}/entries',
    permission: 'observe',
    summary: "List the entries of an account's balance, newest first",
    params: balancePath,
    query: pageQuery,
    answer: { schema: entryPageBody },
    handle: ({ pool }, { params, query }) => pageOfEntries(pool, params, query),
  }),
};

async function pageOfBalances(
  pool: Pool,
  { accountId, cursor, limit }: z.output<typeof allPositionsQuery>,
): Promise<z.output<typeof balancePageBody>> {
  const [account = '', currency = ''] =
    cursor === undefined ? [] : decodeCursor(cursor, /^[\w-]{1,64} \w{2,10}$/).split(' ');
  const rows = await listBalances(pool, {
    accountId,
    after: { accountId: account, currency },
    limit: limit + 1,
  });
  const { items, nextCursor } = pageOf(rows, limit, (row) => `${row.accountId} ${row.currency}`);
  return { balances: items, nextCursor };
}

async function pageOfEntries(
  pool: Pool,
  key: BalanceKey,
  { cursor, limit }: z.output<typeof pageQuery>,
): Promise<z.output<typeof entryPageBody>> {
  const before = cursor === undefined ? undefined : Number(decodeCursor(cursor, /^\d{1,15}$/));
  const rows = await listEntries(pool, key, { before, limit: limit + 1 });
  const { items, nextCursor } = pageOf(rows, limit, (row) => String(row.sequence));
  return { entries: items, nextCursor };
}
