import type { Holiday } from '../../contracts/instruments';
import { openMinutesOfDay } from '../../domain/trading-hours';
import { changeList, recordAction, subjectOfAll, type AuditedList, type Author } from '../audit-log';
import { didYouMean } from '../known-names';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { multirange } from './instruments';

const HOLIDAYS: AuditedList<Holiday> = {
  name: 'holidays',
  read: listHolidays,
  keyOf: ({ calendar, date }) => `${calendar} ${date}`,
};

/** Replaces all days of the calendars that occur in the list. */
export function importHolidays(
  database: Database,
  holidays: readonly Holiday[],
  author: Author,
): Promise<void> {
  const subject = subjectOfAll([...new Set(holidays.map(({ calendar }) => calendar))], 'calendars');
  return atomically(database, async (connection) => {
    const values = await changeList(connection, HOLIDAYS, () => storeHolidays(connection, holidays));
    await recordAction(connection, {
      ...author,
      action: 'import holidays',
      subject,
      ...values,
      input: { holidays },
    });
  });
}

async function storeHolidays(connection: PoolClient, holidays: readonly Holiday[]): Promise<void> {
  const column = (name: keyof Holiday) => holidays.map((holiday) => holiday[name] ?? null);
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
}

export async function listHolidays(queryable: Queryable): Promise<Holiday[]> {
  return allRows<Holiday>(queryable, {
    text: `
      select calendar as "calendar", to_char(day, 'YYYY-MM-DD') as "date", trading_hours as "tradingHours"
      from holidays h order by h.calendar, h.day`,
  });
}

/** Returns a warning for each calendar whose holidays stop no order, because no instrument follows it. */
export async function noteUnusedCalendars(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ calendar: string; followed: string[] }>(queryable, {
    text: `
      select calendar as "calendar", array(select distinct i.calendar from instruments i where i.calendar is not null) as "followed"
      from (select calendar from holidays except select calendar from instruments) unused order by 1`,
  });
  return rows.map(
    ({ calendar, followed }) =>
      `no instrument follows the calendar ${calendar}, so its holidays stop no order${didYouMean(calendar, followed)}`,
  );
}
