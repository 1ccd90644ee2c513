import type { Holiday } from '../../contracts/instruments';
import { openMinutesOfDay } from '../../domain/trading-hours';
import { allRows, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { multirange } from './instruments';

/** Replaces all days of the calendars that occur in the list. */
export async function importHolidays(pool: Pool, holidays: readonly Holiday[]): Promise<void> {
  const column = (name: keyof Holiday) => holidays.map((holiday) => holiday[name] ?? null);
  await inTransaction(pool, async (connection) => {
    await connection.query('delete from holidays where calendar = any ($1::text[])', [column('calendar')]);
    await connection.query({
      text: `
        insert into holidays (calendar, day, trading_hours, open_minutes)
        select * from unnest($1::text[], $2::date[], $3::text[], $4::int4multirange[])`,
      values: [
        column('calendar'),
        column('date'),
        column('tradingHours'),
        holidays.map(({ tradingHours = '' }) => multirange(openMinutesOfDay(tradingHours))),
      ],
    });
  });
}

export async function listHolidays(queryable: Queryable): Promise<Holiday[]> {
  return allRows<Holiday>(queryable, {
    text: `
      select calendar as "calendar", to_char(day, 'YYYY-MM-DD') as "date", trading_hours as "tradingHours"
      from holidays h order by h.calendar, h.day`,
  });
}
