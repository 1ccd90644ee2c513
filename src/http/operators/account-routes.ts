import { z } from 'zod';
import { accountChangeBody, accountListBody, accountNameBody, accountQuery } from '../../contracts/accounts';
import { accountIdField } from '../../contracts/fields';
import { listAccounts, nameAccount } from '../../db/operators/accounts';
import { ACCOUNT_ID } from '../../domain/order';
import { authorOf } from '../authentication';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { ACCOUNT_STATE_OPERATIONS } from './account-state-routes';

export const ACCOUNT_OPERATIONS = {
  listAccounts: operation({
    route: 'GET /v1/operator/accounts',
    permission: 'observe',
    summary: 'List the accounts, with the number of their open orders',
    query: accountQuery,
    answer: { schema: accountListBody },
    async handle({ pool }, { query: { accountId, text, cursor, limit } }) {
      const after = cursor === undefined ? undefined : decodeCursor(cursor, ACCOUNT_ID);
      const filter = { accountIds: accountId?.split(','), text, after };
      if (limit === undefined) return { accounts: await listAccounts(pool, filter) };
      const rows = await listAccounts(pool, { ...filter, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, (row) => row.accountId);
      return { accounts: items, nextCursor };
    },
  }),
  ...ACCOUNT_STATE_OPERATIONS,
  nameAccount: operation({
    route: 'PATCH /v1/operator/accounts/{accountId}',
    retry: 'key',
    permission: 'operate',
    summary: 'Set or remove the display name of an account',
    params: z.object({ accountId: accountIdField }),
    body: { schema: accountChangeBody, example: { displayName: 'Acme Trading Ltd', reason: 'new client' } },
    answer: { schema: accountNameBody },
    errors: ['CHANGED_MEANWHILE'],
    handle: ({ pool }, { params: { accountId }, body: { displayName, expected, reason }, response, once }) =>
      once.run(pool, (connection) =>
        nameAccount(connection, { accountId, displayName }, authorOf(response, reason), expected),
      ),
  }),
};
