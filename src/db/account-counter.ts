import { assert } from '../domain/assert';
import { firstRow, type Pool } from './pool';
import { reusedIfLarge } from './reused';

/** A count reads whole tables. With more rows than this, it is reused. */
const MAX_ROWS_FOR_EACH_CALL = 10_000;

export interface Counted {
  readonly count: number;
  readonly accountIds: string[];
}

/** SQL for the accounts with an open position that meets a condition. For the `others`, who are most, it reads only the index. */
export const holdersExcept = (others: string, condition = 'true'): string => `
  select account_id from (select account_id from positions group by account_id except ${others}) a
  where exists (select from positions p where p.account_id = a.account_id and quantity <> 0 and ${condition} offset 0)`;

/** Returns a function that counts the rows of `found`, which selects `account_id` and `rank`, and names the first accounts. */
export function accountCounter(
  found: string,
  maxNamed: number,
): (pool: Pool, nowMs?: number) => Promise<Counted> {
  return reusedIfLarge(async (pool) => {
    const row = await firstRow<Counted & { isLarge: boolean }>(pool, {
      text: `
        with found as (${found})
        select (select count(*)::integer from found) as "count",
               array(select account_id from found order by rank, account_id limit ${maxNamed}) as "accountIds",
               exists (select from positions union all select from trading_rules union all select from balances
                       offset ${MAX_ROWS_FOR_EACH_CALL}) as "isLarge"`,
    });
    assert(row !== undefined, 'it selects one row');
    const { isLarge, ...result } = row;
    return { result, isLarge };
  });
}
