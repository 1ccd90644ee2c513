import { MAX_BACKLOG_WAIT_MS } from '../../domain/backlog';
import { MAIN_VENUE } from '../../domain/venue';
import { firstRow, type Queryable } from '../pool';

/** The rows of `venue_backlogs`. An answer that waits in Tekil's own backlog must not be taken for a silent venue. */

/** Nothing is known about a backlog that nobody has looked at for this long, as while Kafka is down. */
const KNOWN_FOR = `interval '20 s'`;

/** True if reports that a venue had made by a time wait for fill-bridge, as SQL. Both arguments are SQL; a null venue is `main`. */
export function reportsWait(venue: string, time: string): string {
  return `exists (
    select from venue_backlogs b
    where b.venue = coalesce(${venue}, '${MAIN_VENUE}') and b.since <= ${time}
      and b.since > now() - ${MAX_BACKLOG_WAIT_MS} * interval '1 ms' and b.checked_at > now() - ${KNOWN_FOR})`;
}

/** See `reportsWait`. */
export async function areReportsWaiting(queryable: Queryable, venue: string, byMs: number): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `select where ${reportsWait('$1::text', 'to_timestamp($2::float8 / 1000)')}`,
    values: [venue, byMs],
  });
  return row !== undefined;
}

/** Stores for how long reports of each venue have been waiting. The other venues have no backlog. */
export async function recordBacklogs(
  queryable: Queryable,
  waitedMs: ReadonlyMap<string, number>,
): Promise<void> {
  await queryable.query({
    text: `
      with cleared as (delete from venue_backlogs where venue <> all ($1::text[]))
      insert into venue_backlogs (venue, since, checked_at)
      select venue, now() - waited_ms * interval '1 ms', now() from unnest($1::text[], $2::float8[]) as b (venue, waited_ms)
      order by venue
      on conflict (venue) do update set since = excluded.since, checked_at = excluded.checked_at`,
    values: [[...waitedMs.keys()], [...waitedMs.values()]],
  });
}
