import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Queryable } from '../../src/db/pool';
import type * as DayReports from '../../src/db/reconciliation/day-reports';
import type * as MonthReports from '../../src/db/reconciliation/month-report';
import { REASONS } from '../../src/domain/attention';

export type ReleasedReports = Pick<typeof DayReports, 'closeDay' | 'findDayReport'> &
  Pick<typeof MonthReports, 'findMonthReport'>;

/** 0.10.0 reads the column `orders.attention`. PostgreSQL takes a function of that name instead. */
const DROPPED_COLUMN = `
  create function attention(o orders) returns text language sql immutable
  return $json$${JSON.stringify(REASONS)}$json$::jsonb ->> o.reasons[1]`;

/**
 * Loads the code with which a built release makes reports. It runs on today's schema, so both read the very same books. Give it a
 * pool of its own, because its prepared statements have today's names.
 */
export async function loadReportsOf(root: string, queryable: Queryable): Promise<ReleasedReports> {
  await queryable.query({ text: DROPPED_COLUMN });
  const load = createRequire(join(root, 'dist', 'src', 'db', 'reconciliation', 'index.js'));
  return {
    ...(load('./day-reports.js') as typeof DayReports),
    ...(load('./month-report.js') as typeof MonthReports),
  };
}

/** Trades have got these members since 0.10.0. */
const NEW_MEMBERS = new Set(['cause', 'groupId', 'realisedProfit', 'profitCurrency']);

/** Copies reports, or rows that contain them, without what the release doesn't know. */
export function asReleased<T>(reports: T): T {
  const known = (trade: object): object =>
    Object.fromEntries(Object.entries(trade).filter(([name]) => !NEW_MEMBERS.has(name)));
  const text = JSON.stringify(reports, (name, value: unknown) =>
    name === 'trades' && Array.isArray(value) ? value.map(known) : value,
  );
  return JSON.parse(text) as T;
}
