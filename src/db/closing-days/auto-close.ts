import { isDeepStrictEqual } from 'node:util';
import type { AutoCloseChoice } from '../../contracts/closing-days';
import { recordAction, type Author } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { FieldRefusedError, findMisspelt, listKnown, type Noted } from '../known-names';
import { todayOf, type Calendar } from '../nights/nights';
import { firstRow, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';

/** The choice that days close by themselves. */

/** Who closes them, in reports and in the audit log. */
export const SCHEDULE_AUTHOR: Author = { by: 'tekil auto-close', reason: 'the trading day has ended' };

const CHOICE = `
  select after_minutes as "afterMinutes", awaits as "awaits", first_day::text as "firstDay" from auto_close where first_day is not null`;

/** Returns undefined if it is off. */
export function findChoice(queryable: Queryable): Promise<AutoCloseChoice | undefined> {
  return firstRow(queryable, { text: CHOICE });
}

/** Like `findChoice`. Neither the choice nor the schedule's day changes until the transaction ends. */
export async function lockChoice(connection: PoolClient): Promise<AutoCloseChoice | undefined> {
  await connection.query('select from auto_close for update');
  return findChoice(connection);
}

/**
 * Turns it on from the present day, changes it, or turns it off if `wanted` is undefined.
 * @throws {FieldRefusedError | IncompleteBooksError}
 */
export function setAutoClose(
  database: Database,
  wanted: Omit<AutoCloseChoice, 'firstDay'> | undefined,
  author: Author,
  calendar: Calendar,
): Promise<Noted<{ autoClose: AutoCloseChoice | undefined }>> {
  return atomically(database, async (connection) => {
    await requireCheckedBooks(connection);
    const before = await lockChoice(connection);
    const autoClose = wanted && {
      afterMinutes: wanted.afterMinutes,
      awaits: [...new Set(wanted.awaits)].toSorted(),
      firstDay: before?.firstDay ?? todayOf(calendar),
    };
    const notes = await checkSources(connection, autoClose?.awaits ?? []);
    const dropped = before?.awaits.filter((source) => autoClose?.awaits.includes(source) === false) ?? [];
    if (dropped.length > 0) notes.push(`days no longer wait for the statements of ${dropped.join(', ')}`);
    await storeChoice(connection, autoClose, author);
    return { autoClose, notes };
  });
}

/** No account would ever wait for a mistyped source. One without fills may be new. */
async function checkSources(queryable: Queryable, sources: readonly string[]): Promise<string[]> {
  const misspelt = await findMisspelt(queryable, 'source', sources);
  if (misspelt !== undefined)
    throw new FieldRefusedError(
      'await',
      `${misspelt.unknown} does not exist; did you mean ${misspelt.similar}?`,
    );
  const known = await listKnown(queryable, 'source');
  return sources
    .filter((source) => !known.includes(source))
    .map((source) => `no fill has the source ${source} yet; "tekil venues show" lists the sources`);
}

/** Stores a choice with its audit entry, unless it is the present one. Days before its first one are left to the operators. */
export async function storeChoice(
  connection: PoolClient,
  after: AutoCloseChoice | undefined,
  author: Author,
): Promise<void> {
  const before = await lockChoice(connection);
  if (isDeepStrictEqual(before, after)) return;
  await connection.query({
    text: `
      with forgotten as (delete from due_closings where $4::boolean)
      update auto_close set after_minutes = $1::integer, awaits = $2::text[], first_day = $3::date,
                            begun_day = case when not $4::boolean then begun_day end`,
    values: [after?.afterMinutes, after?.awaits ?? [], after?.firstDay, before?.firstDay !== after?.firstDay],
  });
  await recordAction(connection, {
    action: 'set auto-close',
    subject: 'all accounts',
    ...author,
    before,
    after,
  });
}
