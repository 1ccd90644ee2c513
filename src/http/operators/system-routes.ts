import type { Express, RequestHandler } from 'express';
import { operatorActionBody } from '../../contracts/operator-views';
import { recordAction } from '../../db/audit-log';
import { findRecovery, markRecoverySeen } from '../../db/operators/recovery-runs';
import { operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { parseBody, refuseQuery } from '../parse-request';
import { onlyMethods, sendJson } from '../responses';

/** Adds the routes about FIX sessions and recoveries. The scope of the key was checked before. */
export function addSystemRoutes(
  app: Express,
  { pool, readFixSessions }: OperatorDeps,
  readBody: RequestHandler,
): void {
  app
    .route('/v1/operator/fix-sessions')
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, { sessions: await readFixSessions() });
    })
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route('/v1/operator/recovery')
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, await findRecovery(pool));
    })
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route('/v1/operator/recovery/seen')
    .post(readBody, async (request, response) => {
      refuseQuery(request);
      const { reason } = parseBody(operatorActionBody, request);
      await markRecoverySeen(pool);
      const by = operatorOf(response);
      await recordAction(pool, { action: 'finish recovery', subject: 'PostgreSQL', reason, by });
      sendJson(response, 200, await findRecovery(pool));
    })
    .all(onlyMethods('POST'));
}
