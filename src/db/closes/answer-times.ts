import { CLOSES_IN_A_RUSH } from '../../domain/closes/admission';
import type { TimedAnswer } from '../../domain/execution';
import { allRows, type Queryable } from '../pool';

/** How long each venue takes to confirm a cancel or a replacement. Both ends of that time are in Kafka, so only the adapter adds to it. */

/** One slow answer may be the adapter's own. */
const MIN_ANSWERS = 3;

const IS_CURRENT = `answer_measured_at between now() - interval '1 minute' and clock_timestamp()`;

/** Stores the time of the quickest quarter of a venue's latest answers, if their commands have a time of publication. */
export async function recordAnswerTime(
  queryable: Queryable,
  venue: string,
  answers: readonly TimedAnswer[],
): Promise<void> {
  await queryable.query({
    // Not prepared: a plan that was made for a small table could read all ended closes.
    text: `
      with measured as (
        select percentile_disc(0.25) within group (
                 order by greatest(0, 1000 * extract(epoch from least(to_timestamp(a."arrivedAtMs" / 1000), now()) - c.published_at))
               )::integer as answer_ms
        from jsonb_to_recordset($2::jsonb) a ("accountId" text, "clientOrderId" text, attempt integer, "arrivedAtMs" float8),
             lateral (select id, cancel_attempt from orders where account_id = a."accountId" and client_order_id = a."clientOrderId" offset 0) o,
             lateral (select published_at from venue_commands
                      where (order_id, command, attempt) = (o.id, case when a.attempt is null then 'CANCEL' else 'REPLACE' end,
                                                            coalesce(a.attempt, o.cancel_attempt)) offset 0) c
        where c.published_at > now() - interval '1 minute' having count(*) >= ${MIN_ANSWERS}
      )
      update booking_heartbeats b
      set answer_measured_at = now(), answer_ms = least(m.answer_ms, (
        select b.answer_ms where ${IS_CURRENT} and exists (
          select from position_closes where status = 'OPEN' and b.venue = any (stop_venues) offset ${CLOSES_IN_A_RUSH})))
      from measured m where b.venue = $1::text`,
    values: [venue, JSON.stringify(answers)],
  });
}

/** Returns null for a venue that hasn't answered lately. */
export async function findAnswerTimes(
  queryable: Queryable,
  venues: readonly string[],
): Promise<(number | null)[]> {
  const rows = await allRows<{ venue: string; answerMs: number }>(queryable, {
    text: `select venue as "venue", answer_ms as "answerMs" from booking_heartbeats where ${IS_CURRENT}`,
  });
  return venues.map((venue) => rows.find((row) => row.venue === venue)?.answerMs ?? null);
}
