import { z } from 'zod';
import {
  dayListBody,
  dayListQuery,
  dayReportBody,
  dayReportQuery,
  openDaysBody,
} from '../../contracts/day-report';
import { accountIdField, dayField } from '../../contracts/fields';
import { refuseMisspeltNames } from '../../db/known-names';
import { closeDay, DayNotClosableError, findDayReport, listDays } from '../../db/reconciliation/day-reports';
import { listOpenDays } from '../../db/reconciliation/open-days';
import { ACCOUNT_ID } from '../../domain/order';
import { authorOf } from '../authentication';
import { noting } from '../notes';
import { operation, OPERATOR_ACTION } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { parseValue } from '../parse-request';
import { ProblemError, send, sendJson } from '../responses';
import { dayReportCsv, dayReportPage } from './day-report-formats';

const dayPath = z.object({ accountId: accountIdField, day: dayField });
const CSV = 'text/csv; charset=utf-8';
const HTML = 'text/html; charset=utf-8';

export const DAY_REPORT_OPERATIONS = {
  listDays: operation({
    route: 'GET /v1/operator/days',
    permission: 'observe',
    summary: 'List for which accounts a trading day is closed',
    query: dayListQuery,
    answer: { schema: dayListBody },
    async handle({ pool }, { query: { day, cursor, limit } }) {
      const afterAccount = cursor === undefined ? undefined : decodeCursor(cursor, ACCOUNT_ID);
      const rows = await listDays(pool, { day, afterAccount, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, ({ accountId }) => accountId);
      return { accounts: items, nextCursor };
    },
  }),
  listOpenDays: operation({
    route: 'GET /v1/operator/open-days',
    permission: 'observe',
    summary: 'List which of the last 30 trading days have trades and are not closed',
    answer: { schema: openDaysBody },
    handle: async ({ pool, tradingDayEnd }) => ({ days: await listOpenDays(pool, tradingDayEnd) }),
  }),
  getDayReport: operation({
    route: 'GET /v1/operator/days/{accountId}/{day}',
    permission: 'observe',
    summary: 'The end of a trading day: positions, trades, adjustments, profits and what is open',
    description:
      'The report of a closed day never changes. What belongs to the day and arrives later is in the next report.',
    params: dayPath,
    query: dayReportQuery,
    answer: { description: 'The report', schema: dayReportBody, textTypes: [CSV, HTML] },
    async respond({ pool, tradingDayEnd }, { params, query: { format }, response }) {
      const key = parseValue(dayPath, params);
      await refuseMisspeltNames(pool, key);
      const report = await findDayReport(pool, key, tradingDayEnd);
      if (format === 'json') sendJson(response, 200, report);
      else if (format === 'csv')
        send(response, { status: 200, contentType: CSV, body: dayReportCsv(report) });
      else send(response, { status: 200, contentType: HTML, body: dayReportPage(report) });
    },
  }),
  closeDay: operation({
    route: 'POST /v1/operator/days/{accountId}/{day}/close',
    ...OPERATOR_ACTION,
    summary: 'Close a trading day of an account: store its report',
    params: dayPath,
    answer: { schema: dayReportBody },
    errors: ['DECISION_IMPOSSIBLE', 'ORDERS_MISSING'],
    async handle({ pool, tradingDayEnd }, { params, body: { reason }, response }) {
      const key = parseValue(dayPath, params);
      try {
        return noting(response, await closeDay(pool, key, tradingDayEnd, authorOf(response, reason)));
      } catch (error) {
        if (!(error instanceof DayNotClosableError)) throw error;
        throw new ProblemError('DECISION_IMPOSSIBLE', error.message, { cause: error });
      }
    },
  }),
};
