import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as DayReports from '../../src/db/reconciliation/day-reports';
import type * as MonthReports from '../../src/db/reconciliation/month-report';

export type ReleasedReports = Pick<typeof DayReports, 'closeDay' | 'findDayReport'> &
  Pick<typeof MonthReports, 'findMonthReport'>;

/**
 * Loads the code with which a built release makes reports. It runs on today's schema, so both read the very same books. Give it a
 * pool of its own, because its prepared statements have today's names.
 */
export function loadReportsOf(root: string): ReleasedReports {
  const load = createRequire(join(root, 'dist', 'src', 'db', 'reconciliation', 'index.js'));
  return {
    ...(load('./day-reports.js') as typeof DayReports),
    ...(load('./month-report.js') as typeof MonthReports),
  };
}
