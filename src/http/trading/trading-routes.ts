import {
  changedRuleBody,
  tradingRuleChangeBody,
  tradingRuleQuery,
  tradingRulesBody,
} from '../../contracts/trading';
import { listAppliedStates } from '../../db/trading/applied-states';
import {
  changeTradingRule,
  findLastRuleChange,
  findRestriction,
  findRule,
  listTradingRules,
} from '../../db/trading/trading-rules';
import { onlyRestricts } from '../../domain/retries';
import { operatorOf, requireFundsFor } from '../authentication';
import { setNotes } from '../notes';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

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

export const TRADING_OPERATIONS = {
  listTradingRules: operation({
    route: 'GET /v1/operator/trading-rules',
    permission: 'observe',
    summary: 'List the limits and trading states',
    query: tradingRuleQuery,
    answer: {
      description: 'The rules, the more general ones first',
      schema: tradingRulesBody,
      example: { rules: [EXAMPLE_RULE] },
    },
    async handle({ pool }, { query: { accountId, applied, cursor, limit, ...filter } }) {
      const accountIds = accountId?.split(',');
      // Read first, so that the list has every change up to this time.
      const lastChangedAt = filter.only === 'states' ? await findLastRuleChange(pool) : undefined;
      const found = await listTradingRules(pool, {
        ...filter,
        accountIds,
        after: cursor === undefined ? undefined : decodeCursor(cursor, /^[\w-]* [!-~]*$/).split(' '),
        limit: limit === undefined ? undefined : limit + 1,
      });
      const { items: rules, nextCursor } = pageOf(found, limit ?? Infinity, (rule) =>
        [rule.accountId, rule.symbol].join(' '),
      );
      const restricted = await findRestriction(pool, rules);
      return {
        rules,
        applied:
          applied === 'true' ? await listAppliedStates(pool, rules, accountIds, filter.symbol) : undefined,
        restricted,
        lastChangedAt,
        nextCursor: limit === undefined ? undefined : nextCursor,
      };
    },
  }),
  changeTradingRule: operation({
    route: 'PATCH /v1/operator/trading-rules',
    retry: 'key',
    restricts: ({ pool }, { body }) => onlyRestricts(body, async () => (await findRule(pool, body))?.state),
    permission: 'operate',
    summary: 'Change limits, or halt and resume trading',
    description:
      'Concerns everything, or only the account and symbol in the request. Every order that is accepted after the answer has been checked against the new rule. Open orders stay open. Loosening a limit or a term needs an API key with `--funds`, and so does `allowCloseOut` with a margin term. A state never does.',
    body: { schema: tradingRuleChangeBody, example: EXAMPLE_CHANGE },
    answer: { description: 'The rule', schema: changedRuleBody, example: EXAMPLE_ANSWER },
    errors: ['CHANGED_MEANWHILE', 'ORDERS_MISSING'],
    async handle({ pool, readQuotes }, { body: change, response, once }) {
      const findQuotedSymbols = async (filter: string): Promise<string[]> =>
        (await readQuotes(filter)).symbols.map(({ symbol }) => symbol);
      const permit = (members: readonly string[]): void => {
        requireFundsFor(response, members);
      };
      const changed = await changeTradingRule(
        pool,
        change,
        operatorOf(response),
        findQuotedSymbols,
        once,
        permit,
      );
      setNotes(response, changed.notes);
      return changed;
    },
  }),
};
