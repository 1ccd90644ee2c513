import { exposureBody, incomeBody, incomeQuery } from '../../contracts/firm';
import { findExposure, listIncome } from '../../db/money/firm-reports';
import { operation } from '../operation';

export const FIRM_OPERATIONS = {
  getIncome: operation({
    route: 'GET /v1/operator/income',
    permission: 'observe',
    summary: 'Add up what the firm has earned, for up to 31 trading days',
    query: incomeQuery,
    answer: { schema: incomeBody },
    handle: async ({ pool, tradingDayEnd }, { query }) => ({
      days: await listIncome(pool, query, tradingDayEnd),
    }),
  }),
  getExposure: operation({
    route: 'GET /v1/operator/exposure',
    permission: 'observe',
    summary: 'Add up the positions and the money of all accounts',
    answer: { schema: exposureBody },
    handle: ({ pool }) => findExposure(pool),
  }),
};
