import { z } from 'zod';
import { expectedField } from './expected-values';
import type { Sender } from './order-messages';
import type { Side } from '../domain/order';
import { TERM_NAMES } from '../domain/plans';
import { ORDER_LIMITS, TRADING_STATES } from '../domain/trading-rules';
import {
  accountIdField,
  allowCloseOutField,
  amountField,
  choiceField,
  currencyField,
  cursorField,
  decimalField,
  internalNoteField,
  limitField as pageSizeField,
  nextCursorField,
  planNameField,
  quantityField,
  rateField,
  reasonField,
  symbolField,
  timestampField,
  utcField,
} from './fields';
import { venueField, venueListField } from './venues';

/** The bodies and queries of `/v1/operator/trading-rules` and `/v1/operator/cancel-all`. */

export const tradingRuleBody = z
  .strictObject({
    accountId: accountIdField.nullable().meta({ description: 'Null: all accounts.' }),
    symbol: symbolField.nullable().meta({ description: 'Null: all symbols.' }),
    state: z.enum(TRADING_STATES).meta({
      description: '`REDUCE_ONLY`: only orders that reduce a position. `HALTED`: no new orders.',
    }),
    stateReason: z.string().nullable().meta({
      description: 'Why the state was set. Clients see it. Null if the state was never changed.',
    }),
    maxOrderQuantity: amountField.nullable().meta({ description: 'Largest quantity of an order.' }),
    maxOrderValue: amountField.nullable().meta({
      description: 'Largest quantity times price of an order.',
    }),
    valueCurrency: z
      .string()
      .nullable()
      .meta({ description: 'The currency of `maxOrderValue`. Null: the quote currency of each symbol.' }),
    maxPriceDistance: amountField
      .nullable()
      .meta({ description: 'How far a limit price may be from the current quote, in percent of the quote.' }),
    maxPriceDifference: amountField.nullable().meta({
      description:
        'The same as a difference of prices, for symbols whose price is near zero. `maxPriceDistance` then has no effect.',
    }),
    maxOpenQuantity: amountField
      .nullable()
      .meta({ description: 'Largest unfilled quantity of one account in one symbol.' }),
    maxPosition: amountField.nullable().meta({
      description:
        'Largest position of one account in one symbol, long or short, if all its open orders were filled.',
    }),
    maxOpenOrders: z.int().nullable().meta({
      description: 'Largest number of open orders of one account, or of one account in the symbol.',
    }),
    venues: z.array(venueField).optional().meta({
      description:
        'The venues for new orders, the preferred one first. The most specific rule with a list counts; without any, `main`.',
    }),
    plan: planNameField.optional().meta({ description: 'The plan of the account.' }),
    ownTerms: z.array(z.string()).optional().meta({
      description: 'The members that no change of the plan reaches. Left out if there are none.',
    }),
    funds: z.enum(['cash']).optional().meta({
      description: '`cash`: the account must be able to pay for each order, and have what it sells.',
    }),
    reservePercent: amountField
      .optional()
      .meta({ description: 'What the cash check adds to the price for fees and slippage.' }),
    stopWithdrawals: z.enum(['always']).optional().meta({
      description: 'Refuses all withdrawals and transfers from the account.',
    }),
    margin: z.string().optional().meta({
      description:
        'The currency of a margin account. Its equity must cover the margin of its positions and orders.',
    }),
    closeOut: z.boolean().optional().meta({
      description:
        'True: Tekil closes positions while the equity is below the maintenance margin. Left out otherwise.',
    }),
    marginPrice: z.enum(['higher']).optional().meta({
      description: '`higher`: margins use the higher of the present and the average price.',
    }),
    marginRate: amountField.optional().meta({
      description:
        'Replaces the margin rate of instruments that have one. The most specific rule with a rate counts.',
    }),
    marginCheck: z.enum(['strict']).optional().meta({
      description: '`strict`: orders and withdrawals need the initial margin at the worse end of each band.',
    }),
    minMarginRate: amountField.optional().meta({
      description: 'A floor for margin rates. The highest of all rules that match counts.',
    }),
    exceptions: z.array(z.string()).meta({
      description:
        'The state or limits of this rule that count instead of those of more general rules, although they may be less strict.',
    }),
    reason: z.string(),
    note: internalNoteField.exactOptional(),
    changedBy: z.string(),
    changedAt: utcField,
  })
  .meta({
    id: 'TradingRule',
    description: 'All rules that match an order apply to it; the strictest counts, except for exceptions.',
  });

export type TradingRule = z.output<typeof tradingRuleBody>;

/** The answer to a change. */
export const changedRuleBody = tradingRuleBody
  .extend({
    otherRules: z
      .array(
        z.strictObject({
          accountId: accountIdField.nullable(),
          symbol: symbolField.nullable(),
          name: z.string().meta({ description: '`state` or the name of a limit.' }),
          value: z.string().nullable(),
          reason: z.string(),
        }),
      )
      .meta({
        description:
          'What counts instead of the change, for all or for some of its orders, because it is stricter or an exception. Up to 100.',
      }),
    notes: z.array(z.string()).meta({ description: 'What the operator should know as well. For people.' }),
  })
  .meta({ id: 'ChangedTradingRule', description: 'The rule, and what still counts beside it.' });

export type ChangedTradingRule = z.output<typeof changedRuleBody>;

const appliedStateBody = z
  .strictObject({
    accountId: tradingRuleBody.shape.accountId,
    symbol: tradingRuleBody.shape.symbol,
    state: z.enum(TRADING_STATES),
    lacksTerms: z
      .boolean()
      .meta({ description: 'True: it is `REDUCE_ONLY` because the account has no terms yet.' }),
  })
  .meta({
    id: 'AppliedState',
    description: 'The state that orders get, unless a more specific rule decides.',
  });

export type AppliedState = z.output<typeof appliedStateBody>;

export const tradingRulesBody = z
  .strictObject({
    rules: z.array(tradingRuleBody),
    applied: z.array(appliedStateBody).optional().meta({
      description:
        'Only with `applied=true`: for each of `rules` and each account of the query, the more general ones first. A single account also has one for each symbol of `rules`.',
    }),
    restricted: z.strictObject({ by: z.string(), at: utcField }).optional().meta({
      description:
        'Who has set the state of all accounts and symbols, and when. Left out while it is `ACTIVE`, or if `rules` lacks that rule.',
    }),
    lastChangedAt: utcField
      .optional()
      .meta({ description: 'When any rule was last changed. Only with `only=states`.' }),
    nextCursor: nextCursorField.optional(),
  })
  .meta({ id: 'TradingRules' });

const MAX_FILTERED_ACCOUNTS = 100;
const ACCOUNTS_MESSAGE = `must be an account, or up to ${MAX_FILTERED_ACCOUNTS} separated by commas`;

/** The query of `GET /v1/operator/trading-rules`. */
export const tradingRuleQuery = z.strictObject({
  accountId: z
    .string({ error: ACCOUNTS_MESSAGE })
    .refine(
      (text) => z.array(accountIdField).max(MAX_FILTERED_ACCOUNTS).safeParse(text.split(',')).success,
      ACCOUNTS_MESSAGE,
    )
    .optional()
    .meta({
      description: `The rules that apply to this account, or to up to ${MAX_FILTERED_ACCOUNTS} separated by commas.`,
    }),
  symbol: symbolField.optional().meta({ description: 'The rules that apply to this symbol.' }),
  only: choiceField(['own', 'states', 'exceptions']).optional().meta({
    description:
      '`own`: the rules that have exactly this account and symbol, and no account or symbol where that is left out. `states`: the rule for everything, and those whose state is not `ACTIVE` or is an exception. `exceptions`: only the latter.',
  }),
  applied: choiceField(['true', 'false'])
    .optional()
    .meta({ description: 'True: adds the states that orders get.' }),
  cursor: cursorField,
  limit: pageSizeField.unwrap().optional().meta({
    type: 'integer',
    description:
      'Maximum number of results, up to 200. Without it, the answer has all rules and no `nextCursor`.',
  }),
});

const limitField = quantityField.nullable().exactOptional();

const percentField = decimalField.refine((text) => /^(100|\d\d?(\.\d+)?)$/.test(text), {
  error: 'must be from 0 to 100',
});

const RULE_MEMBERS = ['state', ...ORDER_LIMITS] as const;

const ACCOUNT_MEMBERS = ['plan', ...TERM_NAMES] as const;

/** The members of a rule besides its state and limits. An answer has them only if they are set. */
export const OTHER_TERMS = ['venues', ...ACCOUNT_MEMBERS, 'marginRate', 'minMarginRate'] as const;

const MARGIN_MEMBERS = [
  'margin',
  'closeOut',
  'marginPrice',
  'marginRate',
  'marginCheck',
  'minMarginRate',
  'plan',
] as const;

export function concernsMargin(change: TradingRuleChange): boolean {
  return MARGIN_MEMBERS.some((name) => change[name] !== undefined);
}

const OPEN_ORDERS_MESSAGE = 'must be a whole number from 1 to 1000000, or null';

const scopeFields = {
  accountId: accountIdField.exactOptional().meta({ description: 'Left out: all accounts.' }),
  symbol: symbolField.exactOptional().meta({ description: 'Left out: all symbols.' }),
};

/** Changes a rule. Members that are left out stay as they are; null removes a limit. */
export const tradingRuleChangeBody = z
  .strictObject({
    ...scopeFields,
    state: choiceField(TRADING_STATES).exactOptional(),
    maxOrderQuantity: limitField,
    maxOrderValue: limitField,
    valueCurrency: currencyField.nullable().exactOptional(),
    maxPriceDistance: limitField,
    maxPriceDifference: limitField,
    maxOpenQuantity: limitField,
    maxPosition: limitField,
    maxOpenOrders: z
      .int({ error: OPEN_ORDERS_MESSAGE })
      .min(1, OPEN_ORDERS_MESSAGE)
      .max(1_000_000, OPEN_ORDERS_MESSAGE)
      .nullable()
      .exactOptional(),
    venues: venueListField.nullable().exactOptional(),
    plan: planNameField.nullable().exactOptional().meta({
      description:
        'Copies the terms of this plan, apart from those in this change. Null leaves the plan, and keeps the copies. Needs an API key with `--funds`.',
    }),
    funds: choiceField(['cash']).nullable().exactOptional(),
    reservePercent: percentField.nullable().exactOptional(),
    stopWithdrawals: z
      .enum(['always', 'while_negative'], { error: 'must be "always"' })
      .transform((stop) => (stop === 'always' ? stop : null))
      .nullable()
      .exactOptional()
      .meta({
        description:
          '`while_negative` is the same as null: without margin, a negative balance always stops withdrawals.',
      }),
    margin: currencyField.nullable().exactOptional().meta({
      description: 'Excludes `funds`. Null also removes `closeOut`, `marginPrice` and `marginCheck`.',
    }),
    closeOut: z.boolean({ error: 'must be true or false' }).exactOptional().meta({
      description: 'Left out: true if this change turns `margin` on, and otherwise unchanged.',
    }),
    marginPrice: choiceField(['higher']).nullable().exactOptional(),
    marginRate: rateField.nullable().exactOptional(),
    marginCheck: choiceField(['strict']).nullable().exactOptional(),
    minMarginRate: rateField.nullable().exactOptional(),
    allowCloseOut: allowCloseOutField,
    exception: z.boolean().exactOptional().meta({
      description: 'True: the members of this change count instead of more general rules. Needs an account.',
    }),
    expected: expectedField('rule'),
    reason: reasonField,
    note: internalNoteField.exactOptional(),
  })
  .refine(({ maxPriceDifference, symbol }) => maxPriceDifference == null || symbol !== undefined, {
    path: ['maxPriceDifference'],
    error: 'needs a symbol, because each has prices of its own',
  })
  .superRefine((change, context) => {
    if (change.accountId !== undefined && change.symbol === undefined) return;
    for (const name of ACCOUNT_MEMBERS) {
      const hint = name === 'plan' ? '. Change the plan itself with "tekil plan set"' : '';
      if (change[name] != null)
        context.addIssue({ code: 'custom', path: [name], message: `needs an account and no symbol${hint}` });
    }
  })
  .refine(({ exception, accountId }) => exception !== true || accountId !== undefined, {
    path: ['exception'],
    error: 'needs an account',
  })
  .refine((change) => change.exception !== true || RULE_MEMBERS.some((name) => name in change), {
    path: ['exception'],
    error: 'needs a state or a limit',
  })
  .meta({
    id: 'TradingRuleChange',
    description: 'Members that are left out stay as they are. Null removes a limit.',
  });

export type TradingRuleChange = z.output<typeof tradingRuleChangeBody>;

const venueScopeField = venueField.exactOptional().meta({ description: 'Left out: all venues.' });

const KEEP_REDUCING = {
  description:
    'True: leaves out orders that can only reduce a position, the oldest that fit if they could do more together.',
};

/** The query of `GET /v1/operator/cancel-all`. */
export const openOrderQuery = z.strictObject({
  ...scopeFields,
  venue: venueScopeField,
  keepReducing: choiceField(['true', 'false'])
    .transform((text) => text === 'true')
    .exactOptional()
    .meta(KEEP_REDUCING),
});

/** Which open orders are meant. */
export interface OpenOrderScope extends z.output<typeof openOrderQuery> {
  readonly acceptedBefore?: string;
  readonly untilResumed?: boolean;
  readonly side?: Side;
}

export const cancelAllRequestBody = z
  .strictObject({
    ...scopeFields,
    venue: venueScopeField,
    keepReducing: z.boolean().exactOptional().meta(KEEP_REDUCING),
    acceptedBefore: timestampField.exactOptional().meta({
      description:
        'Cancels no order that is accepted at this time or later, for example the `changedAt` of a halt. The default, and the latest, is the time of the request.',
    }),
    untilResumed: z.boolean().exactOptional().meta({
      description:
        'Changes nothing: no order that is accepted after the request is cancelled. False is refused.',
    }),
    reason: reasonField,
  })
  .refine(({ untilResumed }) => untilResumed !== false, {
    path: ['untilResumed'],
    error:
      'must be true or left out, because no later order is cancelled; halt trading to keep new orders out',
  })
  .meta({ id: 'CancelAllRequest' });

export const openOrderCountBody = z
  .strictObject({
    openOrders: z.int().meta({ description: 'Orders that have not ended.' }),
    cancelsRequested: z
      .int()
      .meta({ description: 'Those for which the venue has not answered a cancel yet.' }),
    protectiveStops: z.int().meta({
      description: 'Those that are stop orders and protect a position. `keepReducing` leaves them out.',
    }),
  })
  .meta({ id: 'OpenOrderCount' });

export type OpenOrderCount = z.output<typeof openOrderCountBody>;

/** The input of `cancelAllWorkflow`. */
export interface CancelAllRequest extends OpenOrderScope {
  readonly sentBy: Sender;
}

/** One pass over all open orders. */
export interface CancelRound {
  readonly openOrders: number;
  /** Cancels that this pass requested. */
  readonly requested: number;
}
