import { MAX_BACKLOG_WAIT_MS, MIN_LATE_ACCOUNTS } from '../../domain/backlog';
import { LATE_AFTER_MS, MAX_DELAY_MS } from '../../domain/backpressure';
import { firstRow, type Queryable } from '../pool';
import { IS_RECENTLY_NOTICED, WAITING_SINCE } from './waiting-executions';

/**
 * The rows of `booking_heartbeats`. Each has the time up to which a venue's reports are booked, so its age is the delay of booking. It
 * shows an outage also on an idle topic.
 */

const CLOSES_ALLOW = `interval '5 s'`;
/** A smaller step isn't stored, so that many processes write hardly more than one. */
const MIN_STEP = `interval '500 ms'`;

/** True if a close may rely on prompt reports of the venue, as SQL. A fill-bridge of 0.8.0 records nothing, so a missing row counts as true. */
export function areReportsBooked(venue: string): string {
  return `not exists (select from booking_heartbeats b where b.venue = ${venue} and b.beat_at < now() - ${CLOSES_ALLOW})`;
}

/** The venues whose reports are booked late, as SQL. A heartbeat that has stopped for good is of a retired venue or fill-bridge. */
export const LATE_VENUES = `
  select venue, beat_at as since from booking_heartbeats
  where beat_at between now() - interval '${MAX_BACKLOG_WAIT_MS} ms' and now() - interval '${LATE_AFTER_MS} ms'`;

/** Since when executions of many accounts wait in their workflows, as SQL. It has no row unless they do. */
export const WORKERS_LATE_SINCE = `
  select ${WAITING_SINCE} as since from waiting_executions where ${IS_RECENTLY_NOTICED}
  group by account_id order by 1 offset ${MIN_LATE_ACCOUNTS - 1} limit 1`;

/** Returns true if executions of many accounts have waited in their workflows for a second or more. */
export async function areWorkersLate(queryable: Queryable): Promise<boolean> {
  return (await firstRow(queryable, { text: WORKERS_LATE_SINCE })) !== undefined;
}

/**
 * Records up to when the reports of a venue are booked. That time only goes back with the clock, because a fill-bridge that has just
 * started knows less than the others.
 * @param unreadMs how long the reports wait in Kafka; their time in the workflows is added
 */
export async function recordHeartbeat(queryable: Queryable, venue: string, unreadMs = 0): Promise<void> {
  await queryable.query({
    name: 'record-heartbeat',
    text: `
      insert into booking_heartbeats (venue, beat_at)
      select $1::text, booked.at from greatest(
        coalesce((${WORKERS_LATE_SINCE}), now()) - $2::float8 * interval '1 ms', now() - interval '${MAX_DELAY_MS} ms') booked (at)
      where not exists (
        select from booking_heartbeats where venue = $1::text and beat_at between booked.at - ${MIN_STEP} and clock_timestamp())
      on conflict (venue) do update set beat_at = excluded.beat_at`,
    values: [venue, Math.min(unreadMs, MAX_DELAY_MS)],
  });
}
