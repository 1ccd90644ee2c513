import type { MinuteBody, TaskBody } from '../../contracts/operator-views';
import { nounFor } from '../../domain/noun-for';
import { okIf, type CheckResult } from '../../platform/check-result';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { reusedIfLarge } from '../reused';
import { countUnacknowledged, MAX_COUNTED } from './backlog';

/** Counts what needs attention. Kinds without any are left out. */
export async function listTasks(queryable: Queryable): Promise<TaskBody[]> {
  const kind = (name: TaskBody['kind'], time: string, rest: string): string => `
    select '${name}' as kind, count(*)::integer as count, min(at) as oldest
    from (select ${time} as at from ${rest} limit $1::integer) limited`;
  const kinds = [
    kind('quarantined', 'quarantined_at', 'quarantined_events where decision_id is null'),
    kind('parked', 'parked_at', 'parked_executions where decision_id is null'),
    kind('attention', 'updated_at', `orders where reasons <> '{}'`),
    kind('unacknowledged', 'updated_at', `orders where status = 'UNACKNOWLEDGED'`),
    kind('differences', 'found_at', 'statement_differences where settled_at is null and decision is null'),
  ];
  return allRows<TaskBody>(queryable, {
    text: `
      select kind as "kind", count as "count", ${rfc3339('oldest')} as "oldestAt"
      from (${kinds.join(' union all ')}) tasks where count > 0`,
    values: [MAX_COUNTED],
  });
}

type MinuteCount = { readonly minute: string; readonly count: number } & (
  | { readonly what: 'accepted' | 'fills' | 'answerMs'; readonly label: null }
  | { readonly what: 'refused' | 'duplicates'; readonly label: string }
);

/** Counts what happened in each minute of the last hour. */
export async function listMinutes(queryable: Queryable): Promise<MinuteBody[]> {
  const rows = await allRows<MinuteCount>(queryable, {
    text: `
      with answered as not materialized (
        select date_bin('1 minute', created_at, 'epoch') as minute, created_at - received_at as took,
               case when status_code <> 201 then answer ->> 'code' end as code
        from idempotency_keys where created_at > now() - interval '1 hour'
      ), counted as (
        select minute, case when code is null then 'accepted' else 'refused' end as what, code as label, count(*) as count
        from answered group by minute, code
        union all
        select minute, 'answerMs', null, extract(epoch from percentile_disc(0.5) within group (order by took)) * 1000
        from answered where took is not null group by minute
        union all
        select date_bin('1 minute', booked_at, 'epoch') as minute, 'fills', null, count(*)
        from fills where booked_at > now() - interval '1 hour' group by 1
        union all
        select minute, 'duplicates', coalesce(nullif(source, ''), 'clients'), sum(count)
        from duplicates where minute > now() - interval '1 hour' group by minute, source
      )
      select ${rfc3339('minute')} as "minute", what as "what", label as "label", count::integer as "count"
      from counted order by minute`,
  });
  const minutes = new Map<string, MinuteBody>();
  const nothing = { accepted: 0, refused: {}, fills: 0, duplicates: {}, answerMs: null };
  for (const { minute, what, label, count } of rows) {
    const before = minutes.get(minute) ?? { minute, ...nothing };
    const value = label === null ? count : { ...before[what], [label]: count };
    minutes.set(minute, { ...before, [what]: value });
  }
  return [...minutes.values()];
}

/** The time within which 99 of 100 orders were answered in the last hour. */
async function findSlowAnswerMs(queryable: Queryable): Promise<number | null> {
  const row = await firstRow<{ ms: number | null }>(queryable, {
    text: `
      select extract(epoch from percentile_disc(0.99) within group (order by created_at - received_at))::float8 * 1000 as "ms"
      from idempotency_keys where created_at > now() - interval '1 hour' and received_at is not null`,
  });
  return row?.ms == null ? null : Math.round(row.ms);
}

const BUSY_HOUR_ORDERS = 10_000;

/** Each open console asks for this every few seconds. */
export const readLastHour = reusedIfLarge(async (pool) => {
  const [minutes, slowAnswerMs] = await Promise.all([listMinutes(pool), findSlowAnswerMs(pool)]);
  const orders = minutes.reduce((sum, { accepted }) => sum + accepted, 0);
  return { result: { minutes, slowAnswerMs }, isLarge: orders > BUSY_HOUR_ORDERS };
});

/** A venue that doesn't answer leaves orders without an acknowledgement. */
export async function checkVenues(queryable: Queryable): Promise<CheckResult> {
  const count = await countUnacknowledged(queryable);
  const detail =
    count === 0 ? 'no order is without an answer' : `${count} ${nounFor(count, 'order')} without an answer`;
  return okIf(count === 0, detail, `Venues: ${count === 0 ? 'no answer overdue' : detail}`);
}
