import { z } from 'zod';
import { timestampField } from '../../contracts/fields';
import { fillListQuery, fillPageBody } from '../../contracts/fill-api';
import { listFills, type FillPlace } from '../../db/positions/fill-list';
import { findTradingDays } from '../../db/trading-days';
import type { TradingDays } from '../../domain/trading-day';
import { parseJson } from '../../platform/json';
import { accountOf } from '../authentication';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

const EXAMPLE_FILL = {
  source: 'SIM',
  executionId: 'E-20260314-17',
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '2.5',
  price: '1.0845',
  effectiveQuantity: '0',
  effectivePrice: '1.0845',
  amendedBy: 'B-20260314-17',
  executedAt: '2026-03-14T09:26:53.589793Z',
  bookedAt: '2026-03-14T09:26:53.612004Z',
  cause: 'order',
} as const;

export const FILL_OPERATIONS = {
  listFills: operation({
    route: 'GET /v1/fills',
    permission: 'read',
    summary: 'List fills, the latest execution first',
    query: fillListQuery,
    answer: {
      description: 'A page of fills',
      schema: fillPageBody,
      example: { fills: [EXAMPLE_FILL], nextCursor: null },
    },
    async handle({ pool, tradingDayEnd }, { query: { day, by, ...query }, response }) {
      const span = day === undefined ? undefined : spanOfDay(day, await findTradingDays(pool, tradingDayEnd));
      const days = by === 'booking' ? { bookedFrom: span?.from, bookedTo: span?.to } : span;
      const accountId = accountOf(response);
      return pageOfFills(query, (page) => listFills(pool, { ...query, ...days, accountId, ...page }));
    },
  }),
};

function spanOfDay(day: string, days: TradingDays): { readonly from: Date; readonly to: Date } {
  return {
    from: new Date(days.startOf(day)),
    to: new Date(days.endOf(day)),
  };
}

/** Reads the page of fills that a query asks for. */
export async function pageOfFills<Fill extends FillPlace>(
  { cursor, limit }: { readonly cursor?: string | undefined; readonly limit: number },
  list: (page: { readonly before: FillPlace | undefined; readonly limit: number }) => Promise<Fill[]>,
): Promise<{ readonly fills: Fill[]; readonly nextCursor: string | null }> {
  const rows = await list({ before: cursor === undefined ? undefined : placeOf(cursor), limit: limit + 1 });
  const { items, nextCursor } = pageOf(rows, limit, ({ executedAt, source, executionId }) =>
    JSON.stringify([executedAt, source, executionId]),
  );
  return { fills: items, nextCursor };
}

const place = z.tuple([timestampField, z.string(), z.string()]);

function placeOf(cursor: string): FillPlace {
  const text = decodeCursor(cursor, (position) => place.safeParse(parseJson(position)).success);
  const [executedAt, source, executionId] = place.parse(parseJson(text));
  return { executedAt, source, executionId };
}
