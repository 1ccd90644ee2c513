import { subjectOfAll, type Action } from './audit-log';
import { allRows, rfc3339, type Queryable } from './pool';

/** How far back an earlier attempt is looked for. */
const WINDOW = '24 hours';
const MAX_ENTRIES = 100;
const MAX_NOTES = 5;

type Change = Pick<Action, 'by' | 'reason' | 'before' | 'after'>;

/**
 * Warns if a change brings back values that its author has set for the same reason, and names who has changed them since. Without
 * the key of the first attempt, such a repeat may be meant or may be a retry. Call it before the entry is recorded.
 */
export async function noteReplacedChanges(
  queryable: Queryable,
  entry: Omit<Action, 'subject'>,
): Promise<string[]> {
  const rows = await allRows<Change & { at: string }>(queryable, {
    text: `
      select done_by as "by", reason as "reason", ${rfc3339('done_at')} as "at", coalesce(old_value, '{}') as "before", new_value as "after"
      from audit_log
      where done_at > now() - interval '${WINDOW}' and action = $1::text
        and (input -> 'plan', input -> 'day') is not distinct from ($2::jsonb -> 'plan', $2::jsonb -> 'day')
      order by done_at desc limit ${MAX_ENTRIES}`,
    values: [entry.action, entry.input],
  });
  const history = rows.map(flattened);
  const attempts = history.filter(({ by, reason }) => by === entry.by && reason === entry.reason);
  const { before, after } = flattened(entry);
  const repeated = [...after.keys()].filter(
    (name) =>
      (before.get(name) ?? null) !== after.get(name) &&
      attempts.some((attempt) => attempt.after.get(name) === after.get(name)),
  );
  const sources = repeated.map((name) => {
    const value = before.get(name) ?? null;
    return history.find(
      (each) => each.after.get(name) === value && (each.before.get(name) ?? null) !== value,
    );
  });
  const notes = history.flatMap((later) => {
    const names = repeated.filter((_, index) => sources[index] === later);
    if (names.length === 0) return [];
    return `this repeats an earlier request, and replaces the change of ${subjectOfAll(names, 'values')} by ${later.by} at ${later.at}`;
  });
  return notes.slice(0, MAX_NOTES);
}

function flattened<T extends Change>({ before = {}, after = {}, ...rest }: T) {
  return { ...rest, before: new Map(leavesOf(before)), after: new Map(leavesOf(after)) };
}

function leavesOf(values: object, prefix = ''): [string, unknown][] {
  return Object.entries(values).flatMap(([name, value]: [string, unknown]) =>
    typeof value === 'object' && value !== null ? leavesOf(value, `${name} of `) : [[prefix + name, value]],
  );
}
