import type { Express, Request, RequestHandler, Response } from 'express';
import { dayListQuery, dayReportQuery } from '../../contracts/day-report';
import { dayField } from '../../contracts/fields';
import { operatorActionBody } from '../../contracts/operator-views';
import { requireAccount } from '../../db/trading/rule-checks';
import {
  closeDay,
  DayNotClosableError,
  findDayReport,
  listDays,
  type DayKey,
} from '../../db/reconciliation/day-reports';
import { ACCOUNT_ID } from '../../domain/order';
import { operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest, parseBody, parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, send, sendJson } from '../responses';
import { dayReportCsv, dayReportPage } from './day-report-formats';
import { refusingUnknownNames } from '../operators/unknown-names';

const PATH = '/v1/operator/days';
const DAY_PATH = `${PATH}/:accountId/:day`;

/** Adds the routes about the end of a trading day. The scope of the key was checked before. */
export function addDayReportRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  app
    .route(PATH)
    .get((request, response) => list(deps, request, response))
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(DAY_PATH)
    .get((request, response) => show(deps, request, response))
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(`${DAY_PATH}/close`)
    .post(readBody, (request, response) => close(deps, request, response))
    .all(onlyMethods('POST'));
}

async function list({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { day, cursor, limit } = parseQuery(dayListQuery, request);
  const afterAccount = cursor === undefined ? undefined : decodeCursor(cursor, ACCOUNT_ID);
  const rows = await listDays(pool, { day, afterAccount, limit: limit + 1 });
  const { items, nextCursor } = pageOf(rows, limit, ({ accountId }) => accountId);
  sendJson(response, 200, { accounts: items, nextCursor });
}

async function show(
  { pool, tradingDayEnd }: OperatorDeps,
  request: Request,
  response: Response,
): Promise<void> {
  const { format } = parseQuery(dayReportQuery, request);
  const key = keyOf(request);
  await refusingUnknownNames(requireAccount(pool, key.accountId));
  const report = await findDayReport(pool, key, tradingDayEnd);
  if (format === 'json') sendJson(response, 200, report);
  else if (format === 'csv')
    send(response, { status: 200, contentType: 'text/csv; charset=utf-8', body: dayReportCsv(report) });
  else send(response, { status: 200, contentType: 'text/html; charset=utf-8', body: dayReportPage(report) });
}

async function close(
  { pool, tradingDayEnd }: OperatorDeps,
  request: Request,
  response: Response,
): Promise<void> {
  refuseQuery(request);
  const { reason } = parseBody(operatorActionBody, request);
  const key = keyOf(request);
  await refusingUnknownNames(requireAccount(pool, key.accountId));
  try {
    const decision = { reason, by: operatorOf(response) };
    sendJson(response, 200, await closeDay(pool, key, tradingDayEnd, decision));
  } catch (error) {
    if (!(error instanceof DayNotClosableError)) throw error;
    throw new ProblemError('DECISION_IMPOSSIBLE', error.message, { cause: error });
  }
}

function keyOf({ params }: Request): DayKey {
  const day = dayField.safeParse(params['day']);
  if (day.success) return { accountId: String(params['accountId']), day: day.data };
  throw invalidRequest([{ field: 'day', message: day.error.issues[0]?.message ?? '' }]);
}
