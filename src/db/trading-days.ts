import type { TradingDayEnd } from '../domain/deadlines';
import { tradingDays, type TradingDays } from '../domain/trading-day';
import { firstRow, type Queryable } from './pool';

/** A day has one end: that of its night, or else the one that order-worker's setting gives it. */

const STORED_END = `(select json_build_object('minuteOfDay', minute_of_day, 'timeZone', time_zone) from trading_day_end)`;

/** Stores order-worker's setting. It writes nothing if that is unchanged. */
export async function storeDayEnd(
  queryable: Queryable,
  { minuteOfDay, timeZone }: TradingDayEnd,
): Promise<void> {
  await queryable.query({
    text: `
      insert into trading_day_end (minute_of_day, time_zone)
      select $1::integer, $2::text except select minute_of_day, time_zone from trading_day_end
      on conflict on constraint trading_day_end_pkey do update set minute_of_day = excluded.minute_of_day, time_zone = excluded.time_zone`,
    values: [minuteOfDay, timeZone],
  });
}

/** @param own the caller's setting, which only counts until an order-worker has stored one */
export async function findDayEnd(queryable: Queryable, own: TradingDayEnd): Promise<TradingDayEnd> {
  const row = await firstRow<{ end: TradingDayEnd | null }>(queryable, {
    text: `select ${STORED_END} as "end"`,
  });
  return row?.end ?? own;
}

/** @param own as for `findDayEnd` */
export async function findTradingDays(queryable: Queryable, own: TradingDayEnd): Promise<TradingDays> {
  const row = await firstRow<{ end: TradingDayEnd | null; endsMs: Record<string, number> | null }>(
    queryable,
    {
      text: `select ${STORED_END} as "end", json_object_agg(day, (date_part('epoch', ends_at) * 1000)::bigint) as "endsMs" from nights`,
    },
  );
  return tradingDays(row?.end ?? own, row?.endsMs ?? {});
}
