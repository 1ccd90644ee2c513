import type { OpenDay } from '../../contracts/day-report';
import type { TradingDayEnd } from '../../domain/deadlines';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../domain/trading-day';
import { allRows, type Queryable } from '../pool';

const LISTED_DAYS = 30;

/** SQL for the last closed day of the account `a`. Closing a day also closes those before it. */
const CLOSED_UNTIL = `coalesce((select max(day) from day_reports r where r.account_id = a.account_id), '-infinity')`;

/** SQL for the next account with a recent trade, and the time of its first one. */
const nextTrader = (after: string): string => `
  select account_id, executed_at from fills where account_id > ${after} and executed_at >= ($2::timestamptz[])[1]
  order by account_id, executed_at limit 1`;

/** Lists the recent trading days that have ended, and on which an account has trades and isn't closed; oldest first. */
export function listOpenDays(queryable: Queryable, end: TradingDayEnd): Promise<OpenDay[]> {
  const today = tradingDayOf(Date.now(), end);
  const days = Array.from({ length: LISTED_DAYS }, (_, index) => nextDay(today, index - LISTED_DAYS));
  const startOf = (day: string): Date => new Date(startOfTradingDay(day, end));
  return allRows(queryable, {
    text: `
      with recursive traders (account_id, first_at) as (
        (${nextTrader(`''`)}) union all select next.* from traders t, lateral (${nextTrader('t.account_id')}) next
      ), a as materialized (
        select *, (select max(executed_at) from fills f where f.account_id = a.account_id) as last_at
        from (select *, ${CLOSED_UNTIL} as closed_until from traders a offset 0) a where closed_until < any ($1::date[])
      )
      select d.day::text as "day", count(*)::integer as "accounts"
      from unnest($1::date[], $2::timestamptz[], $3::timestamptz[]) as d (day, from_at, to_at)
      join a on a.closed_until < d.day and a.first_at < d.to_at and a.last_at >= d.from_at,
      lateral (select from fills f where f.account_id = a.account_id and f.executed_at >= d.from_at and f.executed_at < d.to_at
               order by f.executed_at limit 1) traded
      group by d.day order by d.day`,
    values: [days, days.map(startOf), days.map((day) => startOf(nextDay(day)))],
  });
}

/** Lists the accounts that have ever traded or had money, and for which a day is still to be closed. */
export async function listOpenAccounts(queryable: Queryable, day: string): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    text: `
      select account_id as "accountId" from (select account_id from positions union select account_id from balances offset 0) a
      where ${CLOSED_UNTIL} < $1::date order by account_id`,
    values: [day],
  });
  return rows.map(({ accountId }) => accountId);
}
