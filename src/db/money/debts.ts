import type { Debtor } from '../../contracts/firm';
import { countUnchecked } from './unchecked';
import { allRows, type Pool } from '../pool';
import { inTransaction } from '../transaction';

/** Accounts without margin have no stored level, so their debts are found by valuing them. */

/** Lists those whose equity is negative or unknown. `skipped` counts the accounts beyond the bound. */
export async function findDebtsWithoutMargin(pool: Pool): Promise<{ debtors: Debtor[]; skipped: number }> {
  const { count, accountIds } = (await countUnchecked(pool)).possibleDebtors;
  if (count === 0) return { debtors: [], skipped: 0 };
  const statement = {
    // An account whose money has never moved has no currency, so it takes that of a position.
    text: `
      select a.id as "accountId", coalesce(v.currency, held.currency) as "currency",
             trim_scale(coalesce(v.equity, held.equity))::text as "equity"
      from unnest($1::text[]) a (id), lateral (select currency, equity from value_account(a.id, false) offset 0) v, lateral (
        select min(own) as currency, nullif(sum(coalesce(converted(p.equity, x.price, x.divides), 'NaN')), 'NaN') as equity
        from (select p.currency, p.equity, min(p.currency) over () as own
              from valued_positions(a.id, false, 'price', null, null) p where v.currency is null) p
        left join lateral exchange_rate(p.currency, own) x on true) held
      where coalesce(v.equity, held.equity) >= 0 is not true
        and not exists (select from trading_rules r where r.account_id = a.id and margin_currency is not null offset 0)`,
    values: [accountIds],
  };
  const debtors = await inTransaction(pool, (connection) => allRows<Debtor>(connection, statement), {
    readsByKey: true,
  });
  return { debtors, skipped: count - accountIds.length };
}
