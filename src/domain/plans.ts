/** How an account gets the terms of its plan. They are copied into its own rule, where an operator can change them. */

/** The built-in plan, whose orders need neither money nor margin. */
export const UNCHECKED = 'unchecked';

export interface AccountTerms {
  readonly funds: 'cash' | null;
  readonly reservePercent: string | null;
  readonly stopWithdrawals: 'always' | null;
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

/** Picks the terms of a rule, a change or an audit entry. One that is left out isn't set. An old entry's weaker stop is none. */
export function termsIn(source: object = {}): AccountTerms {
  const terms = membersIn(source);
  return terms.stopWithdrawals === 'always' ? terms : { ...terms, stopWithdrawals: null };
}

function membersIn(source: object): AccountTerms {
  return eachTerm((name) => Reflect.get(source, name) ?? NO_TERMS[name]);
}

function eachTerm(valueOf: (name: keyof AccountTerms) => unknown): AccountTerms {
  return { ...NO_TERMS, ...Object.fromEntries(TERM_NAMES.map((name) => [name, valueOf(name)])) };
}

/** A change that turns margin on also turns the close-out on, unless it says otherwise. */
export function withCloseOut<T extends Partial<Pick<AccountTerms, 'margin' | 'closeOut'>>>(
  change: T,
  current: object | undefined,
): T {
  const turnsMarginOn = change.margin != null && termsIn(current).margin === null;
  return turnsMarginOn ? { ...change, closeOut: change.closeOut ?? true } : change;
}

export function joinedTerms({ stopWithdrawals: own }: AccountTerms, plan: AccountTerms): AccountTerms {
  return { ...plan, stopWithdrawals: own ?? plan.stopWithdrawals };
}

/** The terms that a plan can change, and that an account can have of its own. */
export const FOLLOWED_TERMS = TERM_NAMES.filter((name) => !FIXED_TERMS.some((fixed) => fixed === name));

/** The source of a term that no change of the plan reaches. */
export const OWN = 'own';

/** Where each term of an account comes from: `OWN`, or else the plan's value when it was last copied. */
export type Sources = Readonly<Record<keyof AccountTerms, string | boolean | null>>;

export interface Membership {
  readonly terms: AccountTerms;
  readonly sources: Sources;
}

interface StoredMember {
  readonly plan?: unknown;
  readonly sources?: object | null;
}

/** True if the account is on a plan that has terms. */
export function followsPlan({ plan }: StoredMember): boolean {
  return plan != null && plan !== UNCHECKED;
}

/** Reads an account's rule. Version 0.7.0 has stored no `OWN`, so a term that differs from its source is the account's own, too. */
export function membershipOf(rule: StoredMember = {}): Membership {
  const terms = termsIn(rule);
  const stored: Sources = followsPlan(rule) ? membersIn(rule.sources ?? {}) : NO_TERMS;
  const sourceOf = (name: keyof AccountTerms): unknown => {
    const [value, source] = [terms[name], stored[name]];
    if (!FOLLOWED_TERMS.includes(name)) return source;
    if (name === 'stopWithdrawals' && value === null) return source === OWN ? null : source;
    return value === source ? source : OWN;
  };
  return { terms, sources: eachTerm(sourceOf) };
}

export function ownTermsOf({ sources }: Membership): string[] {
  return FOLLOWED_TERMS.filter((name) => sources[name] === OWN);
}

/** Joining replaces all terms of an account, but lifts no stop of withdrawals. */
export function joinPlan(member: Membership, plan: AccountTerms): Membership {
  const terms = joinedTerms(member.terms, plan);
  const isOwn = terms.stopWithdrawals !== plan.stopWithdrawals || member.sources.stopWithdrawals === OWN;
  return { terms, sources: isOwn ? { ...plan, stopWithdrawals: OWN } : plan };
}

/**
 * Returns the sources after an operator has set some terms. One that is changed to the plan's value follows the plan again, but one that is
 * only sent again stays the account's own. A stop of withdrawals is always its own, and a lifted one never is.
 */
export function sourcesAfter({ terms, sources }: Membership, change: object, plan: AccountTerms): Sources {
  const given = termsIn(change);
  return eachTerm((name) => {
    if (!FOLLOWED_TERMS.includes(name)) return plan[name];
    if (!(name in change)) return sources[name];
    if (name === 'stopWithdrawals') return given[name] === null ? plan[name] : OWN;
    const staysOwn = sources[name] === OWN && given[name] === terms[name];
    return staysOwn || given[name] !== plan[name] ? OWN : plan[name];
  });
}

/** Gives an account each term that its plan has changed, unless it has its own. Repeating it changes nothing. */
export function followPlan({ terms, sources }: Membership, plan: AccountTerms): Membership {
  const due = FOLLOWED_TERMS.filter((name) => sources[name] !== OWN && sources[name] !== plan[name]);
  const copies = Object.fromEntries(due.map((name) => [name, plan[name]]));
  return { terms: { ...terms, ...copies }, sources: { ...sources, ...copies } };
}
