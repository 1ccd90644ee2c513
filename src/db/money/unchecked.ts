import { assert } from '../../domain/assert';
import { UNCHECKED } from '../../domain/plans';
import { firstRow } from '../pool';
import { reusedIfLarge } from '../reused';

/** The count reads whole tables. With more rows than this, it is reused. */
const MAX_ROWS_FOR_EACH_CALL = 10_000;
const MAX_NAMED_HOLDERS = 100;
const MAX_NAMED_DEBTORS = 500;

export interface Counted {
  readonly count: number;
  readonly accountIds: string[];
}

interface Counts {
  /** Holders of positions who aren't on the plan `unchecked`. */
  readonly withoutTerms: Counted;
  /** Accounts without margin: those with a negative balance, the lowest first, and then those whose positions no check has limited. */
  readonly possibleDebtors: Counted;
}

export const CHECKED_ACCOUNTS =
  'select account_id from trading_rules where margin_currency is not null or funds is not null';
export const ON_UNCHECKED_PLAN = `select account_id from trading_rules where plan = '${UNCHECKED}'`;

const counted = (table: string, order: string, limit: number): string => `json_build_object(
  'count', (select count(*) from ${table}), 'accountIds', array(select account_id from ${table} order by ${order} limit ${limit}))`;

/**
 * Counts the accounts that neither margin nor the cash check has limited. A list that fills kept up to date would cost each of them a
 * write. Of the other accounts' positions, it reads only the index.
 */
export const countUnchecked = reusedIfLarge<Counts>(async (pool) => {
  const row = await firstRow<Counts & { isLarge: boolean }>(pool, {
    text: `
      with held as (
        select account_id, symbol from (select account_id from positions group by account_id except ${CHECKED_ACCOUNTS}) a,
        lateral (select symbol from positions p where p.account_id = a.account_id and quantity <> 0 offset 0) p
      ), holders as (
        select account_id from held except ${ON_UNCHECKED_PLAN}
      ), debtors as (
        select account_id, min(balance) as balance
        from (
          select account_id, balance from balances b
          where balance < 0 and not exists (select from trading_rules r where r.account_id = b.account_id and margin_currency is not null)
          union all
          select account_id, 0 from held where symbol in (select symbol from instrument_terms where settlement in ('full', 'profit'))
        ) candidate group by account_id
      )
      select ${counted('holders', 'account_id', MAX_NAMED_HOLDERS)} as "withoutTerms",
             ${counted('debtors', 'balance, account_id', MAX_NAMED_DEBTORS)} as "possibleDebtors",
             exists (select from positions union all select from trading_rules union all select from balances
                     offset ${MAX_ROWS_FOR_EACH_CALL}) as "isLarge"`,
  });
  assert(row !== undefined, 'it selects one row');
  const { isLarge, ...result } = row;
  return { result, isLarge };
});
