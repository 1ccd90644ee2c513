import type { Express, RequestHandler } from 'express';
import { instrumentNameChangeBody } from '../../contracts/instrument-names';
import { changeInstrumentNames, listInstrumentNames } from '../../db/trading/instrument-names';
import { recordAction } from '../../db/audit-log';
import { operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { parseBody, refuseQuery } from '../parse-request';
import { onlyMethods, sendJson } from '../responses';

/** Adds the routes about what sources call the symbols. The scope of the key was checked before. */
export function addInstrumentNameRoutes(
  app: Express,
  { pool }: OperatorDeps,
  readBody: RequestHandler,
): void {
  app
    .route('/v1/operator/instrument-names')
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, { names: await listInstrumentNames(pool) });
    })
    .patch(readBody, async (request, response) => {
      refuseQuery(request);
      const { reason, ...change } = parseBody(instrumentNameChangeBody, request);
      await changeInstrumentNames(pool, change);
      const subject = `${change.names.length} added or replaced, ${change.removed.length} removed`;
      await recordAction(pool, {
        ...{ action: 'change names of symbols', subject, reason },
        by: operatorOf(response),
      });
      sendJson(response, 200, { names: await listInstrumentNames(pool) });
    })
    .all(onlyMethods('GET', 'HEAD', 'PATCH'));
}
