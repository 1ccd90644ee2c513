import { z } from 'zod';
import { fieldFaults, pageQuery, symbolField } from '../../contracts/fields';
import {
  accountLimitsBody,
  instrumentPageBody,
  instrumentQuery,
  quoteBody,
  unrealisedProfitPageBody,
  type UnrealisedProfit,
} from '../../contracts/market-api';
import { listOpenPositions, type OpenPosition } from '../../db/positions/open-positions';
import { findAccountLimits } from '../../db/trading/account-limits';
import { listInstrumentsWithTerms } from '../../db/trading/instruments';
import { decimalText } from '../../domain/decimal';
import { SYMBOL } from '../../domain/order';
import { closingPrice, quoteText } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { accountOf } from '../authentication';
import type { AppDeps } from '../dependencies';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest } from '../parse-request';
import { ProblemError } from '../responses';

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
      example: { symbol: 'EURUSD', bid: '1.08444', ask: '1.08456', code: null, ageMs: 42 },
    },
    errors: ['GATE_UNAVAILABLE'],
    async handle(deps: AppDeps, { params }) {
      const symbol = symbolOf(params);
      const verdict = (await readVerdicts(deps, [symbol])).get(symbol);
      const quote = quoteOf(verdict);
      const ageMs = verdict?.sourceAgeMs ?? null;
      return quote === undefined
        ? { symbol, bid: null, ask: null, code: verdict?.code ?? 'NO_QUOTE', ageMs }
        : { symbol, ...quoteText(quote), code: null, ageMs };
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
    summary: 'Get the trading state and the limits of the account in a symbol',
    params: symbolPath,
    answer: { description: 'The limits', schema: accountLimitsBody },
    handle: ({ pool }, { params, response }) =>
      findAccountLimits(pool, { accountId: accountOf(response), symbol: symbolOf(params) }),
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

function symbolOf(params: unknown): string {
  const parsed = symbolPath.safeParse(params);
  if (parsed.success) return parsed.data.symbol;
  throw invalidRequest(fieldFaults(parsed.error));
}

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
