import {
  commissionReportBody,
  commissionReportQuery,
  dayCommissionsBody,
  removedScheduleBody,
  scheduleBody,
  scheduleRemovalBody,
  scheduleRequestBody,
  schedulesBody,
  schedulesQuery,
} from '../../contracts/commissions';
import { refuseMisspeltNames } from '../../db/known-names';
import { listCommissions } from '../../db/money/commission-report';
import { listSchedules, removeSchedule, setSchedule } from '../../db/money/commission-schedules';
import { operatorOf } from '../authentication';
import { noting, setNotes } from '../notes';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

const EXAMPLE_REQUEST = {
  accountId: 'acme',
  perUnit: '0.005',
  percent: '0.01',
  minimum: '1',
  reason: 'price list',
};

const EXAMPLE_SCHEDULE = {
  ...EXAMPLE_REQUEST,
  symbol: null,
  currency: null,
  decimals: null,
  changedBy: 'api-key:0123456789abcdef',
  changedAt: '2026-03-14T11:02:10.118204Z',
};

const EXAMPLE_DAY = { accountId: 'acme', currency: 'USD', day: '2026-03-14', commissions: '-10' };

const NEEDS_FUNDS = 'Needs an API key that was created with `--funds`.';

const reportPlace = dayCommissionsBody.omit({ commissions: true });

export const COMMISSION_OPERATIONS = {
  listCommissionSchedules: operation({
    route: 'GET /v1/operator/commissions',
    permission: 'observe',
    summary: 'List the commission schedules',
    query: schedulesQuery,
    answer: {
      description: 'The schedules',
      schema: schedulesBody,
      example: { schedules: [EXAMPLE_SCHEDULE] },
    },
    async handle({ pool }, { query: { accountId, cursor, limit } }) {
      const found = await listSchedules(pool, 'accounts', accountId, {
        after: cursor === undefined ? undefined : decodeCursor(cursor, /^[\w-]* [!-~]*$/).split(' '),
        limit: limit === undefined ? undefined : limit + 1,
      });
      const { items, nextCursor } = pageOf(found, limit ?? Infinity, (each) =>
        [each.accountId, each.symbol].join(' '),
      );
      return { schedules: items, nextCursor: limit === undefined ? undefined : nextCursor };
    },
  }),
  setCommissionSchedule: operation({
    route: 'POST /v1/operator/commissions',
    retry: 'key',
    permission: 'funds',
    summary: 'Set the commission schedule for everything, an account or a symbol',
    description: `${NEEDS_FUNDS} Replaces the whole schedule of this account and symbol. Orders and groups that are accepted already keep theirs.`,
    body: { schema: scheduleRequestBody, example: EXAMPLE_REQUEST },
    answer: { description: 'The schedule', schema: scheduleBody, example: EXAMPLE_SCHEDULE },
    errors: ['CHANGED_MEANWHILE'],
    handle: async ({ pool }, { body, response, once }) =>
      noting(
        response,
        await once.run(pool, (connection) => setSchedule(connection, body, operatorOf(response))),
      ),
  }),
  removeCommissionSchedule: operation({
    route: 'POST /v1/operator/commissions/remove',
    retry: 'key',
    permission: 'funds',
    summary: 'Remove a commission schedule',
    description: `${NEEDS_FUNDS} A more general schedule then applies to new orders, if there is one.`,
    body: { schema: scheduleRemovalBody, example: { accountId: 'acme', reason: 'the offer has ended' } },
    answer: { description: 'The schedule is gone', schema: removedScheduleBody, example: { removed: true } },
    errors: ['CHANGED_MEANWHILE'],
    handle: async ({ pool }, { body, response, once }) =>
      noting(
        response,
        await once.run(pool, (connection) => removeSchedule(connection, body, operatorOf(response))),
      ),
  }),
  getCommissionReport: operation({
    route: 'GET /v1/operator/commissions/report',
    permission: 'observe',
    summary: 'Add up the commissions of a period by account and trading day',
    query: commissionReportQuery,
    answer: {
      description: 'A page of the report',
      schema: commissionReportBody,
      example: { days: [EXAMPLE_DAY], nextCursor: null },
    },
    async handle({ pool, tradingDayEnd }, { query: { cursor, limit, ...period }, response }) {
      setNotes(response, await refuseMisspeltNames(pool, period));
      const isPlace = (text: string): boolean => placeOf(text) !== undefined;
      const after = cursor === undefined ? undefined : placeOf(decodeCursor(cursor, isPlace));
      const rows = await listCommissions(pool, period, tradingDayEnd, { after, limit: limit + 1 });
      const { items, nextCursor } = pageOf(
        rows,
        limit,
        (row) => `${row.accountId} ${row.currency} ${row.day}`,
      );
      return { days: items, nextCursor };
    },
  }),
};

function placeOf(position: string) {
  const [accountId, currency, day] = position.split(' ');
  return reportPlace.safeParse({ accountId, currency, day }).data;
}
