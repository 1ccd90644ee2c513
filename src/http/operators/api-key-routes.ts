import { z } from 'zod';
import { apiKeyListBody, createdApiKeyBody, newApiKeyBody, ownKeyBody } from '../../contracts/api-keys';
import { recordAction } from '../../db/audit-log';
import { createApiKey, listApiKeys, revokeApiKey } from '../../db/operators/api-keys';
import { PERMISSIONS_OF } from '../../domain/api-key-scopes';
import { holderOf, operatorOf } from '../authentication';
import { operation, OPERATOR_ACTION } from '../operation';
import { ProblemError } from '../responses';

const KEY_ID = /^[0-9a-f]{16}$/;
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
        expiresAt: null,
      },
    },
    handle(_deps, { response }) {
      const { keyId, accountId, scope, expiresAt } = holderOf(response);
      return { keyId, accountId, scope, permissions: PERMISSIONS_OF[scope], expiresAt };
    },
  }),
};

export const API_KEY_OPERATIONS = {
  listApiKeys: operation({
    route: 'GET /v1/operator/api-keys',
    permission: 'observe',
    summary: 'List all API keys, without their secrets',
    answer: { schema: apiKeyListBody },
    handle: async ({ pool }) => ({ keys: await listApiKeys(pool) }),
  }),
  createApiKey: operation({
    route: 'POST /v1/operator/api-keys',
    permission: 'operate',
    summary: 'Create an API key that may only read',
    description:
      'Sending the request again creates another key. The reason is recorded in the log of the operators.',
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
    async handle({ pool }, { body: { accountId, scope, days, reason }, response }) {
      const expiresAt = days === undefined ? null : new Date(Date.now() + days * DAY_MS);
      const created = await createApiKey(pool, accountId, scope, { expiresAt });
      const subject = `${created.keyId} of ${accountId}, ${scope}`;
      await recordAction(pool, { action: 'create API key', subject, reason, by: operatorOf(response) });
      return created;
    },
  }),
  revokeApiKey: operation({
    route: 'POST /v1/operator/api-keys/{keyId}/revoke',
    ...OPERATOR_ACTION,
    summary: 'Revoke an API key',
    params: z.object({ keyId: z.string() }),
    answer: { schema: apiKeyListBody },
    errors: ['API_KEY_NOT_FOUND'],
    async handle({ pool }, { params: { keyId }, body: { reason }, response }) {
      if (!KEY_ID.test(keyId) || !(await revokeApiKey(pool, keyId))) {
        throw new ProblemError('API_KEY_NOT_FOUND', `there is no API key with the id ${keyId}`);
      }
      const by = operatorOf(response);
      await recordAction(pool, { action: 'revoke API key', subject: keyId, reason, by });
      return { keys: await listApiKeys(pool) };
    },
  }),
};
