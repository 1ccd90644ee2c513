import type { PublishedAction } from '../../contracts/published';
import { ENTRY_COLUMNS } from '../audit-log';
import { booksState } from '../books';
import { takesTurn, TURNS } from '../locks';
import { allRows, firstRow, rfc3339, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';

/** What version 0.3.0 publishes of the actions after the time $1. Its processes may run beside these, and write no audit entries. */
const RELEASED_ACTIONS = `
  select done_at, action, subject, reason, done_by from operator_actions where done_at > $1::timestamptz
  union all
  select changed_at, 'change trading rule',
         concat_ws(' ', coalesce(nullif(account_id, ''), 'all accounts'), coalesce(nullif(symbol, ''), 'all symbols'),
                   jsonb_strip_nulls(rule)::text),
         reason, changed_by
  from trading_rule_changes where changed_at > $1::timestamptz
  union all
  select (decision ->> 'at')::timestamptz, 'book adjustment',
         concat_ws(' ', id, 'of', account_id, symbol, kind, terms::text, 'from', effective_at::text),
         reason, concat_ws(' and ', proposed_by, decision ->> 'by')
  from adjustments where (decision ->> 'isBooked')::boolean and (decision ->> 'at')::timestamptz > $1::timestamptz
  union all
  select revoked_at, 'revoke API key', concat_ws(' ', key_id, 'of', account_id), '', ''
  from api_keys where revoked_at > $1::timestamptz`;

/** Lists the actions after a time that have no audit entry, oldest first. */
function listEarlierActions(queryable: Queryable, since: string, limit?: number): Promise<PublishedAction[]> {
  return allRows<PublishedAction>(queryable, {
    text: `
      select ${rfc3339('done_at')} as "at", action as "action", subject as "subject", reason as "reason", done_by as "by"
      from (${RELEASED_ACTIONS}) l where not exists (select from audit_log a where a.done_at = l.done_at)
      order by l.done_at limit $2::integer`,
    values: [since, limit],
  });
}

/** Lists the actions of some kinds that operators have done in this database after a time. */
export async function listActionsSince(
  queryable: Queryable,
  since: string,
  kinds: readonly string[],
): Promise<PublishedAction[]> {
  const entries = await allRows<PublishedAction>(queryable, {
    text: `
      select ${ENTRY_COLUMNS}, input as "input" from audit_log
      where done_at > $1::timestamptz and action = any ($2::text[]) and repeats is null`,
    values: [since, kinds],
  });
  const earlier = await listEarlierActions(queryable, since);
  return [...entries, ...earlier.filter(({ action }) => kinds.includes(action))];
}

/** Readers of the topic rely on the subjects of version 0.3.0, which are longer than those of the log. */
async function listUnpublished(queryable: Queryable, limit: number): Promise<PublishedAction[]> {
  const entries = await allRows<PublishedAction & { readonly released: string | null }>(queryable, {
    text: `
      select ${ENTRY_COLUMNS}, input as "input", repeats as "repeats",
             (select min(r.subject) from (${RELEASED_ACTIONS}) r where (r.done_at, r.action) = (a.done_at, a.action)) as "released"
      from audit_log a where not is_published order by number limit $2::integer`,
    values: ['epoch', limit],
  });
  return entries.map(({ released, ...entry }) => ({ ...entry, subject: released ?? entry.subject }));
}

/**
 * Passes the next actions to `publish` and records that they were published. If this process ends in between, the next call publishes
 * them again. Does nothing while another process is publishing, or while a new action could hide that the last ones were lost.
 * @param publish returns the number of messages that the topic has afterwards
 * @returns the number of audit entries among them
 */
export async function publishNextActions(
  pool: Pool,
  limit: number,
  publish: (actions: readonly PublishedAction[]) => Promise<number>,
): Promise<number> {
  return inTransaction(pool, async (connection) => {
    const state = await firstRow<{ until: string; isCounted: boolean }>(connection, {
      text: `
        select ${rfc3339('actions_until')} as "until", actions_end is not null or recovery_from is not null as "isCounted"
        from event_publication
        where ${booksState('event_publication')} <> 'unknown' and ${takesTurn(TURNS.publishedActions)}`,
    });
    if (state === undefined) return 0;
    const earlier = await listEarlierActions(connection, state.until, limit);
    const entries = await listUnpublished(connection, limit);
    if (state.isCounted && earlier.length + entries.length === 0) return 0;
    const topicEnd = await publish([...earlier, ...entries]);
    await connection.query({
      text: `
        with marked as (update audit_log set is_published = true where id = any ($1::uuid[]))
        update event_publication
        set actions_until = greatest(actions_until, $2::timestamptz),
            actions_end = case when recovery_from is null then $3::bigint else actions_end end`,
      values: [entries.map(({ id }) => id), earlier.at(-1)?.at, topicEnd],
    });
    return entries.length;
  });
}

/**
 * Returns the published actions that the database neither has nor knows to be lost. One without an id is known by its time. A
 * recovery of version 0.3.0 has listed those before its end.
 */
export async function findUnknownActions(
  queryable: Queryable,
  actions: readonly PublishedAction[],
): Promise<PublishedAction[]> {
  const rows = await allRows<{ place: number }>(queryable, {
    text: `
      select place::integer as "place" from unnest($2::uuid[], $3::timestamptz[]) with ordinality as p (id, at, place)
      where case when p.id is null
        then p.at not in (select done_at from (${RELEASED_ACTIONS}) r)
          and not exists (select from lost_actions where done_at = p.at)
          and not exists (select from recoveries where ended_at > p.at)
        else not exists (select from audit_log a where a.id = p.id)
          and not exists (select from lost_actions l where l.id = p.id::text) end`,
    values: ['epoch', actions.map(({ id }) => id), actions.map(({ at }) => at)],
  });
  const unknown = new Set(rows.map(({ place }) => place - 1));
  return actions.filter((_, index) => unknown.has(index));
}

/** Stores a lost audit entry with its own id and time. */
export async function restoreEntry(queryable: Queryable, entry: PublishedAction): Promise<void> {
  const { id, at, action, subject, reason, by, before, after, input } = entry;
  await queryable.query({
    text: `
      insert into audit_log (id, done_at, action, subject, reason, done_by, old_value, new_value, input, is_published)
      values ($1::uuid, $2::timestamptz, $3::text, $4::text, $5::text, $6::text, $7::jsonb, $8::jsonb, $9::jsonb, true)`,
    values: [id, at, action, subject, reason, by, before, after, input],
  });
}
