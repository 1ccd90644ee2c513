import { z } from 'zod';
import {
  apiKeyListBody,
  apiKeyQuery,
  createdApiKeyBody,
  newApiKeyBody,
  ownKeyBody,
} from '../../contracts/api-keys';
import { issueApiKey, listApiKeys, revokeApiKey } from '../../db/operators/api-keys';
import { issueOnce } from '../../db/operators/issue-once';
import { PERMISSIONS_OF } from '../../domain/api-key-scopes';
import { authorOf, holderOf, requirePermission } from '../authentication';
import { noting } from '../notes';
import { operation, OPERATOR_ACTION } from '../operation';
import { ProblemError } from '../responses';

const DAY_MS = 86_400_000;
const EXAMPLE_KEY_ID = '0123456789abcdef';

export const OWN_KEY_OPERATIONS = {
  getOwnApiKey: operation({
    route: 'GET /v1/api-key',
    permission: 'read',
    summary: 'Who sends the request, and what they may do',
    answer: {
      description: 'The API key of the request',
      schema: ownKeyBody,
      example: {
        keyId: EXAMPLE_KEY_ID,
        accountId: 'acme',
        scope: 'observer',
        permissions: ['read', 'observe'],
        mayMoveMoney: false,
        expiresAt: null,
      },
    },
    handle(_deps, { response }) {
      const { keyId, accountId, scope, mayMoveMoney, backend, expiresAt } = holderOf(response);
      return {
        keyId,
        accountId,
        scope,
        permissions: PERMISSIONS_OF[scope],
        mayMoveMoney,
        ...(backend && { backend }),
        expiresAt,
      };
    },
  }),
};

export const API_KEY_OPERATIONS = {
  listApiKeys: operation({
    route: 'GET /v1/operator/api-keys',
    permission: 'observe',
    summary: 'List all API keys, without their secrets',
    query: apiKeyQuery,
    answer: { schema: apiKeyListBody },
    handle: async ({ pool }, { query }) => ({ keys: await listApiKeys(pool, query.accountId, query.only) }),
  }),
  createApiKey: operation({
    route: 'POST /v1/operator/api-keys',
    retry: 'key',
    permission: 'operate',
    summary: 'Create an API key for a client or an observer',
    description:
      'The secret is not stored, so a retry with the same `Idempotency-Key` gets `ALREADY_DECIDED` with the `keyId`. The reason is recorded in the audit log.',
    body: {
      schema: newApiKeyBody,
      example: { accountId: 'ana', scope: 'observer', days: 90, reason: 'new at the desk' },
    },
    answer: {
      status: 201,
      description: 'The key',
      schema: createdApiKeyBody,
      example: { keyId: EXAMPLE_KEY_ID, key: `tk_${EXAMPLE_KEY_ID}_…` },
    },
    errors: ['ALREADY_DECIDED', 'ORDERS_MISSING'],
    async handle(
      { pool },
      { body: { accountId, scope, plan, days, allowCloseOut, reason }, response, once },
    ) {
      // Such a key outlives the one that creates it, so being an operator is not enough.
      if (PERMISSIONS_OF[scope].includes('cancel') || plan !== undefined)
        requirePermission(response, 'funds');
      if (scope === 'observer' && holderOf(response).person !== undefined) {
        const detail = "an observer's key would outlast your sign-on; create it with the command line";
        throw new ProblemError('NOT_PERMITTED', detail);
      }
      const expiresAt = days === undefined ? null : new Date(Date.now() + days * DAY_MS);
      return noting(
        response,
        await issueOnce(pool, once, (connection) =>
          issueApiKey(
            connection,
            { accountId, scope, plan, expiresAt, allowCloseOut },
            authorOf(response, reason),
          ),
        ),
      );
    },
  }),
  revokeApiKey: operation({
    route: 'POST /v1/operator/api-keys/{keyId}/revoke',
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary: 'Revoke an API key',
    params: z.object({ keyId: z.string() }),
    query: z.strictObject({
      accountId: apiKeyQuery.shape.accountId.meta({
        description: 'Limits the answer to the keys of this account.',
      }),
    }),
    answer: { schema: apiKeyListBody },
    errors: ['API_KEY_NOT_FOUND'],
    async handle({ pool }, { params: { keyId }, query, body: { reason }, response }) {
      if (!(await revokeApiKey(pool, keyId, authorOf(response, reason)))) {
        throw new ProblemError('API_KEY_NOT_FOUND', `there is no API key with the id ${keyId}`);
      }
      return { keys: await listApiKeys(pool, query.accountId) };
    },
  }),
};
