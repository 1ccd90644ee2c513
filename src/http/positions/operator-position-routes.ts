import { z } from 'zod';
import { accountIdField, symbolField } from '../../contracts/fields';
import { allFillsBody, allFillsQuery, fillPageBody } from '../../contracts/fill-api';
import {
  allPositionsBody,
  allPositionsQuery,
  allProfitsBody,
  allProfitsQuery,
  positionFillQuery,
  positionLifeBody,
} from '../../contracts/operator-views';
import { withExits } from '../../db/order-groups/position-exits';
import { listAllFills, listFills } from '../../db/positions/fill-list';
import {
  findPosition,
  listAllPositions,
  listPositionChanges,
  type PositionKey,
} from '../../db/positions/positions';
import { listPeriodProfits, listPeriodProfitsByTrade } from '../../db/positions/profits';
import { listVenueQuantities } from '../../db/positions/venue-positions';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { ProblemError } from '../responses';
import { pageOfFills } from './fill-routes';

const SHOWN_ROWS = 200;

const positionPath = z.object({ accountId: accountIdField, symbol: symbolField });

export const OPERATOR_POSITION_OPERATIONS = {
  listAllPositions: operation({
    route: 'GET /v1/operator/positions',
    permission: 'observe',
    summary: 'List the positions of all accounts',
    query: allPositionsQuery,
    answer: { schema: allPositionsBody },
    async handle({ pool }, { query: { accountId, cursor, limit } }) {
      const rows = await listAllPositions(pool, { accountId, ...placeOf(cursor), limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, placeText);
      return { positions: await withExits(pool, items, (item) => item.accountId), nextCursor };
    },
  }),
  getPositionLife: operation({
    route: 'GET /v1/operator/positions/{accountId}/{symbol}',
    permission: 'observe',
    summary: 'A position with its changes and fills',
    params: positionPath,
    answer: { schema: positionLifeBody },
    errors: ['POSITION_NOT_FOUND'],
    async handle({ pool }, { params: key }) {
      const position = await findPosition(pool, key);
      if (position === undefined)
        throw new ProblemError('POSITION_NOT_FOUND', 'the account has never traded this symbol');
      const [[shown = position], changes, fills, venues] = await Promise.all([
        withExits(pool, [position], () => key.accountId),
        listPositionChanges(pool, key, { limit: SHOWN_ROWS }),
        listFills(pool, { ...key, limit: SHOWN_ROWS }),
        listVenueQuantities(pool, key),
      ]);
      return { position: shown, changes, fills, ...(venues.length > 1 ? { venues } : {}) };
    },
  }),
  listPositionFills: operation({
    route: 'GET /v1/operator/positions/{accountId}/{symbol}/fills',
    permission: 'observe',
    summary: 'List the fills of a position, the latest execution first',
    params: positionPath,
    query: positionFillQuery,
    answer: { schema: fillPageBody },
    errors: ['POSITION_NOT_FOUND'],
    handle: ({ pool }, { params, query }) =>
      pageOfFills(query, (page) => listFills(pool, { ...query, ...params, ...page })),
  }),
  listAllFills: operation({
    route: 'GET /v1/operator/fills',
    permission: 'observe',
    summary: 'List the fills of all accounts, the latest execution first',
    query: allFillsQuery,
    answer: { schema: allFillsBody },
    handle: ({ pool }, { query }) => pageOfFills(query, (page) => listAllFills(pool, { ...query, ...page })),
  }),
  listAllProfits: operation({
    route: 'GET /v1/operator/profits',
    permission: 'observe',
    summary: 'List what each position has realised in a period',
    query: allProfitsQuery,
    answer: { schema: allProfitsBody },
    async handle({ pool }, { query: { cursor, limit, by, ...filter } }) {
      const list = by === 'trade' ? listPeriodProfitsByTrade : listPeriodProfits;
      const rows = await list(pool, { ...filter, ...placeOf(cursor), limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, placeText);
      return { profits: items, nextCursor };
    },
  }),
};

/** The place in a list that is ordered by account and symbol. */
function placeText({ accountId, symbol }: PositionKey): string {
  return `${accountId} ${symbol}`;
}

function placeOf(cursor: string | undefined): {
  readonly afterAccount?: string;
  readonly afterSymbol?: string;
} {
  if (cursor === undefined) return {};
  const [afterAccount = '', afterSymbol = ''] = decodeCursor(cursor, /^[\w-]{1,64} \S{1,32}$/).split(' ');
  return { afterAccount, afterSymbol };
}
