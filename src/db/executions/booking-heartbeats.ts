import { MIN_LATE_ACCOUNTS } from '../../domain/backlog';
import type { Queryable } from '../pool';

/** The rows of `booking_heartbeats`. They show an outage also on an idle topic, and however long it lasts. */

const GOOD_FOR = `interval '5 s'`;
/** A little less than the pause of the task, so that many processes write hardly more than one. */
const RENEWED_AFTER = `interval '900 ms'`;

/** True if a report of the venue would be booked promptly, as SQL. A fill-bridge of 0.8.0 records nothing, so a missing row counts as true. */
export function areReportsBooked(venue: string): string {
  return `not exists (select from booking_heartbeats b where b.venue = ${venue} and b.beat_at < now() - ${GOOD_FOR})`;
}

/** Records that the reports of a venue reach their workflows, unless those are behind. */
export async function recordHeartbeat(queryable: Queryable, venue: string): Promise<void> {
  await queryable.query({
    name: 'record-heartbeat',
    text: `
      insert into booking_heartbeats (venue, beat_at) select $1::text, now()
      where (select count(distinct account_id) from waiting_executions where noticed_at > now() - interval '3 s') < ${MIN_LATE_ACCOUNTS}
        and not exists (select from booking_heartbeats where venue = $1::text and beat_at between now() - ${RENEWED_AFTER} and now())
      on conflict (venue) do update set beat_at = excluded.beat_at`,
    values: [venue],
  });
}
