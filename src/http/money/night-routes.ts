import {
  closingPricesBody,
  nightBody,
  nightPath,
  nightRunBody,
  nightStateBody,
  swapImportBody,
  swapRatesBody,
  swapRatesQuery,
} from '../../contracts/nights';
import { findAutoClose } from '../../db/closing-days/waits';
import { importJudgedSwaps, setJudgedPrices } from '../../db/nights/judge-revision';
import { findNight, findNightState } from '../../db/nights/night-state';
import { todayOf, type Calendar } from '../../db/nights/nights';
import { runNight } from '../../db/nights/run-night';
import { listSwapRates } from '../../db/nights/swap-rates';
import type { Queryable } from '../../db/pool';
import { findDayEnd } from '../../db/trading-days';
import type { TradingDayEnd } from '../../domain/deadlines';
import { operatorOf } from '../authentication';
import { noting, setNotes } from '../notes';
import { operation } from '../operation';

const NEEDS_FUNDS = 'Needs an API key that was created with `--operator --funds`.';
const LIST_LIMIT_BYTES = 4_000_000;
/** A request books for this long. The schedule does the rest. */
const RUN_MS = 3_000;

const calendar = async (queryable: Queryable, own: TradingDayEnd): Promise<Calendar> => ({
  tradingDayEnd: await findDayEnd(queryable, own),
});

export const NIGHT_OPERATIONS = {
  listSwapRates: operation({
    route: 'GET /v1/operator/swaps',
    permission: 'observe',
    summary: 'List the swap rates of today, and of later days',
    query: swapRatesQuery,
    answer: { schema: swapRatesBody },
    handle: async ({ pool, tradingDayEnd }, { query: { from } }) => ({
      rates: await listSwapRates(pool, { from: from ?? todayOf(await calendar(pool, tradingDayEnd)) }),
    }),
  }),
  importSwapRates: operation({
    route: 'POST /v1/operator/swaps',
    retry: 'key',
    permission: 'operate',
    summary: 'Set the swap rates of some symbols',
    description: `${NEEDS_FUNDS} An earlier \`from\` revises the nights since then.`,
    body: {
      schema: swapImportBody,
      example: {
        rates: [{ symbol: 'EURUSD', long: '-7.2', short: '2.1', pointSize: '0.00001', tripleDay: 'Wed' }],
        reason: "this week's rates",
      },
      limitBytes: () => LIST_LIMIT_BYTES,
    },
    answer: { description: 'The rates of the request', schema: swapRatesBody },
    errors: ['CHANGED_MEANWHILE', 'ORDERS_MISSING'],
    async handle({ pool, tradingDayEnd }, { body, response, once }) {
      return noting(
        response,
        await once.run(pool, async (connection) =>
          importJudgedSwaps(
            connection,
            body,
            operatorOf(response),
            await calendar(connection, tradingDayEnd),
          ),
        ),
      );
    },
  }),
  getNightState: operation({
    route: 'GET /v1/operator/nights',
    permission: 'observe',
    summary: 'Show how far the nights are booked, and what they and the closing of days wait for',
    answer: { schema: nightStateBody },
    async handle({ pool, tradingDayEnd }) {
      const days = await calendar(pool, tradingDayEnd);
      const autoClose = await findAutoClose(pool, days);
      return { ...(await findNightState(pool, days)), ...(autoClose && { autoClose }) };
    },
  }),
  runNight: operation({
    route: 'POST /v1/operator/nights',
    retry: 'harmless',
    idMember: 'accountId',
    permission: 'operate',
    summary: 'Book the swaps and conversions that are due',
    description: `${NEEDS_FUNDS} Safe to repeat. What it can't book within a few seconds is left to the schedule.`,
    body: { schema: nightRunBody, example: { accountId: 'acme' } },
    answer: { description: 'What still waits', schema: nightStateBody },
    async handle({ pool, tradingDayEnd }, { body }) {
      const untilMs = performance.now() + RUN_MS;
      const goesOn = (): boolean => performance.now() < untilMs;
      const { entries, ...state } = await runNight(
        pool,
        { ...body, goesOn },
        await calendar(pool, tradingDayEnd),
      );
      return state;
    },
  }),
  getNight: operation({
    route: 'GET /v1/operator/nights/{day}',
    permission: 'observe',
    summary: 'Show the closing prices, swap rates and totals of a night',
    params: nightPath,
    answer: { schema: nightBody },
    handle: ({ pool }, { params }) => findNight(pool, params.day),
  }),
  setClosingPrices: operation({
    route: 'POST /v1/operator/nights/{day}',
    retry: 'key',
    permission: 'operate',
    summary: 'Supply or correct closing prices',
    description: `${NEEDS_FUNDS} The schedule revises the nights from that day on within five minutes.`,
    params: nightPath,
    body: {
      schema: closingPricesBody,
      example: { prices: [{ symbol: 'US500', price: '5000' }], reason: 'the official close' },
      limitBytes: () => LIST_LIMIT_BYTES,
    },
    answer: { schema: nightBody },
    errors: ['CHANGED_MEANWHILE', 'ORDERS_MISSING'],
    async handle({ pool, tradingDayEnd }, { params: { day }, body, response, once }) {
      const notes = await once.run(pool, async (connection) =>
        setJudgedPrices(
          connection,
          { ...body, day },
          operatorOf(response),
          await calendar(connection, tradingDayEnd),
        ),
      );
      setNotes(response, notes);
      return findNight(pool, day);
    },
  }),
};
