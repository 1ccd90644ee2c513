import type { LogEntryBody } from '../contracts/operator-views';
import { allRows, rfc3339, type Queryable } from './pool';

/** Records an action that no other table records. */
export async function recordAction(
  queryable: Queryable,
  { action, subject, reason, by }: Omit<LogEntryBody, 'at'>,
): Promise<void> {
  await queryable.query({
    text: `
      insert into operator_actions (action, subject, reason, done_by) values ($1::text, $2::text, $3::text, $4::text)`,
    values: [action, subject, reason, by],
  });
}

/** How many differences one entry of the log names. */
const MAX_NAMED = 5;

/** What somebody has done to several differences within a minute, for the same reason, is one entry. */
function differencesDecided(
  verb: string,
  column: 'proposal' | 'decision',
  [at, reason, by]: readonly [at: string, reason: string, by: string],
): string {
  return `
  select max(at), '${verb} to ' || decided || ' difference',
         case when count(*) <= ${MAX_NAMED} then string_agg(id::text, ', ' order by id) else count(*) || ' of ' || source end,
         reason, by
  from (select id, source, (${column} ->> '${at}')::timestamptz as at, ${column} ->> 'decision' as decided,
               ${column} ->> '${reason}' as reason, ${column} ->> '${by}' as by
        from statement_differences where ${column} ? '${at}') d
  group by source, decided, reason, by, date_trunc('minute', at)`;
}

/** Everything that operators have done, from all tables that record it. */
const OPERATOR_LOG = `
  select done_at, action, subject, reason, done_by from operator_actions
  union all
  select changed_at, 'change trading rule',
         concat_ws(' ', coalesce(nullif(account_id, ''), 'all accounts'), coalesce(nullif(symbol, ''), 'all symbols'),
                   rule ->> 'state'),
         reason, changed_by
  from trading_rule_changes
  union all
  select decided_at, decision || ' execution', concat_ws(' ', account_id, client_order_id), reason, decided_by
  from operator_decisions
  union all
  select closed_at, 'close day', concat_ws(' ', day::text, 'of', account_id), reason, closed_by from day_reports
  union all
  select proposed_at, 'propose adjustment', concat_ws(' ', id, 'of', account_id, symbol), reason, proposed_by
  from adjustments
  union all
  select (decision ->> 'at')::timestamptz, case when (decision ->> 'isBooked')::boolean then 'book' else 'discard' end || ' adjustment',
         concat_ws(' ', id, 'of', account_id, symbol), decision ->> 'reason', decision ->> 'by'
  from adjustments where decision is not null
  union all
  ${differencesDecided('propose', 'proposal', ['at', 'reason', 'by'])}
  union all
  ${differencesDecided('agree', 'decision', ['consentAt', 'consentReason', 'consentBy'])}
  union all
  select (withdrawal ->> 'at')::timestamptz, 'withdraw statement', concat_ws(' ', source, name),
         withdrawal ->> 'reason', withdrawal ->> 'by'
  from statements where withdrawal is not null`;

interface ActionFilter {
  readonly subject?: string;
  /** Only what was done before this time. */
  readonly before?: string;
}

/** Lists what operators have done, newest first. */
export async function listActions(
  queryable: Queryable,
  limit: number,
  { subject, before }: ActionFilter = {},
): Promise<LogEntryBody[]> {
  return allRows<LogEntryBody>(queryable, {
    text: `
      select ${rfc3339('done_at')} as "at", action as "action", subject as "subject", reason as "reason", done_by as "by"
      from (${OPERATOR_LOG}) l where ($2::text is null or l.subject = $2::text) and ($3::timestamptz is null or l.done_at < $3::timestamptz)
      order by l.done_at desc limit $1::integer`,
    values: [limit, subject, before],
  });
}
