import { z } from 'zod';
import { pageQuery, symbolField } from '../../contracts/fields';
import {
  accountLimitsBody,
  instrumentPageBody,
  instrumentQuery,
  quoteBody,
  quoteStreamQuery,
  unrealisedProfitPageBody,
  type UnrealisedProfit,
} from '../../contracts/market-api';
import { findAccountSwap } from '../../db/nights/account-swap';
import { listOpenPositions, type OpenPosition } from '../../db/positions/open-positions';
import { findAccountLimits } from '../../db/trading/account-limits';
import { listInstrumentsWithTerms } from '../../db/trading/instruments';
import { decimalText } from '../../domain/decimal';
import { SYMBOL } from '../../domain/order';
import { closingPrice } from '../../domain/price';
import type { GateVerdict } from '../../domain/quote-gate';
import { accountOf, holderOf, releaseRequest } from '../authentication';
import type { AppDeps } from '../dependencies';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { ProblemError } from '../responses';
import { quoteBodyOf } from './watched-quotes';

const EXAMPLE_QUOTE = { symbol: 'EURUSD', bid: '1.08444', ask: '1.08456', code: null, ageMs: 42 };

const symbolPath = z.object({ symbol: symbolField });

export const MARKET_OPERATIONS = {
  getQuote: operation({
    route: 'GET /v1/quotes/{symbol}',
    permission: 'read',
    summary: 'Get the quote that an order would be checked against',
    params: symbolPath,
    answer: {
      description: 'The quote',
      schema: quoteBody,
      example: EXAMPLE_QUOTE,
    },
    errors: ['GATE_UNAVAILABLE'],
    async handle(deps: AppDeps, { params: { symbol } }) {
      const verdict = (await readVerdicts(deps, [symbol])).get(symbol);
      return quoteBodyOf(symbol, verdict);
    },
  }),
  streamQuotes: operation({
    route: 'GET /v1/quote-stream',
    permission: 'read',
    summary: 'Receive quotes as they change',
    description:
      'Sends each `Quote` as a server-sent event: at once, and then up to four times a second if its prices or its `code` change. A comment comes every second. After three seconds of silence, treat all prices as stale.',
    query: quoteStreamQuery,
    answer: {
      description: 'The stream. The schema is that of the `data` of each event',
      schema: quoteBody,
      example: EXAMPLE_QUOTE,
      isStream: true,
    },
    async respond({ quoteStreams }: AppDeps, { query, response }) {
      const symbols = [...new Set(query.symbols.split(','))];
      await quoteStreams.serve(response, holderOf(response).accountId, symbols);
      releaseRequest(response);
    },
  }),
  listTradableInstruments: operation({
    route: 'GET /v1/instruments',
    permission: 'read',
    summary: 'List the instruments, with their tick and lot sizes',
    description: 'If none is defined, every symbol that has a quote can be traded.',
    query: instrumentQuery,
    answer: { description: 'A page of instruments', schema: instrumentPageBody },
    async handle({ pool }, { query: { symbol, cursor, limit } }) {
      const rows = await listInstrumentsWithTerms(pool, {
        symbol,
        afterSymbol: symbolIn(cursor),
        limit: limit + 1,
      });
      const { items, nextCursor } = pageOf(rows, limit, (row) => row.symbol);
      return { instruments: items.map(({ venueSymbol, ...instrument }) => instrument), nextCursor };
    },
  }),
  getAccountLimits: operation({
    route: 'GET /v1/limits/{symbol}',
    permission: 'read',
    summary: 'Get the trading state, the limits and the terms of the account in a symbol',
    params: symbolPath,
    answer: { description: 'The limits', schema: accountLimitsBody },
    async handle({ pool, tradingDayEnd }, { params, response }) {
      const key = { accountId: accountOf(response), symbol: params.symbol };
      const limits = await findAccountLimits(pool, key);
      return { ...limits, swap: await findAccountSwap(pool, key, tradingDayEnd) };
    },
  }),
  listUnrealisedProfits: operation({
    route: 'GET /v1/unrealised-profits',
    permission: 'read',
    summary: 'List the unrealised P&L of each open position',
    query: pageQuery,
    answer: { description: 'A page of positions, marked to market', schema: unrealisedProfitPageBody },
    errors: ['GATE_UNAVAILABLE'],
    async handle(deps: AppDeps, { query: { cursor, limit }, response }) {
      const page = { accountId: accountOf(response), afterSymbol: symbolIn(cursor), limit: limit + 1 };
      const { items, nextCursor } = pageOf(
        await listOpenPositions(deps.pool, page),
        limit,
        (row) => row.symbol,
      );
      const symbols = items.map(({ symbol }) => symbol);
      const verdicts = await readVerdicts(deps, symbols);
      return { profits: items.map((each) => markToMarket(each, verdicts.get(each.symbol))), nextCursor };
    },
  }),
};

function symbolIn(cursor: string | undefined): string | undefined {
  return cursor === undefined ? undefined : decodeCursor(cursor, SYMBOL);
}

function readVerdicts({ quotesOf }: AppDeps, symbols: readonly string[]): ReturnType<AppDeps['quotesOf']> {
  return quotesOf(symbols).catch((cause: unknown) => {
    throw new ProblemError('GATE_UNAVAILABLE', 'there are no quotes at the moment; ask again', { cause });
  });
}

function markToMarket(position: OpenPosition, verdict: GateVerdict | undefined): UnrealisedProfit {
  const { quantity, averagePrice, multiplier } = position;
  const { bid, ask } = verdict ?? { bid: null, ask: null };
  const isStale = verdict?.verdict !== 'open';
  // An open gate knows which prices can be zero.
  const price = bid === null || ask === null ? undefined : closingPrice(quantity, { bid, ask }, !isStale);
  if (price === undefined) return { ...position, markPrice: null, isStale, unrealisedProfit: null };
  const profit = price.minus(averagePrice).times(quantity).times(multiplier);
  return { ...position, markPrice: decimalText(price), isStale, unrealisedProfit: decimalText(profit) };
}
