import type { Express, RequestHandler } from 'express';
import { newApiKeyBody } from '../../contracts/api-keys';
import { operatorActionBody } from '../../contracts/operator-views';
import { createApiKey, listApiKeys, revokeApiKey } from '../../db/operators/api-keys';
import { recordAction } from '../../db/audit-log';
import { PERMISSIONS_OF } from '../../domain/api-key-scopes';
import { holderOf, operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { parseBody, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';

const KEY_ID = /^[0-9a-f]{16}$/;
const DAY_MS = 86_400_000;

/** Adds `/v1/api-key`, which tells whoever sends the request what they may do. */
export function addOwnKeyRoute(app: Express): void {
  app
    .route('/v1/api-key')
    .get((request, response) => {
      refuseQuery(request);
      const { keyId, accountId, scope, expiresAt } = holderOf(response);
      sendJson(response, 200, { keyId, accountId, scope, permissions: PERMISSIONS_OF[scope], expiresAt });
    })
    .all(onlyMethods('GET', 'HEAD'));
}

/** Adds the routes about the API keys of all accounts. The scope of the key was checked before. */
export function addApiKeyRoutes(app: Express, { pool }: OperatorDeps, readBody: RequestHandler): void {
  app
    .route('/v1/operator/api-keys')
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, { keys: await listApiKeys(pool) });
    })
    .post(readBody, async (request, response) => {
      refuseQuery(request);
      const { accountId, scope, days, reason } = parseBody(newApiKeyBody, request);
      const expiresAt = days === undefined ? null : new Date(Date.now() + days * DAY_MS);
      const created = await createApiKey(pool, accountId, scope, { expiresAt });
      const subject = `${created.keyId} of ${accountId}, ${scope}`;
      await recordAction(pool, { action: 'create API key', subject, reason, by: operatorOf(response) });
      sendJson(response, 201, created);
    })
    .all(onlyMethods('GET', 'HEAD', 'POST'));
  app
    .route('/v1/operator/api-keys/:keyId/revoke')
    .post(readBody, async (request, response) => {
      refuseQuery(request);
      const { reason } = parseBody(operatorActionBody, request);
      const { keyId } = request.params;
      if (!KEY_ID.test(keyId) || !(await revokeApiKey(pool, keyId))) {
        throw new ProblemError('API_KEY_NOT_FOUND', `there is no API key with the id ${keyId}`);
      }
      const by = operatorOf(response);
      await recordAction(pool, { action: 'revoke API key', subject: keyId, reason, by });
      sendJson(response, 200, { keys: await listApiKeys(pool) });
    })
    .all(onlyMethods('POST'));
}
