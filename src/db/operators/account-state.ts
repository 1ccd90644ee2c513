import { randomUUID } from 'node:crypto';
import type { AccountOpening, AccountState } from '../../contracts/accounts';
import { assert } from '../../domain/assert';
import { recordAction, type Author } from '../audit-log';
import { awaitDecision, type StoredDecision } from '../money/published-decision';
import { firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';

/** An account's own rule says when it was opened and closed. Each change has an audit entry, which is also its stored answer. */

export const ACCOUNT_ACTIONS = ['open account', 'close account', 'reopen account'] as const;
type AccountAction = (typeof ACCOUNT_ACTIONS)[number];

/** The state of an account, which may be told once this audit entry is published. */
export interface AccountDecision {
  readonly account: AccountState;
  readonly auditId: string | undefined;
}

export async function findAccountState(queryable: Queryable, accountId: string): Promise<AccountState> {
  const row = await firstRow<AccountState>(queryable, {
    text: `
      select account_id as "accountId", plan as "plan", ${rfc3339('opened_at')} as "openedAt", ${rfc3339('closed_at')} as "closedAt"
      from trading_rules where account_id = $1::text and symbol = ''`,
    values: [accountId],
  });
  return row ?? { accountId, plan: null, openedAt: null, closedAt: null };
}

export async function storeAccountState(
  connection: PoolClient,
  { accountId, openedAt, closedAt }: AccountState,
  { by, reason }: Author,
): Promise<void> {
  await connection.query({
    text: `
      insert into trading_rules (account_id, opened_at, closed_at, reason, changed_by)
      values ($1::text, $2::timestamptz, $3::timestamptz, $4::text, $5::text)
      on conflict on constraint trading_rules_pkey do update set opened_at = excluded.opened_at, closed_at = excluded.closed_at`,
    values: [accountId, openedAt, closedAt, reason, by],
  });
}

/** Changes the state without any check. The caller holds the lock of the account's subject. */
export async function changeAccountState(
  connection: PoolClient,
  action: AccountAction,
  request: AccountOpening,
  author: Author,
): Promise<AccountDecision> {
  const before = await findAccountState(connection, request.accountId);
  const changedAt = await readClock(connection);
  const changes = {
    'open account': { openedAt: changedAt },
    'close account': { closedAt: changedAt },
    'reopen account': { closedAt: null },
  };
  const after = { ...before, ...changes[action] };
  await storeAccountState(connection, after, author);
  const id = randomUUID();
  const values = { before, after, input: { request, changedAt } };
  await recordAction(connection, { ...author, id, action, subject: request.accountId, ...values });
  return { account: after, auditId: id };
}

async function readClock(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ at: string }>(queryable, {
    text: `select ${rfc3339('clock_timestamp()')} as "at"`,
  });
  assert(row !== undefined, 'it selects one row');
  return row.at;
}

export interface AccountChange extends AccountDecision {
  readonly request: AccountOpening;
  readonly changedAt: string;
}

export function findLastChange(
  queryable: Queryable,
  accountId: string,
  actions: readonly AccountAction[] = ACCOUNT_ACTIONS,
): Promise<AccountChange | undefined> {
  return firstRow(queryable, {
    text: `
      select id as "auditId", input -> 'request' as "request", input ->> 'changedAt' as "changedAt",
             json_build_object('accountId', subject, 'plan', new_value -> 'plan', 'openedAt', new_value -> 'openedAt',
                               'closedAt', new_value -> 'closedAt') as "account"
      from (select id, number, subject, input, new_value from audit_log where subject = $1::text and action = any ($2::text[]) offset 0) a
      order by number desc limit 1`,
    values: [accountId, actions],
  });
}

/** Returns the state once a recovery could restore it, or undefined after `waitMs`. */
export async function awaitPublication(
  queryable: Queryable,
  { account, auditId }: AccountDecision,
  waitMs: number,
): Promise<AccountState | undefined> {
  if (auditId === undefined) return account;
  const find = (): Promise<StoredDecision<AccountState> | undefined> =>
    firstRow(queryable, {
      text: 'select new_value as "body", is_published as "isPublished" from audit_log where id = $1::uuid',
      values: [auditId],
    });
  const { kind } = await awaitDecision(account, [], find, waitMs);
  return kind === 'published' ? account : undefined;
}
