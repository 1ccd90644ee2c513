import type { TradingRule } from '../../contracts/trading';
import { UNCHECKED } from '../../domain/plans';
import { isOpen } from '../order-status';
import { allRows, type Pool, type Queryable } from '../pool';
import type { RuleRow } from '../trading/rule-members';
import { CHECKED_ACCOUNTS, countUnchecked, ON_UNCHECKED_PLAN, type Counted } from '../money/unchecked';

/** Accounts for which nobody has chosen margin, the cash check or the plan `unchecked`. has_terms.sql decides in the same way. */

export function hasTerms(rule: TradingRule | RuleRow | undefined): boolean {
  return (rule?.margin ?? rule?.funds) != null || rule?.plan === UNCHECKED;
}

/** Lists those that have traded or can trade. The key of an operator or an observer alone doesn't count. */
export async function listWithoutTerms(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      select account_id as "id" from api_keys where scope = 'trade' and revoked_at is null and coalesce(expires_at > now(), true)
      union all select account_id from trading_rules where opened_at is not null and closed_at is null
      union all select account_id from positions union all select account_id from balances
      union all select account_id from orders where ${isOpen('orders')}
      except ${CHECKED_ACCOUNTS} except ${ON_UNCHECKED_PLAN} order by 1`,
  });
  return rows.map(({ id }) => id);
}

/** Counts those that hold positions. */
export async function countHoldersWithoutTerms(pool: Pool, nowMs?: number): Promise<Counted> {
  return (await countUnchecked(pool, nowMs)).withoutTerms;
}
