import { decimal } from './decimal';
import { TERM_NAMES, termsIn, UNCHECKED, type AccountTerms } from './plans';
import type { ComparedRule, RuleScope } from './rule-precedence';
import { ORDER_LIMITS, TRADING_STATES, type OrderLimit, type TradingState } from './trading-rules';

/** Decides which members of a rule's change can raise what an account may spend or withdraw. A state and the venues never do. */

type Amount = string | number | null | undefined;

type Optional<T> = { readonly [Name in keyof T]?: T[Name] | undefined };

interface MarginMembers extends AccountTerms {
  readonly plan: string | null;
  readonly marginRate: string | null;
  readonly minMarginRate: string | null;
}

type Rule = ComparedRule & Optional<MarginMembers>;

interface Change extends Optional<MarginMembers>, Optional<Record<OrderLimit, Amount>>, Optional<RuleScope> {
  readonly valueCurrency?: string | null;
  readonly exception?: boolean;
}

/**
 * Names the members that loosen a rule, or may do so.
 * @param rules those that apply to all orders of the change's scope, the more general ones first
 */
export function findLoosened(change: Change, rules: readonly Rule[]): string[] {
  const { accountId = null, symbol = null } = change;
  const current = rules.find((rule) => rule.accountId === accountId && rule.symbol === symbol);
  const general = rules.filter((rule) => rule !== current);
  const [before, after] = [termsIn(current), termsIn({ ...current, ...change })];
  const { marginRate = null, minMarginRate = null, plan } = current ?? {};
  const isLooser: Readonly<Record<string, boolean>> = {
    ...Object.fromEntries(ORDER_LIMITS.map((name) => [name, loosensLimit(name, change, current, general)])),
    ...Object.fromEntries(
      TERM_NAMES.map((name) => [
        name,
        before[name] !== after[name] && loosensTerm(name, before, after, plan),
      ]),
    ),
    plan: change.plan !== undefined,
    // Without a rate of its own, a rule has those of the instruments, which may be higher or lower.
    marginRate:
      change.marginRate !== undefined &&
      (marginRate === null ? change.marginRate !== null : isBelow(change.marginRate, marginRate)),
    minMarginRate: change.minMarginRate !== undefined && isBelow(change.minMarginRate, minMarginRate),
  };
  return Object.keys(isLooser).filter((name) => isLooser[name]);
}

/** True unless a state allows orders that the present one refuses. */
export function isAsStrict(state: TradingState, present: TradingState = 'ACTIVE'): boolean {
  return TRADING_STATES.indexOf(state) >= TRADING_STATES.indexOf(present);
}

/** True if a change allows nothing that the rules forbid, so that it undoes nobody's restriction. */
export function onlyTightens(
  change: Change & { readonly state?: TradingState; readonly venues?: unknown },
  rules: readonly Rule[],
): boolean {
  const { accountId = null, symbol = null, state, exception = false, venues } = change;
  const current = rules.find((rule) => rule.accountId === accountId && rule.symbol === symbol);
  const keepsState =
    state === undefined || state === 'HALTED' || (!exception && isAsStrict(state, current?.state));
  return keepsState && venues === undefined && findLoosened(change, rules).length === 0;
}

/** Null counts as 0. */
function isBelow(one: string | null, other: string | null): boolean {
  return decimal(one ?? '0').lt(other ?? '0');
}

function loosensTerm(
  name: keyof AccountTerms,
  before: AccountTerms,
  after: AccountTerms,
  plan: Rule['plan'],
): boolean {
  switch (name) {
    case 'margin':
      return true;
    case 'funds':
      // An account without terms can spend nothing, so its first terms give it something.
      return after.funds === null || plan !== UNCHECKED;
    case 'reservePercent':
      return isBelow(after.reservePercent, before.reservePercent);
    case 'stopWithdrawals':
      return before.stopWithdrawals !== null && after.stopWithdrawals !== 'always';
    case 'closeOut':
      return !after.closeOut;
    case 'marginPrice':
    case 'marginCheck':
      return after[name] === null;
  }
}

function loosensLimit(
  name: OrderLimit,
  change: Change,
  current: Rule | undefined,
  general: readonly Rule[],
): boolean {
  const isGiven = change[name] !== undefined;
  const wasException = current?.exceptions.includes(name) === true;
  const isException = isGiven ? change.exception === true : wasException;
  const changed = { valueCurrency: null, ...current, ...change };
  // An exception also overrides the rules of single symbols, and those that are set later.
  if (isException && !wasException) return true;
  if (current?.[name] == null) return false;
  // When an exception ends, the more general rules count again.
  const returning = wasException && !isException ? countingFor(name, general) : [];
  return ![changed, ...returning].some(
    (rule) =>
      rule[name] != null &&
      (name !== 'maxOrderValue' || rule.valueCurrency === current.valueCurrency) &&
      decimal(String(rule[name])).lte(String(current[name])),
  );
}

/** Leaves out the rules that an exception overrides. */
function countingFor(name: OrderLimit, rules: readonly Rule[]): readonly Rule[] {
  return rules.slice(
    Math.max(
      0,
      rules.findLastIndex(({ exceptions }) => exceptions.includes(name)),
    ),
  );
}
