import { allowedQuantityBody, allowedQuantityQuery, riskListBody, riskQuery } from '../../contracts/risks';
import { findClosedHolders } from '../../db/operators/close-account';
import { listRisks } from '../../db/operators/risks';
import { findTightestLimit } from '../../db/orders/allowed-quantity';
import { judgeBackpressure, refusesAccount } from '../../domain/backpressure';
import { quoteOf } from '../../domain/quote-gate';
import { startOfTradingDay, tradingDayOf } from '../../domain/trading-day';
import { operation } from '../operation';
import { ProblemError } from '../responses';

export const RISK_OPERATIONS = {
  listRisks: operation({
    route: 'GET /v1/operator/risks',
    permission: 'observe',
    summary: "Count margin calls, today's close-outs, debts, and positions without terms or their stops",
    query: riskQuery,
    answer: { schema: riskListBody },
    async handle({ pool, tradingDayEnd }, { query }) {
      const dayStartMs = startOfTradingDay(tradingDayOf(Date.now(), tradingDayEnd), tradingDayEnd);
      const risks = await listRisks(pool, query, new Date(dayStartMs));
      const closedAccounts = Object.keys(query).length === 0 ? await findClosedHolders(pool) : undefined;
      return closedAccounts === undefined ? { risks } : { risks, closedAccounts };
    },
  }),
  getAllowedQuantity: operation({
    route: 'GET /v1/operator/allowed-quantity',
    permission: 'observe',
    summary: 'Get the largest order that would be accepted now, like `tekil trading explain`',
    query: allowedQuantityQuery,
    answer: { schema: allowedQuantityBody },
    errors: ['GATE_UNAVAILABLE'],
    async handle({ pool, askGate, reads }, { query }) {
      if (refusesAccount(judgeBackpressure(await reads.findLateOrders()), query.accountId))
        return { allowedQuantity: '0', code: 'OVERLOADED' };
      const ask = (symbol: string) =>
        askGate(symbol).catch((cause: unknown) => {
          throw new ProblemError('GATE_UNAVAILABLE', 'quote-health did not answer', { cause });
        });
      const verdict = await ask(query.symbol);
      const quote = quoteOf(verdict);
      if (quote === undefined) return { allowedQuantity: '0', code: verdict.code ?? 'NO_QUOTE' };
      const limit = await findTightestLimit(pool, query, quote, async (other) => quoteOf(await ask(other)));
      return { allowedQuantity: limit?.allowedQuantity ?? null, code: limit?.code ?? null };
    },
  }),
};
