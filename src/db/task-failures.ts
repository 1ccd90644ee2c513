import { assert } from '../domain/assert';
import { okIf, type CheckResult } from '../platform/check-result';
import { allRows, firstRow, growingPause, type Queryable } from './pool';
import { isWaiting } from './queue';

/** The rows of `task_failures`. A task is `night`, `close_day`, or a name in the list of background tasks. They write through `isolation.ts`. */

export interface FailureKey {
  readonly accountId: string;
  /** The order, group or step. Empty for the whole account. */
  readonly item: string;
}

export interface Failure extends FailureKey {
  readonly error: unknown;
  /** The stored text of the error. */
  readonly cause: string;
  /** The number of failures in a row. */
  readonly tries: number;
}

const FIRST_PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 30_000;
const MAX_CAUSE_LENGTH = 300;
/** These come back to an account until they succeed. The work of the others can end in another way, as when an order fills. */
const PERSISTENT: ReadonlySet<string> = new Set(['margin_levels', 'plan_changes', 'night']);
const LAPSES_AFTER = `interval '5 minutes'`;

export async function recordFailure(
  queryable: Queryable,
  task: string,
  { accountId, item }: FailureKey,
  error: unknown,
): Promise<Failure> {
  await queryable.query({ text: 'delete from task_failures where lapses_at <= now()' });
  const cause = String(error).replaceAll('\0', '').slice(0, MAX_CAUSE_LENGTH);
  const row = await firstRow<{ tries: number }>(queryable, {
    text: `
      insert into task_failures as f (task, account_id, item, cause, retry_at, lapses_at)
      values ($1::text, $2::text, $3::text, $4::text, now() + interval '${FIRST_PAUSE_MS} ms',
              case when $5::boolean then 'infinity' else now() + ${LAPSES_AFTER} end)
      on conflict on constraint task_failures_pkey do update
      set cause = excluded.cause, tries = f.tries + 1, failed_at = now(), lapses_at = excluded.lapses_at,
          retry_at = now() + ${growingPause('f.tries', FIRST_PAUSE_MS, MAX_PAUSE_MS)}
      returning tries as "tries"`,
    values: [task, accountId, item, cause, PERSISTENT.has(task)],
  });
  assert(row !== undefined, 'a row is inserted or updated');
  return { accountId, item, error, cause, tries: row.tries };
}

/** While the task has no failure, this reads one entry of an index and writes nothing. */
export async function clearFailures(
  queryable: Queryable,
  task: string,
  keys: readonly FailureKey[],
): Promise<void> {
  if (keys.length === 0) return;
  await queryable.query({
    name: 'clear-failures',
    text: `
      delete from task_failures
      where task = $1::text and ((account_id, item) in (select * from unnest($2::text[], $3::text[]))) is true`,
    values: [task, keys.map(({ accountId }) => accountId), keys.map(({ item }) => item)],
  });
}

/** A single failure, such as a deadlock, needs nobody. */
const IS_REPEATED = 'tries > 1 and lapses_at > now()';
const MAX_NAMED = 5;

/** Names the oldest repeated failures, for `tekil status` and the console. */
export async function checkTasks(queryable: Queryable): Promise<CheckResult> {
  const rows = await allRows<{ text: string; count: number }>(queryable, {
    text: `
      select format('%s fails for %s: %s', task, trim(account_id || ' ' || item), cause) as "text", count(*) over ()::integer as "count"
      from task_failures where ${IS_REPEATED} order by since, account_id limit ${MAX_NAMED}`,
  });
  if (rows[0] === undefined) return okIf(true, 'none keeps failing for an account');
  const others = rows[0].count > MAX_NAMED ? [`and ${rows[0].count - MAX_NAMED} more`] : [];
  return okIf(false, [...rows.map(({ text }) => text), ...others].join('; '));
}

/** Counts the accounts for which a task has kept failing for a minute. */
export async function countFailingAccounts(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(distinct account_id)::integer as "count" from task_failures
      where ${IS_REPEATED} and failed_at >= since + interval '1 minute'`,
  });
  return row?.count ?? 0;
}

const IS_PAUSED = isWaiting('retry_at', MAX_PAUSE_MS);

/** SQL that is true unless an item pauses after a failure. A task with a limited batch needs it, or failing items could fill the batch. */
export function isUnpaused(task: string, accountId: string, item: string): string {
  return `(${accountId}, ${item}) not in (select account_id, item from task_failures where task = '${task}' and ${IS_PAUSED})`;
}

/** SQL that selects the accounts for which a task has failed. */
export function failedAccounts(task: string): string {
  return `select account_id from task_failures where task = '${task}'`;
}

/** SQL that selects those whose pause is over, the longest waiting first. */
export function accountsToRetry(task: string, limit: number): string {
  return `${failedAccounts(task)} and not (${IS_PAUSED}) order by retry_at limit ${limit}`;
}
