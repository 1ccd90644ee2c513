import type { AccountOpening, AccountState } from '../../contracts/accounts';
import { UNCHECKED } from '../../domain/plans';
import { lockSubject, type Author } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { FieldRefusedError, findUnknownAccounts, listSpellings, requireAccount } from '../known-names';
import type { NoDecision } from '../money/published-decision';
import { findDefaultPlan, joinBatch } from '../plans/default-plan';
import { lockPlans, PLAN_FOR_BATCHES } from '../plans/members';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { awaitPublication, changeAccountState, findLastChange } from './account-state';
import { changeDisplayName } from './accounts';

/** Opening never changes an account that exists. Its id is the idempotency key, and no order waits for it. */

const CONTENT = ['plan', 'displayName', 'existing'] as const;

/** A backend has asked for something that only an operator may do. Nothing was changed. */
export class OperatorsOnlyError extends Error {
  override readonly name = 'OperatorsOnlyError';
}

interface Opener extends Author {
  readonly isBackend?: boolean;
}

type OpeningOutcome =
  | { readonly kind: 'opened'; readonly account: AccountState; readonly replayed: boolean }
  | Exclude<NoDecision, { kind: 'held' }>;

/**
 * Opens an account unless that was done before, and waits up to `waitMs` for its publication.
 * @throws {FieldRefusedError | OperatorsOnlyError | IncompleteBooksError}
 */
export async function openAccount(
  pool: Pool,
  { existing = false, ...terms }: AccountOpening,
  { isBackend = false, ...author }: Opener,
  waitMs: number,
): Promise<OpeningOutcome> {
  if (isBackend && existing) throw new OperatorsOnlyError('only an operator can adopt an existing account');
  const request: AccountOpening = existing ? { ...terms, existing } : terms;
  const opening = await inTransaction(pool, async (connection) => {
    await lockSubject(connection, request.accountId);
    const earlier = await findLastChange(connection, request.accountId, ['open account']);
    if (earlier !== undefined) return { ...earlier, replayed: true };
    await requireCheckedBooks(connection);
    // This also keeps two spellings from being opened at once.
    await lockPlans(connection);
    await connection.query(PLAN_FOR_BATCHES);
    if (existing) await requireAdoptable(connection, request.accountId);
    else await createAccount(connection, request, author, isBackend);
    // The last entry, so that those of the plan and the name are published before it.
    const decision = await changeAccountState(connection, 'open account', request, author);
    return { ...decision, request, replayed: false };
  });
  const account = await awaitPublication(pool, opening, waitMs);
  if (account === undefined) return { kind: 'pending' };
  const fields = CONTENT.filter((field) => opening.request[field] !== request[field]);
  if (fields.length > 0) return { kind: 'reused', fields };
  return { kind: 'opened', account, replayed: opening.replayed };
}

async function createAccount(
  connection: PoolClient,
  { accountId, plan: chosen, displayName }: AccountOpening,
  author: Author,
  isBackend: boolean,
): Promise<void> {
  const taken = (await isTaken(connection, accountId))
    ? accountId
    : (await listSpellings(connection, accountId))[0];
  if (taken !== undefined)
    throw new FieldRefusedError('accountId', `is taken: ${taken} exists already; choose another id`);
  const plan = chosen ?? (await findDefaultPlan(connection));
  if (plan === null) throw new FieldRefusedError('plan', 'is required, because there is no default plan');
  if (isBackend && plan === UNCHECKED)
    throw new OperatorsOnlyError(
      `only an operator can open an account on the plan ${UNCHECKED}; name another plan`,
    );
  await joinBatch(connection, [accountId], plan, author);
  if (displayName !== undefined) await changeDisplayName(connection, { accountId, displayName }, author);
}

/** A rule counts, too: the new client would inherit it. */
async function isTaken(queryable: Queryable, accountId: string): Promise<boolean> {
  const named = await firstRow(queryable, {
    text: `
      select from trading_rules where account_id = $1::text union all select from api_keys where account_id = $1::text limit 1`,
    values: [accountId],
  });
  return named !== undefined || (await findUnknownAccounts(queryable, [accountId])).size === 0;
}

async function requireAdoptable(queryable: Queryable, accountId: string): Promise<void> {
  if (!(await isTaken(queryable, accountId))) await requireAccount(queryable, accountId);
  const staff = await firstRow(queryable, {
    text: 'select from api_keys where account_id = $1::text and (person is not null or backend is not null) limit 1',
    values: [accountId],
  });
  if (staff !== undefined)
    throw new FieldRefusedError(
      'accountId',
      "must be a client's, not that of a backend or of a person who signs on",
    );
}
