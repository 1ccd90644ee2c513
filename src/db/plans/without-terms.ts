import type { TradingRule } from '../../contracts/trading';
import { UNCHECKED } from '../../domain/plans';
import { accountCounter, holdersExcept } from '../account-counter';
import { IS_OPEN } from '../orders/open-orders';
import { allRows, type Queryable } from '../pool';

/** Accounts for which nobody has chosen margin, the cash check or the plan `unchecked`. combined_rule.sql decides in the same way. */

const WITH_TERMS = `
  select account_id from trading_rules where margin_currency is not null or funds is not null or plan = '${UNCHECKED}'`;

export function hasTerms(rule: TradingRule | undefined): boolean {
  return (rule?.margin ?? rule?.funds) !== undefined || rule?.plan === UNCHECKED;
}

/** Lists those that have traded or can trade. The key of an operator or an observer alone doesn't count. */
export async function listWithoutTerms(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      select account_id as "id" from api_keys where scope = 'trade' and revoked_at is null and coalesce(expires_at > now(), true)
      union all select account_id from positions union all select account_id from balances
      union all select account_id from orders where ${IS_OPEN}
      except ${WITH_TERMS} order by 1`,
  });
  return rows.map(({ id }) => id);
}

const MAX_NAMED = 100;

/** Counts those that hold positions. A list that fills kept up to date would cost each of them a write. */
export const countHoldersWithoutTerms = accountCounter(
  `select account_id, 0 as rank from (${holdersExcept(WITH_TERMS)}) holder`,
  MAX_NAMED,
);
