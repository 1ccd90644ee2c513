import { z } from 'zod';
import type { ZodOpenApiPathsObject } from 'zod-openapi';
import { dayListBody, dayListQuery, dayReportBody, dayReportQuery } from '../../contracts/day-report';
import { accountIdField, dayField } from '../../contracts/fields';
import { json, problems } from '../openapi-responses';
import { action, view } from '../operators/operator-operations';

const path = z.object({ accountId: accountIdField, day: dayField });
const SUMMARY = 'The end of a trading day: positions, trades, adjustments, profits and what is open';

export const DAY_REPORT_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/days': view({
    operationId: 'listDays',
    summary: 'List for which accounts a trading day is closed',
    schema: dayListBody,
    params: { query: dayListQuery },
  }),
  '/v1/operator/days/{accountId}/{day}': {
    get: {
      operationId: 'getDayReport',
      tags: ['Operator'],
      summary: SUMMARY,
      description:
        'The report of a closed day never changes. What belongs to the day and arrives later is in the next report.',
      requestParams: { path, query: dayReportQuery },
      responses: {
        '200': {
          ...json({ description: 'The report', schema: dayReportBody }),
          content: {
            'application/json': { schema: dayReportBody },
            'text/csv; charset=utf-8': { schema: z.string() },
            'text/html; charset=utf-8': { schema: z.string() },
          },
        },
        ...problems('INVALID_PATH', 'OPERATOR_ONLY'),
      },
    },
  },
  '/v1/operator/days/{accountId}/{day}/close': action({
    operationId: 'closeDay',
    summary: 'Close a trading day of an account: store its report',
    schema: dayReportBody,
    status: '200',
    params: { path },
    codes: ['DECISION_IMPOSSIBLE'],
  }),
};
