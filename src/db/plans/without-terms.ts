import type { TradingRule } from '../../contracts/trading';
import { assert } from '../../domain/assert';
import { UNCHECKED } from '../../domain/plans';
import { IS_OPEN } from '../orders/open-orders';
import { allRows, firstRow, type Pool, type Queryable } from '../pool';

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
/** A count reads all positions and rules. With more rows than this, it is reused. */
const MAX_ROWS_FOR_EACH_CALL = 10_000;
const REUSE_MS = 60_000;

interface Holders {
  readonly count: number;
  readonly accountIds: string[];
}

const lastCounts = new WeakMap<Pool, { readonly holders: Holders; readonly atMs: number }>();

/** Counts those that hold positions. A list that fills kept up to date would cost each of them a write. */
export async function countHoldersWithoutTerms(pool: Pool, nowMs = performance.now()): Promise<Holders> {
  const last = lastCounts.get(pool);
  if (last !== undefined && nowMs - last.atMs < REUSE_MS) return last.holders;
  const row = await firstRow<Holders & { isLarge: boolean }>(pool, {
    text: `
      with found as (select account_id from positions where quantity <> 0 except ${WITH_TERMS})
      select (select count(*)::integer from found) as "count",
             array(select account_id from found order by account_id limit ${MAX_NAMED}) as "accountIds",
             exists (select from positions union all select from trading_rules offset ${MAX_ROWS_FOR_EACH_CALL}) as "isLarge"`,
  });
  assert(row !== undefined, 'it selects one row');
  const { isLarge, ...holders } = row;
  if (isLarge) lastCounts.set(pool, { holders, atMs: nowMs });
  return holders;
}
