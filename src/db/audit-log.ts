import { isDeepStrictEqual } from 'node:util';
import type { AuditAction, LogEntryBody } from '../contracts/audit-log';
import { lowerCase } from '../domain/letter-case';
import type { OrderKey } from '../domain/order';
import { detailOf, DIFFERENCE_DETAIL } from './audit-details';
import type { Names } from './known-names';
import { exclusive, LOCKS } from './locks';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from './pool';
import { RECEIPT } from './receipts';
import { contains, lowerId, searchFor } from './text-search';
import { atomically, type Database } from './transaction';

/** Who does something, and why. */
export interface Author {
  readonly by: string;
  readonly reason: string;
}

/** The reason of an action for which none is required. */
export const NO_REASON = 'no reason given';

/** Who enters the samples of a new installation. */
export const SAMPLES_AUTHOR = 'tekil start';

export interface Action extends Author {
  /** Only needed if another row refers to the entry. */
  readonly id?: string;
  readonly action: AuditAction;
  readonly subject: string;
  readonly before?: object | undefined;
  readonly after?: object | undefined;
  /** What is needed to apply it again after a restore, which serial ids don't survive. It is published: no secrets. */
  readonly input?: object;
}

/** Writes an audit entry. Call it once in the transaction of the change, after the locks are taken. */
export function recordAction(queryable: Queryable, entry: Action): Promise<void> {
  return recordActions(queryable, [entry]);
}

/** `recordAction` for several entries, which are numbered in their order. */
export async function recordActions(queryable: Queryable, entries: readonly Action[]): Promise<void> {
  const columns = ['action', 'subject', 'reason', 'by', 'before', 'after', 'input', 'id'] as const;
  await queryable.query({
    text: `
      insert into audit_log (action, subject, reason, done_by, old_value, new_value, input, id)
      select action, subject, reason, done_by, old_value, new_value, coalesce(input, '{}'), coalesce(id, gen_random_uuid())
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::jsonb[], $6::jsonb[], $7::jsonb[], $8::uuid[])
        e (action, subject, reason, done_by, old_value, new_value, input, id)`,
    values: columns.map((column) => entries.map((entry) => entry[column])),
  });
}

/** Writes an audit entry, unless an earlier attempt of the same request has written it. */
export async function recordOnce(database: Database, entry: Action): Promise<void> {
  await atomically(database, async (connection) => {
    await lockSubject(connection, entry.subject);
    if (!(await isRecorded(connection, entry))) await recordAction(connection, entry);
  });
}

/** Returns true if the same request has an entry. @param within an interval; default: at any time */
export async function isRecorded(
  queryable: Queryable,
  { action, subject, by, reason, input = {} }: Action,
  within?: string,
): Promise<boolean> {
  const earlier = await firstRow(queryable, {
    text: `
      select from audit_log
      where (subject, action, done_by, reason, input) = ($1::text, $2::text, $3::text, $4::text, $5::jsonb)
        and (done_at > now() - $6::interval) is not false`,
    values: [subject, action, by, reason, input, within],
  });
  return earlier !== undefined;
}

/** Makes other actions on a subject wait for the end of the transaction, so that the old values of each are right. */
export async function lockSubject(connection: PoolClient, subject: string): Promise<void> {
  await connection.query(`select ${exclusive(LOCKS.subject('$1::text'))}`, [subject]);
}

/** A table that operators maintain as a list. */
export interface AuditedList<T> {
  readonly name: string;
  readonly read: (queryable: Queryable) => Promise<T[]>;
  readonly keyOf: (row: T) => string;
}

/** Changes a list, and returns the old and new values of the rows that differ, by their keys. */
export async function changeList<T>(
  connection: PoolClient,
  { name, read, keyOf }: AuditedList<T>,
  change: () => Promise<unknown>,
): Promise<Record<'before' | 'after', Record<string, T>>> {
  await lockSubject(connection, name);
  const before = await read(connection);
  await change();
  const after = await read(connection);
  const without = (rows: readonly T[], others: readonly T[]): Record<string, T> => {
    const byKey = new Map(others.map((row) => [keyOf(row), row]));
    const changed = rows.filter((row) => !isDeepStrictEqual(row, byKey.get(keyOf(row))));
    return Object.fromEntries(changed.map((row) => [keyOf(row), row]));
  };
  return { before: without(before, after), after: without(after, before) };
}

export function subjectOfOrder({ accountId, clientOrderId }: OrderKey): string {
  return `${accountId} ${clientOrderId}`;
}

export function subjectOfScope({ accountId = 'all accounts', symbol = 'all symbols' }: Names): string {
  return `${accountId} ${symbol}`;
}

/** How many things the subject of an entry names. */
const MAX_NAMED = 5;

/** The subject of an action about several things: their names, or their number. */
export function subjectOfAll(names: readonly string[], plural: string): string {
  return names.length > 0 && names.length <= MAX_NAMED ? names.join(', ') : `${names.length} ${plural}`;
}

/** SQL that is true for an entry with the subject, account, person and action that `listActions` was given. */
const MATCHES_ENTRY = `
  action <> '${RECEIPT}' and ($2::text is null or subject = $2::text)
  and ($4::text is null or audit_names(subject, input) && ($4::text || array(select key_id from api_keys where account_id = $4::text)))
  and ($5::text[] is null or done_by not like 'api-key:%' and ${contains('done_by', '$5::text[]')}
       or done_by in (select 'api-key:' || key_id from api_keys where ${contains('account_id', '$5::text[]')}))
  and ($6::text[] is null or action collate "C" = any ($6::text[]))`;

const IS_BEFORE = `done_at < coalesce($3::timestamptz + least($7::integer, 1) * interval '1 microsecond', 'infinity')`;

/** The time by which the page is full. Nothing earlier has to be read. An account's entries have an index instead. */
const PAGE_START = `
  select coalesce((
    select done_at from audit_log where $4::text is null and action not like '% difference' and ${IS_BEFORE} and ${MATCHES_ENTRY}
    order by done_at desc offset $7::integer + $1::integer - 1 limit 1), '-infinity') as at`;

const ENTRIES = `
  select done_at, action, subject, reason, done_by, case when action like '% difference' then input ->> 'source' end as source,
         id::text, old_value, new_value, same_account, number, input
  from audit_log where ${MATCHES_ENTRY}`;

const valuesOfNamed = (column: string): string => `
  case when count(*) <= ${MAX_NAMED} then jsonb_object_agg(subject, ${column}) filter (where ${column} is not null) end`;

/** What somebody has done to several differences within a minute, for the same reason, is shown as one entry. */
const SHOWN_ENTRIES = `
  select id, done_at, action, subject, reason, done_by, old_value, new_value, same_account, number, input, null as detail
  from (${ENTRIES}) single where source is null and done_at >= (select at from start)
  union all
  select case when count(*) = 1 then min(id) end, max(done_at), action,
         case when count(*) <= ${MAX_NAMED} then string_agg(subject, ', ' order by length(subject), subject)
              else count(*) || ' of ' || source end,
         reason, done_by, ${valuesOfNamed('old_value')}, ${valuesOfNamed('new_value')}, same_account, max(number), null,
         case when count(*) <= ${MAX_NAMED} then string_agg(${DIFFERENCE_DETAIL}, '; ' order by length(subject), subject) end
  from (${ENTRIES}) difference
  where source is not null and action like '% difference' and done_at between (select date_trunc('minute', at) from start) and 'infinity'
  group by source, action, reason, done_by, same_account, date_trunc('minute', done_at)`;

/** The members of a `LogEntryBody`, from the columns of `audit_log`. */
export const ENTRY_COLUMNS = `
  id as "id", ${rfc3339('done_at')} as "at", action as "action", subject as "subject", reason as "reason", done_by as "by",
  old_value as "before", new_value as "after", same_account as "sameAccount"`;

interface ActionFilter {
  readonly subject?: string;
  readonly accountId?: string | undefined;
  /** A part of a name, in upper or lower case, like `action`. */
  readonly by?: string | undefined;
  readonly action?: string | undefined;
  /** Only what was done before this time. */
  readonly before?: string | undefined;
  /** The entries of a transaction share their time. If a page has ended among those at `before`: how many of them were listed. */
  readonly listed?: number;
}

/** Finds the recorded actions whose name contains a text, with one index entry for each name. */
async function findActionNames(queryable: Queryable, text: string): Promise<string[]> {
  const rows = await allRows<{ name: string }>(queryable, {
    text: `
      with recursive names (name) as (
        select min(action collate "C") from audit_log
        union all
        select (select min(action collate "C") from audit_log where action collate "C" > name) from names where name is not null
      )
      select name as "name" from names where strpos(${lowerId('name')}, $1::text) > 0`,
    values: [lowerCase(text)],
  });
  return rows.map(({ name }) => name);
}

const NEWEST_FIRST = 'order by l.done_at desc, l.number desc, l.action, l.subject';

/** Lists what operators have done, newest first. */
export async function listActions(
  queryable: Queryable,
  limit: number,
  { subject, before, listed = 0, accountId, by, action }: ActionFilter = {},
): Promise<LogEntryBody[]> {
  const names = action === undefined ? undefined : await findActionNames(queryable, action);
  const rows = await allRows<Omit<LogEntryBody, 'detail'> & { readonly detail: string | null }>(queryable, {
    text: `
      with start as materialized (${PAGE_START})
      select ${ENTRY_COLUMNS}, coalesce(l.detail, ${detailOf('l')}) as "detail"
      from (select * from (${SHOWN_ENTRIES}) l where ${IS_BEFORE} ${NEWEST_FIRST} offset $7::integer limit $1::integer) l
      ${NEWEST_FIRST}`,
    values: [limit, subject, before, accountId, searchFor(by), names, listed],
  });
  return rows.map(({ detail, ...entry }) => (detail === null ? entry : { ...entry, detail }));
}
