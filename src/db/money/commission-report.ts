import type { DayCommissions, ReportPeriod } from '../../contracts/commissions';
import type { TradingDayEnd } from '../../domain/deadlines';
import { COMMISSION_SOURCE } from '../../domain/money';
import { nextDay } from '../../domain/trading-day';
import { allRows, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';

const DAY_MS = 86_400_000;

/** Adds up the commissions of a period by account, currency and the trading day of their fills. */
export async function listCommissions(
  queryable: Queryable,
  { from, to, accountId }: ReportPeriod,
  end: TradingDayEnd,
  {
    after,
    limit,
  }: { readonly after?: Omit<DayCommissions, 'commissions'> | undefined; readonly limit: number },
): Promise<DayCommissions[]> {
  const days = (Date.parse(to) - Date.parse(from)) / DAY_MS + 1;
  const { startOf } = await findTradingDays(queryable, end);
  const starts = Array.from({ length: days + 1 }, (_, index) => new Date(startOf(nextDay(from, index))));
  return allRows(queryable, {
    text: `
      select b.account_id as "accountId", b.currency as "currency", to_char(d.day, 'YYYY-MM-DD') as "day",
             trim_scale(d.amount)::text as "commissions"
      from balances b, lateral (
        select $2::date + width_bucket(e.occurred_at, $3::timestamptz[]) - 1 as day, sum(e.amount) as amount
        from money_entries e
        where e.account_id = b.account_id and e.currency = b.currency and e.source = '${COMMISSION_SOURCE}'
          and e.occurred_at >= $4::timestamptz and e.occurred_at < $5::timestamptz
        group by 1) d
      where b.commissions is not null and ($1::text is null or b.account_id = $1::text)
        and (b.account_id, b.currency) >= ($6::text, $7::text)
        and (b.account_id, b.currency, d.day) > ($6::text, $7::text, $8::date)
      order by b.account_id, b.currency, d.day limit $9::integer`,
    values: [
      ...[accountId, from, starts, starts[0], starts.at(-1)],
      ...[after?.accountId ?? '', after?.currency ?? '', after?.day ?? from, limit],
    ],
  });
}
