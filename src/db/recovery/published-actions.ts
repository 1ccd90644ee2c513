import type { PublishedAction } from '../../contracts/published';
import { ENTRY_COLUMNS } from '../audit-log';
import { booksState } from '../books';
import { takesTurn, TURNS } from '../locks';
import { allRows, firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';

/** Lists the actions of some kinds that operators have done in this database after a time. */
export function listActionsSince(
  queryable: Queryable,
  since: string,
  kinds: readonly string[],
): Promise<PublishedAction[]> {
  return allRows<PublishedAction>(queryable, {
    text: `
      select ${ENTRY_COLUMNS}, input as "input" from audit_log
      where done_at > $1::timestamptz and action = any ($2::text[]) and repeats is null`,
    values: [since, kinds],
  });
}

function listUnpublished(queryable: Queryable, limit: number): Promise<PublishedAction[]> {
  return allRows<PublishedAction>(queryable, {
    text: `
      select ${ENTRY_COLUMNS}, input as "input", repeats as "repeats"
      from audit_log where not is_published order by number limit $1::integer`,
    values: [limit],
  });
}

/**
 * Passes the next actions to `publish` and records that they were published. If this process ends in between, the next call publishes
 * them again. Does nothing while another process is publishing, or while a new action could hide that the last ones were lost.
 * @param publish returns the number of messages that the topic has afterwards
 * @returns the number of actions
 */
export async function publishNextActions(
  pool: Pool,
  limit: number,
  publish: (actions: readonly PublishedAction[]) => Promise<number>,
): Promise<number> {
  return inTransaction(pool, async (connection) => {
    const state = await firstRow<{ isCounted: boolean }>(connection, {
      text: `
        select actions_end is not null or recovery_from is not null as "isCounted"
        from event_publication
        where ${booksState('event_publication')} <> 'unknown' and ${takesTurn(TURNS.publishedActions)}`,
    });
    if (state === undefined) return 0;
    const entries = await listUnpublished(connection, limit);
    if (state.isCounted && entries.length === 0) return 0;
    const topicEnd = await publish(entries);
    await connection.query({
      text: `
        with marked as (update audit_log set is_published = true where id = any ($1::uuid[]))
        update event_publication set actions_end = case when recovery_from is null then $2::bigint else actions_end end`,
      values: [entries.map(({ id }) => id), topicEnd],
    });
    return entries.length;
  });
}

/**
 * Returns the published actions that the database neither has nor knows to be lost. A message of 0.3.0 or earlier has no id,
 * and is known by its time: that of an entry or of a key's revocation. A recovery of that version has listed those before its end.
 */
export async function findUnknownActions(
  queryable: Queryable,
  actions: readonly PublishedAction[],
): Promise<PublishedAction[]> {
  const rows = await allRows<{ place: number }>(queryable, {
    text: `
      select place::integer as "place" from unnest($1::uuid[], $2::timestamptz[]) with ordinality as p (id, at, place)
      where case when p.id is null
        then not exists (select from audit_log where done_at = p.at offset 0)
          and p.at not in (select revoked_at from api_keys where revoked_at is not null)
          and not exists (select from lost_actions where done_at = p.at)
          and not exists (select from recoveries where ended_at > p.at)
        else not exists (select from audit_log a where a.id = p.id)
          and not exists (select from lost_actions l where l.id = p.id::text) end`,
    values: [actions.map(({ id }) => id), actions.map(({ at }) => at)],
  });
  const unknown = new Set(rows.map(({ place }) => place - 1));
  return actions.filter((_, index) => unknown.has(index));
}

/** Stores a lost audit entry with its own id and time. */
export function restoreEntry(queryable: Queryable, entry: PublishedAction): Promise<void> {
  return restoreEntries(queryable, [entry]);
}

export async function restoreEntries(
  queryable: Queryable,
  entries: readonly PublishedAction[],
): Promise<void> {
  await queryable.query({
    text: `
      insert into audit_log (id, done_at, action, subject, reason, done_by, old_value, new_value, input, is_published)
      select *, true from json_to_recordset($1::json)
        e (id uuid, at timestamptz, action text, subject text, reason text, by text, before jsonb, after jsonb, input jsonb)`,
    values: [JSON.stringify(entries)],
  });
}
