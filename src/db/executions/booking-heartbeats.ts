import { STUCK_AFTER_MS } from '../../domain/backpressure';
import { ARE_WORKERS_BUSY, WORKERS_LATE_SINCE } from '../orders/booking-delay';
import { firstRow, type Queryable } from '../pool';

/**
 * The rows of `booking_heartbeats`. Each has the time up to which a venue's reports are booked, so its age is the delay of booking. It
 * shows an outage also on an idle topic.
 */

const CLOSES_ALLOW = `interval '5 s'`;
/** A smaller step isn't stored, so that many processes write hardly more than one. */
const MIN_STEP = `interval '500 ms'`;

/** True if a close may rely on prompt reports of the venue, as SQL. */
export function areReportsBooked(venue: string): string {
  return `not exists (select from booking_heartbeats b where b.venue = ${venue} and b.beat_at < now() - ${CLOSES_ALLOW})`;
}

/** Returns true if executions of many accounts have lately had to wait in their workflows. */
export async function areWorkersBusy(queryable: Queryable): Promise<boolean> {
  return (await firstRow(queryable, { text: `select where ${ARE_WORKERS_BUSY}` })) !== undefined;
}

/**
 * Records up to when the reports of a venue are booked. That time only goes back with the clock, because a fill-bridge that has just
 * started knows less than the others.
 * @param unreadMs how long the reports wait in Kafka; their time in the workflows is added. Infinite if that is unknown: an existing
 * heartbeat then stands still
 */
export async function recordHeartbeat(queryable: Queryable, venue: string, unreadMs = 0): Promise<void> {
  await queryable.query({
    name: 'record-heartbeat',
    text: `
      insert into booking_heartbeats (venue, beat_at)
      select $1::text, booked.at
      from (select coalesce((${WORKERS_LATE_SINCE}), now()) - coalesce($2::float8, ${STUCK_AFTER_MS}) * interval '1 ms') booked (at)
      where not exists (
        select from booking_heartbeats
        where venue = $1::text and beat_at <= clock_timestamp() and ($2::float8 is null or beat_at >= booked.at - ${MIN_STEP}))
      on conflict (venue) do update set beat_at = excluded.beat_at`,
    values: [venue, Number.isFinite(unreadMs) ? unreadMs : null],
  });
}

/** Leaves one heartbeat for each venue. That of a new venue begins now, so its orders are limited even if no fill-bridge ever starts. */
export async function alignHeartbeats(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: `
      with retired as (delete from booking_heartbeats where venue not in (select name from venues))
      insert into booking_heartbeats (venue, beat_at) select name, now() from venues on conflict (venue) do nothing`,
  });
}
