import type { Request } from 'express';
import { findBooksState } from '../db/books';
import { findClient, type Client, type KeyHolder } from '../db/operators/api-keys';
import type { Queryable } from '../db/pool';
import type { BackendRight } from '../domain/api-key-scopes';
import { ACCOUNT_ID } from '../domain/order';
import { booksUnchecked } from './orders/checked-books';
import { invalidRequest } from './parse-request';
import { ProblemError } from './responses';

/** A backend's key has rights instead of a scope. It acts only for opened accounts, and never for its own. */

export const ACCOUNT_HEADER = 'Tekil-Account';

/** Returns the account that the request names in its header, if any. @throws {ProblemError} */
export function namedAccount(request: Request, key: KeyHolder): string | undefined {
  const accountId = request.get(ACCOUNT_HEADER);
  if (accountId === undefined) return undefined;
  if (key.backend === undefined) {
    const detail = `only a key that was created with "tekil api-key create --backend" may send ${ACCOUNT_HEADER}`;
    throw new ProblemError('NOT_PERMITTED', detail);
  }
  if (request.path.startsWith('/v1/operator/')) {
    const message = 'must be left out under /v1/operator; in tekil/client, call this without forAccount()';
    throw invalidRequest([{ field: ACCOUNT_HEADER, message }]);
  }
  requireRight(key, 'trade');
  return accountId;
}

/** @param right undefined if no backend may do this @throws {ProblemError} */
export function requireRight({ backend = [] }: KeyHolder, right: BackendRight | undefined): void {
  if (right === undefined) throw new ProblemError('NOT_PERMITTED', "a backend's key can't do this");
  if (backend.includes(right)) return;
  const detail = `this needs a backend's key with the right ${right}; yours has ${backend.join(', ')}`;
  throw new ProblemError('NOT_PERMITTED', detail);
}

/** Returns the holder that a backend's key is while it acts for an account. @throws {ProblemError} */
export async function requireClient(
  queryable: Queryable,
  key: KeyHolder,
  accountId: string,
  find = (id: string): Promise<Client | undefined> => findClient(queryable, id),
): Promise<KeyHolder> {
  if (ACCOUNT_ID.test(accountId) && accountId !== key.accountId) {
    const client = (await find(accountId)) ?? (await findForCertain(queryable, accountId));
    if (client !== undefined) return { ...key, ...client, scope: 'trade' };
  }
  const detail =
    "a backend's key acts only for an account that was opened with POST /v1/operator/accounts, under exactly that id, and never for its own";
  throw new ProblemError('NOT_PERMITTED', detail);
}

/** A restored database may have lost the account, and a recovery may have brought it back just now. */
async function findForCertain(queryable: Queryable, accountId: string): ReturnType<typeof findClient> {
  const books = await findBooksState(queryable);
  if (books === 'complete') return findClient(queryable, accountId);
  throw books === 'incomplete'
    ? new ProblemError('ORDERS_MISSING', 'it may have lost this account, too; send the same request again')
    : booksUnchecked();
}
