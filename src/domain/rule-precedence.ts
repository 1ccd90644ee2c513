import { decimal } from './decimal';
import { TRADING_STATES, type OrderLimit, type TradingState } from './trading-rules';

/** The orders that a rule concerns. Null: all. */
export interface RuleScope {
  readonly accountId: string | null;
  readonly symbol: string | null;
}

export type RuleMember = 'state' | OrderLimit;

/** A limit that isn't set is null or absent. */
type Limits = Readonly<Partial<Record<OrderLimit, string | number | null | undefined>>>;

export interface ComparedRule extends RuleScope, Limits {
  readonly state: TradingState;
  readonly valueCurrency: string | null;
  /** The members that count instead of those of more general rules. */
  readonly exceptions: readonly string[];
}

/**
 * Finds the rules that count instead of a member of this one, for all or some of its orders. The database function
 * migrations/functions/combined_rule.sql decides about each order in the same way.
 */
export function findRivals<R extends ComparedRule>(rule: R, member: RuleMember, rules: readonly R[]): R[] {
  return rules.filter((other) => {
    if (
      other === rule ||
      !overlaps(other.accountId, rule.accountId) ||
      !overlaps(other.symbol, rule.symbol)
    ) {
      return false;
    }
    const common = { accountId: rule.accountId ?? other.accountId, symbol: rule.symbol ?? other.symbol };
    if (isOverridden(other, member, common, rules)) return false;
    const isException = other.exceptions.includes(member) && isMoreSpecific(other, rule);
    return isException || isStricter(other, rule, member);
  });
}

function overlaps(a: string | null, b: string | null): boolean {
  return a === null || b === null || a === b;
}

/** True if another rule for these orders has an exception from this one. */
function isOverridden(
  rule: ComparedRule,
  member: RuleMember,
  { accountId, symbol }: RuleScope,
  rules: readonly ComparedRule[],
): boolean {
  return rules.some(
    (other) =>
      other.exceptions.includes(member) &&
      isMoreSpecific(other, rule) &&
      (other.accountId === null || other.accountId === accountId) &&
      (other.symbol === null || other.symbol === symbol),
  );
}

/** The account decides before the symbol. */
function isMoreSpecific(a: RuleScope, b: RuleScope): boolean {
  if (a.accountId !== b.accountId) return b.accountId === null;
  return a.symbol !== null && b.symbol === null;
}

function isStricter(a: ComparedRule, b: ComparedRule, member: RuleMember): boolean {
  if (member === 'state') return TRADING_STATES.indexOf(a.state) > TRADING_STATES.indexOf(b.state);
  const [limit, other] = [a[member], b[member]];
  if (limit == null || other == null) return limit != null;
  if (member === 'maxOrderValue' && a.valueCurrency !== b.valueCurrency) return true;
  return decimal(String(limit)).lt(String(other));
}
