import type { Response } from 'express';
import { z } from 'zod';
import {
  clientDayBody,
  clientMonthBody,
  clientReport,
  dayListBody,
  dayListQuery,
  dayReportBody,
  dayReportQuery,
  monthReportBody,
  openDaysBody,
  unresolvedBody,
  type ShownReport,
} from '../../contracts/day-report';
import { accountIdField, dayField, monthField } from '../../contracts/fields';
import { refuseMisspeltNames } from '../../db/known-names';
import { closeDay, findDayReport, listDays } from '../../db/reconciliation/day-reports';
import { findMonthReport } from '../../db/reconciliation/month-report';
import { listOpenDays } from '../../db/reconciliation/open-days';
import { DayNotClosableError } from '../../db/reconciliation/store-reports';
import { listUnresolved } from '../../db/reconciliation/unresolved';
import { ACCOUNT_ID } from '../../domain/order';
import { accountOf, authorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { noting } from '../notes';
import { operation, OPERATOR_ACTION } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { ProblemError, send, sendJson } from '../responses';
import { formatReport, type ReportFormat } from './day-report-formats';

/** A report states when its day begins and ends, which needs a year that a timestamp can have. */
const reportDayField = dayField.refine((day) => day > '1000', 'must be in the year 1000 or later');
const dayPath = z.object({ accountId: accountIdField, day: reportDayField });
const monthPath = z.object({ accountId: accountIdField, month: monthField });
const ownDayPath = dayPath.omit({ accountId: true });
const ownMonthPath = monthPath.omit({ accountId: true });
const CSV = 'text/csv; charset=utf-8';
const HTML = 'text/html; charset=utf-8';

export const CLIENT_REPORT_OPERATIONS = {
  getOwnDayReport: operation({
    route: 'GET /v1/days/{day}',
    permission: 'read',
    summary: 'Get your statement of a trading day',
    description:
      'That of a closed day never changes. What belongs to the day and arrives later is in the next statement.',
    params: ownDayPath,
    query: dayReportQuery,
    answer: { description: 'The statement', schema: clientDayBody, textTypes: [CSV, HTML] },
    async respond({ pool, tradingDayEnd, firmName }, { params, query: { format }, response }) {
      const key = { ...params, accountId: accountOf(response) };
      const report = clientReport(await findDayReport(pool, key, tradingDayEnd));
      await sendReport({ pool, firmName }, response, report, format);
    },
  }),
  getOwnMonthReport: operation({
    route: 'GET /v1/months/{month}',
    permission: 'read',
    summary: 'Get your statement of a month',
    params: ownMonthPath,
    query: dayReportQuery,
    answer: { description: 'The statement', schema: clientMonthBody, textTypes: [CSV, HTML] },
    async respond({ pool, tradingDayEnd, firmName }, { params, query: { format }, response }) {
      const key = { ...params, accountId: accountOf(response) };
      const report = clientReport(await findMonthReport(pool, key, tradingDayEnd));
      await sendReport({ pool, firmName }, response, report, format);
    },
  }),
};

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
  listUnresolved: operation({
    route: 'GET /v1/operator/unresolved',
    permission: 'observe',
    summary: 'Count by account what is unresolved, before a day is closed',
    answer: { schema: unresolvedBody },
    handle: async ({ pool }) => ({ accounts: await listUnresolved(pool) }),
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
    async respond({ pool, tradingDayEnd, firmName }, { params: key, query: { format }, response }) {
      await refuseMisspeltNames(pool, key);
      await sendReport({ pool, firmName }, response, await findDayReport(pool, key, tradingDayEnd), format);
    },
  }),
  getMonthReport: operation({
    route: 'GET /v1/operator/months/{accountId}/{month}',
    permission: 'observe',
    summary: 'The statement of a month: the reports of its trading days, added up',
    params: monthPath,
    query: dayReportQuery,
    answer: { description: 'The report', schema: monthReportBody, textTypes: [CSV, HTML] },
    async respond({ pool, tradingDayEnd, firmName }, { params: key, query: { format }, response }) {
      await refuseMisspeltNames(pool, key);
      await sendReport({ pool, firmName }, response, await findMonthReport(pool, key, tradingDayEnd), format);
    },
  }),
  closeDay: operation({
    route: 'POST /v1/operator/days/{accountId}/{day}/close',
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary: 'Close a trading day of an account: store its report',
    params: dayPath,
    answer: { schema: dayReportBody },
    errors: ['DECISION_IMPOSSIBLE', 'ORDERS_MISSING'],
    async handle({ pool, tradingDayEnd }, { params: key, body: { reason }, response }) {
      try {
        return noting(response, await closeDay(pool, key, tradingDayEnd, authorOf(response, reason)));
      } catch (error) {
        if (!(error instanceof DayNotClosableError)) throw error;
        throw new ProblemError('DECISION_IMPOSSIBLE', error.message, { cause: error });
      }
    },
  }),
};

async function sendReport(
  { pool, firmName }: Pick<OperatorDeps, 'pool' | 'firmName'>,
  response: Response,
  report: ShownReport,
  format: ReportFormat,
): Promise<void> {
  if (format === 'json') sendJson(response, 200, report);
  else {
    const body = await formatReport(pool, report, format, firmName);
    send(response, { status: 200, contentType: format === 'csv' ? CSV : HTML, body });
  }
}
