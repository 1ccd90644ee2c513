import type { Express, RequestHandler } from 'express';
import { isPermitted, notPermitted } from './authentication';
import type { OperatorDeps } from './dependencies';
import { addExecutionRoutes } from './executions/execution-routes';
import { addOperatorEventRoutes } from './orders/event-routes';
import { ProblemError } from './responses';
import { addAdjustmentRoutes } from './positions/adjustment-routes';
import { addApiKeyRoutes } from './operators/api-key-routes';
import { addDayReportRoutes } from './reconciliation/day-report-routes';
import { addDifferenceRoutes } from './reconciliation/difference-routes';
import { addInstrumentNameRoutes } from './trading/instrument-name-routes';
import { addOperatorOrderRoutes } from './orders/operator-order-routes';
import { addOperatorViewRoutes } from './operators/operator-view-routes';
import { addQuoteRoutes } from './trading/quote-routes';
import { addStatementRoutes } from './reconciliation/statement-routes';
import { addSystemRoutes } from './operators/system-routes';
import { addTradingRoutes } from './trading/trading-routes';

/** Adds the routes under `/v1/operator`. `readBody` reads the raw request body. */
export function addOperatorRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  app.use('/v1/operator', requireOperator);
  addExecutionRoutes(app, deps, readBody);
  addTradingRoutes(app, deps, readBody);
  addInstrumentNameRoutes(app, deps, readBody);
  addStatementRoutes(app, deps, readBody);
  addDifferenceRoutes(app, deps, readBody);
  addAdjustmentRoutes(app, deps, readBody);
  addDayReportRoutes(app, deps, readBody);
  addOperatorOrderRoutes(app, deps, readBody);
  addOperatorEventRoutes(app, deps);
  addOperatorViewRoutes(app, deps);
  addQuoteRoutes(app, deps);
  addSystemRoutes(app, deps, readBody);
  addApiKeyRoutes(app, deps, readBody);
}

/** Requests that change nothing, although their method could. */
const HARMLESS = /^\/(session|statements\/preview)$/;

const requireOperator: RequestHandler = ({ method, path }, response, next) => {
  if (!isPermitted(response, 'observe')) {
    const detail = 'use an API key that was created with "tekil api-key create --operator"';
    throw new ProblemError('OPERATOR_ONLY', detail);
  }
  const isHarmless = method === 'GET' || method === 'HEAD' || HARMLESS.test(path);
  if (!isHarmless && !isPermitted(response, 'operate')) throw notPermitted(response, 'operator');
  next();
};
