import type { OpenDay } from '../../contracts/day-report';
import type { TradingDayEnd } from '../../domain/deadlines';
import { nextDay } from '../../domain/trading-day';
import { allRows, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';

const LISTED_DAYS = 30;

/** SQL for the last closed day of the account `a`. Closing a day also closes those before it. */
const CLOSED_UNTIL = `coalesce((select max(day) from day_reports r where r.account_id = a.account_id), '-infinity')`;

/** SQL for the last account with a recent trade, and its last day. `$2` has the starts of the days, which are numbered from 1. */
const lastTrader = (condition: string): string => `
  select account_id, width_bucket(executed_at, $2::timestamptz[]) from fills where ${condition} and executed_at >= ($2::timestamptz[])[1]
  order by account_id desc, executed_at desc limit 1`;

/** Lists the recent trading days that have ended, and on which an account has trades and isn't closed; oldest first. */
export async function listOpenDays(queryable: Queryable, end: TradingDayEnd): Promise<OpenDay[]> {
  const bounds = await findTradingDays(queryable, end);
  const today = bounds.dayOf(Date.now());
  const days = Array.from({ length: LISTED_DAYS }, (_, index) => nextDay(today, index - LISTED_DAYS));
  const startOf = (day: string): Date => new Date(bounds.startOf(day));
  return allRows(queryable, {
    text: `
      with recursive traders (account_id, last) as (
        (${lastTrader('true')}) union all select next.* from traders t, lateral (${lastTrader('account_id < t.account_id')}) next
      ), traded (account_id, closed, n) as (
        select account_id, greatest(${CLOSED_UNTIL}, $1::date) - $1::date, last from traders a
        union all
        select account_id, closed, (
          select width_bucket(max(executed_at), $2::timestamptz[]) from fills f
          where f.account_id = t.account_id and executed_at < ($2::timestamptz[])[n])
        from traded t where n > closed + 1
      )
      select ($1::date + n)::text as "day", count(*)::integer as "accounts"
      from traded where n > closed and n <= ${LISTED_DAYS} group by n order by n`,
    values: [nextDay(today, -1 - LISTED_DAYS), [...days, today].map(startOf)],
  });
}

/** Lists a page of the accounts that have ever traded or had money, and for which a day is still to be closed. */
export async function listOpenAccounts(
  queryable: Queryable,
  day: string,
  { after, limit }: { readonly after: string; readonly limit: number },
): Promise<string[]> {
  const next = (table: string): string =>
    `(select account_id from ${table} where account_id > f.account_id order by account_id limit 1)`;
  const rows = await allRows<{ accountId: string }>(queryable, {
    text: `
      with recursive found (account_id) as (
        select $2::text union all select least(${next('positions')}, ${next('balances')}) from found f where account_id is not null)
      select account_id as "accountId" from found a where account_id <> $2::text and ${CLOSED_UNTIL} < $1::date limit $3::integer`,
    values: [day, after, limit],
  });
  return rows.map(({ accountId }) => accountId);
}
