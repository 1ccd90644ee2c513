import { z } from 'zod';
import { accountSnapshotBody } from '../../contracts/account-snapshot';
import { accountIdField, pageQuery } from '../../contracts/fields';
import {
  closeOutPriceBody,
  closeOutPriceQuery,
  marginBody,
  marginHistoryBody,
  marginHistoryQuery,
  marginPageBody,
  marginQuery,
  orderCostBody,
  orderCostQuery,
  type MarginHistoryEntry,
} from '../../contracts/margin';
import { findAccountSnapshot } from '../../db/margin/account-snapshot';
import { findMargin, findOrderCost, listMargins } from '../../db/margin/accounts';
import { findCloseOutPrice } from '../../db/margin/close-out-price';
import { listMarginHistory } from '../../db/margin/history';
import type { Pool } from '../../db/pool';
import { accountOf } from '../authentication';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

const EXAMPLE_MARGIN = {
  currency: 'USD',
  equity: '10000',
  initialMargin: '8800',
  maintenanceMargin: '4400',
  usedMargin: '8800',
  available: '1200',
  level: 'OK',
  closeOut: true,
};

const ORDER_COST = {
  summary: 'Get the margin that an order would require, and its commission',
  description:
    'It reserves nothing. An order that only reduces a position is accepted whatever is available.',
  answer: { schema: orderCostBody },
};

export const MARGIN_OPERATIONS = {
  getAccountSnapshot: operation({
    route: 'GET /v1/account',
    permission: 'read',
    summary: 'Get the margin, balances and positions of the account at one moment',
    answer: { description: 'The account', schema: accountSnapshotBody },
    handle: ({ pool }, { response }) => findAccountSnapshot(pool, accountOf(response)),
  }),
  getOwnOrderCost: operation({
    route: 'GET /v1/order-cost',
    permission: 'read',
    ...ORDER_COST,
    query: orderCostQuery.omit({ accountId: true }),
    handle: ({ pool }, { query, response }) =>
      findOrderCost(pool, { ...query, accountId: accountOf(response) }),
  }),
  getMargin: operation({
    route: 'GET /v1/margin',
    permission: 'read',
    summary: 'Get the equity, margin and level of the account',
    description: 'A figure that needs a missing price is null, never a guess.',
    answer: { description: 'The figures', schema: marginBody, example: EXAMPLE_MARGIN },
    async handle({ pool }, { response }) {
      const { accountId, obstacle, ...margin } = await findMargin(pool, accountOf(response));
      return margin;
    },
  }),
  listMarginHistory: operation({
    route: 'GET /v1/margin/history',
    permission: 'read',
    summary: 'List the changes of level and the closing orders of the account, newest first',
    query: pageQuery,
    answer: { description: 'A page', schema: marginHistoryBody, example: { entries: [], nextCursor: null } },
    async handle({ pool }, { query, response }) {
      const { entries, nextCursor } = await readHistory(pool, { ...query, accountId: accountOf(response) });
      return { entries: entries.map(withoutObstacles), nextCursor };
    },
  }),
};

export const OPERATOR_MARGIN_OPERATIONS = {
  listMargins: operation({
    route: 'GET /v1/operator/margin',
    permission: 'observe',
    summary: 'List the equity, margin and level of margin accounts, worst first',
    query: marginQuery,
    answer: { schema: marginPageBody },
    async handle({ pool }, { query: { cursor, limit, ...filter } }) {
      const offset = cursor === undefined ? 0 : Number(decodeCursor(cursor, /^\d{1,9}$/));
      const rows = await listMargins(pool, { ...filter, offset, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, () => String(offset + limit));
      return { accounts: items, nextCursor };
    },
  }),
  listAccountMarginHistory: operation({
    route: 'GET /v1/operator/margin/history',
    permission: 'observe',
    summary: 'List the changes of level and the closing orders of an account, newest first',
    query: marginHistoryQuery,
    answer: { schema: marginHistoryBody },
    handle: ({ pool }, { query }) => readHistory(pool, query),
  }),
  getAccountSnapshotAsOperator: operation({
    route: 'GET /v1/operator/accounts/{accountId}/snapshot',
    permission: 'observe',
    summary: 'Get the margin, balances and positions of an account at one moment',
    params: z.object({ accountId: accountIdField }),
    answer: { schema: accountSnapshotBody },
    handle: ({ pool }, { params }) => findAccountSnapshot(pool, params.accountId),
  }),
  getCloseOutPrice: operation({
    route: 'GET /v1/operator/margin/close-out-price',
    permission: 'observe',
    summary: 'Get the price of a held symbol at which an account reaches its maintenance margin',
    description: 'It assumes that all other prices stay, and that no order is filled.',
    query: closeOutPriceQuery,
    answer: { schema: closeOutPriceBody },
    handle: ({ pool }, { query }) => findCloseOutPrice(pool, query.accountId, query.symbol),
  }),
  getOrderCost: operation({
    route: 'GET /v1/operator/order-cost',
    permission: 'observe',
    ...ORDER_COST,
    query: orderCostQuery,
    handle: ({ pool }, { query }) => findOrderCost(pool, query),
  }),
};

async function readHistory(
  pool: Pool,
  { accountId, cursor, limit }: z.output<typeof marginHistoryQuery>,
): Promise<z.output<typeof marginHistoryBody>> {
  const before = cursor === undefined ? undefined : decodeCursor(cursor, /^\d{1,15}$/);
  const rows = await listMarginHistory(pool, accountId, { before, limit: limit + 1 });
  const { items, nextCursor } = pageOf(rows, limit, ({ number }) => String(number));
  return { entries: items, nextCursor };
}

/** Obstacles are written for operators, and tell of the firm's venues. */
function withoutObstacles(entry: MarginHistoryEntry): MarginHistoryEntry {
  if (entry.type !== 'CLOSING_ORDER') return entry;
  const { passedOver, ...detail } = entry.detail;
  return { ...entry, detail };
}
