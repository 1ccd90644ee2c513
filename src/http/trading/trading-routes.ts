import type { Express, RequestHandler } from 'express';
import { cancelAllRequestBody, openOrderQuery, tradingRuleChangeBody } from '../../contracts/trading';
import { checkRuleChange } from '../../db/trading/rule-checks';
import { recordAction } from '../../db/audit-log';
import { changeTradingRule, listTradingRules } from '../../db/trading/trading-rules';
import { countOpenOrders } from '../../db/orders/open-orders';
import type { OperatorDeps } from '../dependencies';
import { operatorOf, senderOf } from '../authentication';
import { parseBody, parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, sendJson } from '../responses';
import { refusingUnknownNames } from '../operators/unknown-names';

/** Adds the routes that stop trading. Those of operators have checked the scope of the key before. */
export function addTradingRoutes(
  app: Express,
  { pool, cancelAll, readQuotes }: OperatorDeps,
  readBody: RequestHandler,
): void {
  const findQuotedSymbols = async (filter: string): Promise<string[]> =>
    (await readQuotes(filter)).symbols.map(({ symbol }) => symbol);
  app
    .route('/v1/operator/trading-rules')
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, { rules: await listTradingRules(pool) });
    })
    .patch(readBody, async (request, response) => {
      refuseQuery(request);
      const change = parseBody(tradingRuleChangeBody, request);
      const notes = await refusingUnknownNames(checkRuleChange(pool, change, findQuotedSymbols));
      sendJson(response, 200, { ...(await changeTradingRule(pool, change, operatorOf(response))), notes });
    })
    .all(onlyMethods('GET', 'HEAD', 'PATCH'));
  app
    .route('/v1/operator/cancel-all')
    .get(async (request, response) => {
      sendJson(response, 200, await countOpenOrders(pool, parseQuery(openOrderQuery, request)));
    })
    .post(readBody, async (request, response) => {
      refuseQuery(request);
      const { reason, ...scope } = parseBody(cancelAllRequestBody, request);
      await cancelAll({ ...scope, sentBy: senderOf(response) }, reason);
      const subject = `${scope.accountId ?? 'all accounts'} ${scope.symbol ?? 'all symbols'}`;
      await recordAction(pool, { action: 'cancel all orders', subject, reason, by: operatorOf(response) });
      sendJson(response, 202, await countOpenOrders(pool, scope));
    })
    .all(onlyMethods('GET', 'HEAD', 'POST'));
}
