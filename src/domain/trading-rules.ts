import type { Quote } from './price';

/** What is allowed for new orders, from the least strict. REDUCE_ONLY: only orders that make a position smaller. */
export const TRADING_STATES = ['ACTIVE', 'REDUCE_ONLY', 'HALTED'] as const;

export type TradingState = (typeof TRADING_STATES)[number];

/** The limits of a trading rule. To add one, see docs/recipes.md. */
export const ORDER_LIMITS = [
  'maxOrderQuantity',
  'maxOrderValue',
  'maxPriceDistance',
  'maxPriceDifference',
  'maxOpenQuantity',
  'maxPosition',
  'maxOpenOrders',
] as const;

export type OrderLimit = (typeof ORDER_LIMITS)[number];

/** What a plan takes of a trading rule, for all symbols or for one. */
export const PLAN_LIMITS = [...ORDER_LIMITS, 'valueCurrency'] as const;

export type PlanLimit = (typeof PLAN_LIMITS)[number];

/** What an account with the cash check lacks for an order. */
interface Shortage {
  readonly code: 'INSUFFICIENT_FUNDS';
  /** Null if it lacks the position that it wants to sell. The amounts are then quantities. */
  readonly currency: string | null;
  /** Null if the quantity or the price isn't known. */
  readonly required: string | null;
  readonly available: string;
  readonly allowedQuantity: string;
  /** The symbols with a doubtful price on which the margin depends. They belong in the text, and are no member of the answer. */
  readonly reason?: string;
}

/** The rule that an order would break, as the database functions `check_order` and `route_order` return it. */
export type BrokenRule =
  | {
      readonly code: 'INVALID_FOR_SYMBOL';
      readonly rule: keyof typeof INSTRUMENT_RULES | 'symbol';
      readonly expected: string | null;
      /** The quantity that would close the position; null if there is none, or if it would be refused as well. */
      readonly allowedQuantity: string | null;
    }
  | Shortage
  | { readonly code: 'TRADING_HALTED'; readonly reason: string }
  | { readonly code: 'VENUE_UNAVAILABLE'; readonly reason: string }
  | {
      readonly code: 'VENUE_REQUIRED';
      /** What an order can close at each venue. */
      readonly venues: readonly { readonly venue: string; readonly quantity: string }[];
      /** Why other venues that hold a part can't take an order. */
      readonly reason?: string;
    }
  | { readonly code: 'REDUCE_ONLY'; readonly reason: string; readonly allowedQuantity: string }
  /** A margin account can't be valued, and `reason` is what is missing. */
  | { readonly code: 'NO_QUOTE'; readonly reason: string; readonly allowedQuantity: string }
  | {
      readonly code: 'LIMIT_EXCEEDED';
      readonly limit: OrderLimit;
      /** Decimal text. */
      readonly maximum: string;
      /** What the order would make of it; null if its value isn't known. */
      readonly value: string | null;
      /** The largest quantity that would be accepted, with the same price. */
      readonly allowedQuantity: string;
    };

/** The value of an order in the currency of a limit depends on the quote of another symbol, which the check doesn't have. */
export interface UnquotedValue {
  readonly code: 'UNQUOTED';
  readonly symbol: string;
}

/** The quotes of other symbols than the order's. Null if a symbol can't be traded now. */
export type OtherQuotes = Readonly<Record<string, Quote | null>>;

/** What an order of an instrument must fulfil, followed by the instrument's value. */
const INSTRUMENT_RULES = {
  lotSize: 'quantity must be a multiple of',
  tickSize: 'limitPrice must be a multiple of',
  stopTickSize: 'stopPrice must be a multiple of',
  stopOrders: 'stopPrice is not possible for this order; the venue takes these stop orders:',
  minQuantity: 'quantity must be at least',
  maxQuantity: 'quantity must be at most',
  tradingHours: 'the symbol can be traded',
  settlement: 'an account with the cash check can only trade symbols whose settlement is',
  marginRate: 'a margin account can only trade symbols that have a margin rate and the settlement',
  holiday: "the symbol can't be traded",
} as const;

export function describeBrokenRule(rule: BrokenRule): string {
  switch (rule.code) {
    case 'INVALID_FOR_SYMBOL':
      return describeInvalid(rule);
    case 'INSUFFICIENT_FUNDS':
      return describeShortage(rule);
    case 'TRADING_HALTED':
      return `trading is halted: ${rule.reason}`;
    case 'VENUE_UNAVAILABLE':
      return `no venue can take the order: ${rule.reason}`;
    case 'VENUE_REQUIRED': {
      const parts = rule.venues.map(({ venue, quantity }) => `${quantity} at ${venue}`).join(', ');
      const others = rule.reason === undefined ? '' : `; ${rule.reason}`;
      return `no single venue holds enough of the position (${parts}); send an order for each, with its venue${others}`;
    }
    case 'REDUCE_ONLY':
      return `only orders that reduce a position are accepted${upTo(rule)}: ${rule.reason}`;
    case 'NO_QUOTE':
      return `the account's margin can't be calculated without ${rule.reason}${upTo(rule)}`;
    case 'LIMIT_EXCEEDED':
      return describeExcess(rule);
  }
}

function describeExcess(rule: Extract<BrokenRule, { code: 'LIMIT_EXCEEDED' }>): string {
  const value =
    rule.value === null
      ? 'the value of this order is not known'
      : `with this order it would be ${rule.value}`;
  return `${rule.limit} is ${rule.maximum}, and ${value}${upTo(rule)}`;
}

function describeInvalid({
  rule,
  expected,
  allowedQuantity: closing,
}: Extract<BrokenRule, { code: 'INVALID_FOR_SYMBOL' }>): string {
  const exception = closing === null ? '' : `; ${closing} would close the position and be accepted`;
  return rule === 'symbol'
    ? `this symbol can't be traded${exception}`
    : `${INSTRUMENT_RULES[rule]} ${expected}${exception}`;
}

function describeShortage(shortage: Shortage): string {
  const { currency, required, available, reason = null } = shortage;
  const has = `${available} ${currency ?? 'of the position'} is available${describeDoubt(reason)}`;
  return required === null ? has : `${has}, and the order needs ${required}${upTo(shortage)}`;
}

/** Ends a sentence about what is available. It is empty without a doubt. */
export function describeDoubt(symbols: string | null): string {
  return symbols === null ? '' : ` while the price of ${symbols} is doubtful`;
}

function upTo({ allowedQuantity }: { readonly allowedQuantity: string }): string {
  return allowedQuantity === '0' ? '' : `; up to ${allowedQuantity} is possible`;
}
