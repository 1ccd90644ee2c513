import type { Response } from 'express';
import { z } from 'zod';
import { pageQuery, symbolField } from '../../contracts/fields';
import {
  positionWithExitsBody,
  positionHistoryPageBody,
  positionListQuery,
  positionPageBody,
  profitListQuery,
  profitPageBody,
  type DailyProfit,
} from '../../contracts/position-api';
import { venueQuantitiesBody } from '../../contracts/venues';
import { withExits } from '../../db/order-groups/position-exits';
import { listDayPositions } from '../../db/positions/day-positions';
import {
  findPosition,
  listPositionChanges,
  listPositions,
  listPositionsAt,
  type PositionPage,
  type PositionRow,
} from '../../db/positions/positions';
import { listDailyProfits, listProfitsByTrade, UTC_DAYS } from '../../db/positions/profits';
import { listVenueQuantities } from '../../db/positions/venue-positions';
import { findDayEnd, findTradingDays } from '../../db/trading-days';
import type { TradingDayEnd } from '../../domain/deadlines';
import { SYMBOL } from '../../domain/order';
import { nextDay, tradingDayOf } from '../../domain/trading-day';
import { accountOf } from '../authentication';
import type { OrderDeps } from '../dependencies';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest } from '../parse-request';
import { ProblemError } from '../responses';

const DEFAULT_DAYS = 31;
const MAX_DAYS = 366;

const EXAMPLE_POSITION = {
  accountId: 'acme',
  symbol: 'EURUSD',
  quantity: '-4.5',
  averagePrice: '1.08442',
  realisedProfit: '12.75',
  updatedAt: '2026-03-14T09:31:17.020611Z',
};

const EXAMPLE_CHANGE = {
  sequence: 3,
  type: 'BUST',
  source: 'SIM',
  executionId: 'B-20260314-17',
  clientOrderId: '2026-03-14-0001',
  quantity: EXAMPLE_POSITION.quantity,
  averagePrice: EXAMPLE_POSITION.averagePrice,
  realisedProfit: EXAMPLE_POSITION.realisedProfit,
  recordedAt: EXAMPLE_POSITION.updatedAt,
};

const symbolPath = z.object({ symbol: symbolField });

export const POSITION_OPERATIONS = {
  listPositions: operation({
    route: 'GET /v1/positions',
    permission: 'read',
    summary: 'List positions, ordered by symbol',
    query: positionListQuery,
    answer: {
      description: 'A page of positions',
      schema: positionPageBody,
      example: { positions: [EXAMPLE_POSITION], nextCursor: null },
    },
    async handle(deps, { query: { cursor, limit, at, day, by }, response }) {
      const page = {
        accountId: accountOf(response),
        afterSymbol: cursor === undefined ? undefined : decodeCursor(cursor, SYMBOL),
        limit: limit + 1,
      };
      const rows = await (day === undefined
        ? at === undefined
          ? listPositions(deps.pool, page)
          : listPositionsAt(deps.pool, at, page)
        : listPositionsOfDay(deps, { day, by }, page));
      const { items, nextCursor } = pageOf(rows, limit, (row) => row.symbol);
      const isPast = (at ?? day) !== undefined;
      return {
        positions: isPast ? items : await withExits(deps.pool, items, () => page.accountId),
        nextCursor,
      };
    },
  }),
  getPosition: operation({
    route: 'GET /v1/positions/{symbol}',
    permission: 'read',
    summary: 'Get the position in a symbol',
    params: symbolPath,
    answer: { description: 'The position', schema: positionWithExitsBody, example: EXAMPLE_POSITION },
    errors: ['POSITION_NOT_FOUND'],
    async handle(deps, { params, response }) {
      const position = await requirePosition(deps, params.symbol, response);
      const [shown = position] = await withExits(deps.pool, [position], ({ accountId }) => accountId);
      return shown;
    },
  }),
  listVenueQuantities: operation({
    route: 'GET /v1/positions/{symbol}/venues',
    permission: 'read',
    summary: 'Get the quantity of a position at each venue',
    params: symbolPath,
    answer: {
      description: 'One quantity for each venue',
      schema: venueQuantitiesBody,
      example: { venues: [{ venue: 'main', quantity: EXAMPLE_POSITION.quantity }] },
    },
    errors: ['POSITION_NOT_FOUND'],
    async handle(deps, { params, response }) {
      const position = await requirePosition(deps, params.symbol, response);
      return { venues: await listVenueQuantities(deps.pool, position) };
    },
  }),
  listPositionChanges: operation({
    route: 'GET /v1/positions/{symbol}/history',
    permission: 'read',
    summary: 'List the changes of a position, newest first',
    description:
      'Each fill, bust and correction, with the position after it. Changes are never altered: a bust is listed as a change of its own, and the fill that it cancels stays in the list.',
    params: symbolPath,
    query: pageQuery,
    answer: {
      description: 'A page of changes',
      schema: positionHistoryPageBody,
      example: { changes: [EXAMPLE_CHANGE], nextCursor: null },
    },
    errors: ['POSITION_NOT_FOUND'],
    async handle(deps, { params, query: { cursor, limit }, response }) {
      const before = cursor === undefined ? {} : { beforeSequence: decodeCursor(cursor, /^\d{1,18}$/) };
      const position = await requirePosition(deps, params.symbol, response);
      const rows = await listPositionChanges(deps.pool, position, { ...before, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, (row) => String(row.sequence));
      return { changes: items, nextCursor };
    },
  }),
  listProfits: operation({
    route: 'GET /v1/profits',
    permission: 'read',
    summary: 'List the realised profit of each day and symbol, the latest day first',
    query: profitListQuery,
    answer: {
      description: 'A page of profits',
      schema: profitPageBody,
      example: {
        profits: [{ day: '2026-03-14', symbol: 'EURUSD', realisedProfit: '12.75' }],
        nextCursor: null,
      },
    },
    async handle(deps, { query: { cursor, limit, by, ...days }, response }) {
      const [day, symbol] =
        cursor === undefined ? [] : decodeCursor(cursor, /^\d{4}-\d\d-\d\d \S{1,32}$/).split(' ');
      const after = day === undefined || symbol === undefined ? undefined : { day, symbol };
      const accountId = accountOf(response);
      const dayEnd = by === undefined ? UTC_DAYS : await findDayEnd(deps.pool, deps.tradingDayEnd);
      const rows =
        by === 'trade'
          ? rowsAfter(
              await listProfitsByTrade(deps.pool, { accountId, dayEnd, ...recentDays(days, dayEnd) }),
              after,
            )
          : await listDailyProfits(deps.pool, { ...days, accountId, dayEnd, after, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, (row) => `${row.day} ${row.symbol}`);
      return { profits: items, nextCursor };
    },
  }),
};

/** Lists the positions at the end of a trading day. */
async function listPositionsOfDay(
  { pool, tradingDayEnd }: OrderDeps,
  { day, by }: { readonly day: string; readonly by: 'trade' | 'booking' | undefined },
  page: PositionPage,
): Promise<PositionRow[]> {
  const endMs = (await findTradingDays(pool, tradingDayEnd)).endOf(day);
  return by === 'booking'
    ? listPositionsAt(pool, new Date(endMs - 1).toISOString(), page)
    : listDayPositions(pool, endMs, page);
}

/** The days of the query, or the last 31. @throws {ProblemError} INVALID_REQUEST if they are too many */
function recentDays(
  { from, to }: { readonly from?: string | undefined; readonly to?: string | undefined },
  dayEnd: TradingDayEnd,
): { readonly from: string; readonly to: string } {
  const last = to ?? tradingDayOf(Date.now(), dayEnd);
  const first = from ?? nextDay(last, 1 - DEFAULT_DAYS);
  if (first <= last && nextDay(first, MAX_DAYS) > last) return { from: first, to: last };
  throw invalidRequest([
    { field: 'from', message: `must be at most ${MAX_DAYS} days before "to" if "by" is "trade"` },
  ]);
}

function rowsAfter(
  rows: readonly DailyProfit[],
  after: Pick<DailyProfit, 'day' | 'symbol'> | undefined,
): readonly DailyProfit[] {
  if (after === undefined) return rows;
  return rows.filter(({ day, symbol }) => day < after.day || (day === after.day && symbol > after.symbol));
}

/** Finds the position in the path. An account that has never traded the symbol has none. */
async function requirePosition(deps: OrderDeps, symbol: string, response: Response): Promise<PositionRow> {
  const accountId = accountOf(response);
  const position = await findPosition(deps.pool, { accountId, symbol });
  if (position === undefined) {
    throw new ProblemError('POSITION_NOT_FOUND', 'the account has never traded this symbol');
  }
  return position;
}
