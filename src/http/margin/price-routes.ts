import { symbolField } from '../../contracts/fields';
import {
  pairRequestBody,
  priceBody,
  priceRequestBody,
  pricesBody,
  pricesQuery,
} from '../../contracts/prices';
import { setPair } from '../../db/valuation/currency-pairs';
import { listPrices, setPrice } from '../../db/valuation/operator-prices';
import { findDayEnd } from '../../db/trading-days';
import { operatorOf } from '../authentication';
import { noting } from '../notes';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

const EXAMPLE = {
  symbol: 'GBPUSD',
  price: '1.25',
  isGood: true,
  isDoubtful: false,
  low: '1.25',
  high: '1.25',
  source: 'operator',
  pricedAt: '2026-03-14T11:02:10.118000Z',
  converts: 'GBP/USD',
} as const;

const ONE_PRICE = { description: 'The price of the symbol', schema: priceBody, example: EXAMPLE };

const NEEDS_FUNDS = 'Needs an API key that was created with `--operator --funds`.';

export const PRICE_OPERATIONS = {
  listPrices: operation({
    route: 'GET /v1/operator/prices',
    permission: 'observe',
    summary: 'List the prices that value accounts',
    query: pricesQuery,
    answer: {
      description: 'A page of prices',
      schema: pricesBody,
      example: { prices: [EXAMPLE], nextCursor: null },
    },
    async handle({ pool }, { query: { symbol, cursor, limit } }) {
      const after =
        cursor === undefined
          ? undefined
          : decodeCursor(cursor, (text) => symbolField.safeParse(text).success);
      const rows = await listPrices(pool, { symbol, after, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, (row) => row.symbol);
      return { prices: items, nextCursor };
    },
  }),
  setPrice: operation({
    route: 'POST /v1/operator/prices',
    retry: 'key',
    permission: 'operate',
    summary: 'Set the price of a symbol that is closed, halted or doubtful',
    description: `${NEEDS_FUNDS} The price counts until the symbol trades again and has two new readings.`,
    body: {
      schema: priceRequestBody,
      example: { symbol: 'GBPUSD', price: '1.25', reason: 'the official close' },
    },
    answer: ONE_PRICE,
    async handle({ pool, tradingDayEnd }, { body, response, once }) {
      return noting(
        response,
        await once.run(pool, async (connection) =>
          setPrice(
            connection,
            body,
            operatorOf(response),
            { tradingDayEnd: await findDayEnd(connection, tradingDayEnd) },
            once,
          ),
        ),
      );
    },
  }),
  setConvertingInstrument: operation({
    route: 'POST /v1/operator/prices/pair',
    retry: 'key',
    permission: 'operate',
    summary: 'Make an instrument the one that converts between its two currencies',
    description: NEEDS_FUNDS,
    body: { schema: pairRequestBody, example: { symbol: 'GBPUSD', reason: 'the future expires' } },
    answer: ONE_PRICE,
    async handle({ pool }, { body, response, once }) {
      return noting(
        response,
        await once.run(pool, (connection) => setPair(connection, body, operatorOf(response))),
      );
    },
  }),
};
