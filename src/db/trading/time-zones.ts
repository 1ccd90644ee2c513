import type { Instrument } from '../../contracts/instruments';
import { allRows, type Queryable } from '../pool';

/**
 * Gives the time zones of trading hours names that PostgreSQL knows, because it checks each order with them. Some servers lack
 * older names such as US/Eastern.
 * @throws if it knows a time zone under no name
 */
export async function withServerTimeZones(
  queryable: Queryable,
  instruments: readonly Instrument[],
): Promise<readonly Instrument[]> {
  const needsZone = ({ tradingHours, timeZone }: Instrument): boolean =>
    tradingHours !== undefined && timeZone !== 'UTC';
  if (!instruments.some(needsZone)) return instruments;
  const rows = await allRows<{ name: string }>(queryable, {
    text: 'select name as "name" from pg_timezone_names',
  });
  const known = new Set(rows.map(({ name }) => name));
  return instruments.map((instrument) => {
    if (!needsZone(instrument) || known.has(instrument.timeZone)) return instrument;
    const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: instrument.timeZone }).resolvedOptions();
    if (known.has(timeZone)) return { ...instrument, timeZone };
    throw new Error(
      `timeZone ${instrument.timeZone} of ${instrument.symbol} is unknown to PostgreSQL; use a name of pg_timezone_names`,
    );
  });
}
