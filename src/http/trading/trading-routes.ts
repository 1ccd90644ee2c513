import {
  cancelAllRequestBody,
  changedRuleBody,
  openOrderCountBody,
  openOrderQuery,
  tradingRuleChangeBody,
  tradingRulesBody,
} from '../../contracts/trading';
import { refuseMisspeltNames } from '../../db/known-names';
import { countOpenOrders } from '../../db/orders/open-orders';
import { cancelAllOrders } from '../../db/orders/order-actions';
import { changeTradingRule, listTradingRules } from '../../db/trading/trading-rules';
import { requireVenues } from '../../db/venues/venues';
import { authorOf, operatorOf, senderOf } from '../authentication';
import { setNotes } from '../notes';
import { operation } from '../operation';

const EXAMPLE_CHANGE = { accountId: 'acme', maxOrderQuantity: '5000000', reason: 'agreed with acme' };

const EXAMPLE_RULE = {
  ...EXAMPLE_CHANGE,
  symbol: null,
  state: 'ACTIVE',
  stateReason: null,
  maxOrderValue: null,
  valueCurrency: null,
  maxPriceDistance: null,
  maxPriceDifference: null,
  maxOpenQuantity: null,
  maxPosition: null,
  maxOpenOrders: 200,
  exceptions: [],
  changedBy: 'api-key:0123456789abcdef',
  changedAt: '2026-03-14T11:02:10.118204Z',
};

const EXAMPLE_ANSWER = {
  ...EXAMPLE_RULE,
  otherRules: [
    {
      accountId: null,
      symbol: 'USDCHF',
      name: 'maxOrderQuantity',
      value: '1000000',
      reason: 'a thin market',
    },
  ],
  notes: [],
};

const EXAMPLE_COUNT = { openOrders: 12, cancelsRequested: 3 };

export const TRADING_OPERATIONS = {
  countOpenOrders: operation({
    route: 'GET /v1/operator/cancel-all',
    permission: 'observe',
    summary: 'Count open orders, for example while they are being cancelled',
    query: openOrderQuery,
    answer: { description: 'The orders', schema: openOrderCountBody, example: EXAMPLE_COUNT },
    async handle({ pool }, { query }) {
      await requireVenues(pool, query);
      await refuseMisspeltNames(pool, query);
      return countOpenOrders(pool, query);
    },
  }),
  cancelAll: operation({
    route: 'POST /v1/operator/cancel-all',
    permission: 'operate',
    summary: 'Cancel all open orders, or those of an account, a symbol or a venue',
    description:
      'Starts a workflow that requests cancels until no order is open. Sending the request again is harmless. New orders are cancelled as well, so halt trading first.',
    body: { schema: cancelAllRequestBody, example: { accountId: 'acme', reason: 'asked for by phone' } },
    answer: {
      status: 202,
      description: 'The orders that are still open',
      schema: openOrderCountBody,
      example: EXAMPLE_COUNT,
    },
    errors: ['TEMPORAL_UNAVAILABLE'],
    async handle({ pool, cancelAll }, { body: { reason, ...scope }, response }) {
      const { notes } = await cancelAllOrders(pool, scope, authorOf(response, reason), () =>
        cancelAll({ ...scope, sentBy: senderOf(response) }, reason),
      );
      setNotes(response, notes);
      return countOpenOrders(pool, scope);
    },
  }),
  listTradingRules: operation({
    route: 'GET /v1/operator/trading-rules',
    permission: 'observe',
    summary: 'List the limits and trading states',
    answer: { description: 'All rules', schema: tradingRulesBody, example: { rules: [EXAMPLE_RULE] } },
    handle: async ({ pool }) => ({ rules: await listTradingRules(pool) }),
  }),
  changeTradingRule: operation({
    route: 'PATCH /v1/operator/trading-rules',
    permission: 'operate',
    summary: 'Change limits, or halt and resume trading',
    description:
      'Concerns everything, or only the account and symbol in the request. Every order that is accepted after the answer has been checked against the new rule. Open orders stay open.',
    body: { schema: tradingRuleChangeBody, example: EXAMPLE_CHANGE },
    answer: { description: 'The rule', schema: changedRuleBody, example: EXAMPLE_ANSWER },
    async handle({ pool, readQuotes }, { body: change, response }) {
      const findQuotedSymbols = async (filter: string): Promise<string[]> =>
        (await readQuotes(filter)).symbols.map(({ symbol }) => symbol);
      const changed = await changeTradingRule(pool, change, operatorOf(response), findQuotedSymbols);
      setNotes(response, changed.notes);
      return changed;
    },
  }),
};
