import type { PeriodProfit } from '../../contracts/operator-views';
import type { DailyProfit } from '../../contracts/position-api';
import type { TradingDayEnd } from '../../domain/deadlines';
import { nextDay, startMinute } from '../../domain/trading-day';
import { decimal, decimalText, type Decimal } from '../../domain/decimal';
import { profitText } from '../../domain/settlement';
import { findTerms, multiplierOf } from '../money/terms';
import { allRows, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';
import { findPositionsByTrade } from './day-positions';
import { findPosition, type PositionKey } from './positions';

export interface ProfitFilter {
  readonly accountId: string;
  /** When the days end. */
  readonly dayEnd: TradingDayEnd;
  /** The first and the last day. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** Only rows that follow this one in the list. */
  readonly after?: Pick<DailyProfit, 'day' | 'symbol'> | undefined;
  readonly limit: number;
}

export const UTC_DAYS: TradingDayEnd = { minuteOfDay: 0, timeZone: 'UTC' };

/** The changes of the account `$1`, from one that is before the day `$2` in every time zone. */
const CHANGES_SINCE = `
  select c.* from positions p, lateral (
    select * from position_changes
    where (account_id, symbol) = (p.account_id, p.symbol) and sequence >= coalesce((
      select sequence from position_changes where (account_id, symbol) = (p.account_id, p.symbol) and recorded_at < $2::date - 3
      order by sequence desc limit 1), 0) offset 0) c
  where p.account_id = $1::text`;

/** Lists the realised profit of each day and symbol in which a position changed, the latest day first. */
export async function listDailyProfits(queryable: Queryable, filter: ProfitFilter): Promise<DailyProfit[]> {
  return allRows<DailyProfit>(queryable, {
    text: `
      select day::text as "day", symbol as "symbol", trim_scale(profit * ${multiplierOf('profits.symbol')})::text as "realisedProfit"
      from (select day, symbol, total - lag(total, 1, 0::numeric) over (partition by symbol order by day) as profit
            from (select distinct on (symbol, day) symbol, (recorded_at at time zone $7::text - $8::integer * interval '1 minute')::date as day,
                         realised_profit as total
                  from (${CHANGES_SINCE}) c
                  order by symbol, day, sequence desc) totals) profits
      where ($2::date is null or day >= $2::date) and ($3::date is null or day <= $3::date)
        and ($4::date is null or day < $4::date or (day = $4::date and symbol > $5::text))
      order by profits.day desc, profits.symbol limit $6::integer`,
    values: [
      filter.accountId,
      filter.from,
      filter.to,
      filter.after?.day,
      filter.after?.symbol,
      filter.limit,
      filter.dayEnd.timeZone,
      startMinute(filter.dayEnd),
    ],
  });
}

/**
 * Lists the realised profit of each trading day and symbol by the time of the trades, the latest day first. What arrives late
 * changes the day to which it belongs.
 */
export async function listProfitsByTrade(
  queryable: Queryable,
  { accountId, dayEnd, from, to }: Required<Pick<ProfitFilter, 'accountId' | 'dayEnd'>> & DaySpan,
): Promise<DailyProfit[]> {
  const days = [from];
  while (days.at(-1) !== to) days.push(nextDay(days.at(-1) ?? from));
  const { startOf, endOf } = await findTradingDays(queryable, dayEnd);
  const endsMs = [startOf(from), ...days.map(endOf)];
  const profits: DailyProfit[] = [];
  const symbols = await listTradedSymbols(queryable, accountId, endsMs);
  const terms = await findTerms(queryable, symbols);
  for (const symbol of symbols) {
    const positions = await findPositionsByTrade(queryable, { accountId, symbol }, endsMs);
    days.forEach((day, index) => {
      const [before, after] = [positions[index], positions[index + 1]];
      if (before === undefined || after === undefined || before === after) return;
      const profit = after.realisedProfit - before.realisedProfit;
      profits.push({ day, symbol, realisedProfit: profitText(profit, terms.get(symbol)?.multiplier) });
    });
  }
  const key = ({ day, symbol }: DailyProfit): string => `${day} ${symbol}`;
  return profits.toSorted((a, b) => (a.day === b.day ? (key(a) < key(b) ? -1 : 1) : a.day < b.day ? 1 : -1));
}

interface DaySpan {
  readonly from: string;
  readonly to: string;
}

/** Lists the symbols in which something happened between the first and the last of these times. */
async function listTradedSymbols(
  queryable: Queryable,
  accountId: string,
  timesMs: readonly number[],
): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      select symbol from fills
      where account_id = $1::text and executed_at >= $2::timestamptz and executed_at < $3::timestamptz
      union
      select symbol from position_adjustments
      where account_id = $1::text and effective_at >= $2::timestamptz and effective_at < $3::timestamptz
      order by 1`,
    values: [accountId, new Date(timesMs[0] ?? 0), new Date(timesMs.at(-1) ?? 0)],
  });
  return rows.map(({ symbol }) => symbol);
}

export interface PeriodFilter {
  readonly from: string;
  /** Now, if it is undefined. */
  readonly to?: string | undefined;
  readonly accountId?: string | undefined;
  /** Only positions that follow this one in the list. */
  readonly afterAccount?: string | undefined;
  readonly afterSymbol?: string | undefined;
  readonly limit: number;
}

/** Lists what each position has realised in a period. Positions that haven't changed since its beginning are left out. */
export async function listPeriodProfits(queryable: Queryable, filter: PeriodFilter): Promise<PeriodProfit[]> {
  const totalBefore = (time: string): string => `(
    select c.realised_profit from position_changes c
    where c.account_id = p.account_id and c.symbol = p.symbol and c.recorded_at < ${time}
    order by c.sequence desc limit 1)`;
  return allRows<PeriodProfit>(queryable, {
    text: `
      select p.account_id as "accountId", p.symbol as "symbol",
             trim_scale((case when $2::timestamptz is null then p.realised_profit
                             else coalesce(${totalBefore('$2::timestamptz')}, 0) end
                        - coalesce(${totalBefore('$1::timestamptz')}, 0)) * ${multiplierOf('p.symbol')})::text as "realisedProfit"
      from positions p
      where p.updated_at >= $1::timestamptz and ($3::text is null or p.account_id = $3::text)
        and ($4::text is null or (p.account_id, p.symbol) > ($4::text, $5::text))
      order by p.account_id, p.symbol limit $6::integer`,
    values: [filter.from, filter.to, filter.accountId, filter.afterAccount, filter.afterSymbol, filter.limit],
  });
}

/** The same by the time of the trades, as in the report of a day. */
export async function listPeriodProfitsByTrade(
  queryable: Queryable,
  filter: PeriodFilter,
): Promise<PeriodProfit[]> {
  const profits: PeriodProfit[] = [];
  for (const { accountId, symbol } of await listPeriodProfits(queryable, filter)) {
    const key = { accountId, symbol };
    const profit = (await findTotal(queryable, key, filter.to)).minus(
      await findTotal(queryable, key, filter.from),
    );
    profits.push({ ...key, realisedProfit: decimalText(profit) });
  }
  return profits;
}

/** The realised profit of a position's trades before a time. Without a time, no fill has to be read. */
async function findTotal(
  queryable: Queryable,
  key: PositionKey,
  before: string | undefined,
): Promise<Decimal> {
  const row = await findPosition(queryable, key);
  if (before === undefined) return decimal(row?.realisedProfit ?? '0');
  const [position] = await findPositionsByTrade(queryable, key, [Date.parse(before)]);
  return decimal(profitText(position?.realisedProfit ?? 0n, row?.multiplier));
}
