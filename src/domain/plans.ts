import type { WITHDRAWAL_STOPS } from './trading-rules';

/** How an account gets the terms of its plan. They are copied into its own rule, where an operator can change them. */

/** The built-in plan, whose orders need neither money nor margin. */
export const UNCHECKED = 'unchecked';

export interface AccountTerms {
  readonly funds: 'cash' | null;
  readonly reservePercent: string | null;
  readonly stopWithdrawals: (typeof WITHDRAWAL_STOPS)[number] | null;
  readonly margin: string | null;
  readonly closeOut: boolean;
  readonly marginPrice: 'higher' | null;
  readonly marginCheck: 'strict' | null;
}

export const NO_TERMS: AccountTerms = {
  funds: null,
  reservePercent: null,
  stopWithdrawals: null,
  margin: null,
  closeOut: false,
  marginPrice: null,
  marginCheck: null,
};

export const TERM_NAMES = Object.keys(NO_TERMS) as readonly (keyof AccountTerms)[];

/** These say what kind of account a plan is for, and never change. */
export const FIXED_TERMS = ['margin', 'funds'] as const;

/** Picks the terms of a rule or a change. One that is left out isn't set. */
export function termsIn(source: object = {}): AccountTerms {
  return eachTerm((name) => Reflect.get(source, name) ?? NO_TERMS[name]);
}

function eachTerm(valueOf: (name: keyof AccountTerms) => unknown): AccountTerms {
  return { ...NO_TERMS, ...Object.fromEntries(TERM_NAMES.map((name) => [name, valueOf(name)])) };
}

export function joinedTerms({ stopWithdrawals: own }: AccountTerms, plan: AccountTerms): AccountTerms {
  return { ...plan, stopWithdrawals: own === 'always' ? own : (plan.stopWithdrawals ?? own) };
}

export interface Membership {
  readonly own: AccountTerms;
  /** The plan's terms when they were last copied. */
  readonly copied: AccountTerms;
}

/** Gives an account the plan's present value of each term in which it still has the old one. Repeating it changes nothing. */
export function followPlan({ own, copied }: Membership, plan: AccountTerms): Membership {
  // An account's own stop of withdrawals outlasts one for the whole plan.
  const keepsStop = own.stopWithdrawals !== null && own.stopWithdrawals !== copied.stopWithdrawals;
  return {
    own: eachTerm((name) => (own[name] === copied[name] ? plan : own)[name]),
    copied: keepsStop ? { ...plan, stopWithdrawals: copied.stopWithdrawals } : plan,
  };
}
