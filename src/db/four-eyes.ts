import { allRows, type Queryable } from './pool';

const KEY_PREFIX = 'api-key:';

/** The name under which the actions of an API key are recorded. */
export function operatorOfKey(keyId: string): string {
  return `${KEY_PREFIX}${keyId}`;
}

export interface OperatorPair {
  /** True for the same name, and for a key and the keys that replace it. */
  readonly samePerson: boolean;
  /** True for two keys of one account. A name on the command line counts as the account with that name, in either case. */
  readonly sameAccount: boolean;
}

/** Compares the operator who has proposed something with the one who wants to approve it. */
export async function compareOperators(
  queryable: Queryable,
  proposedBy: string,
  approvedBy: string,
): Promise<OperatorPair> {
  const keyIds = [proposedBy, approvedBy]
    .filter((name) => name.startsWith(KEY_PREFIX))
    .map((name) => name.slice(KEY_PREFIX.length));
  const [one, other] = await findFirstKeys(queryable, keyIds);
  if (one !== undefined && other !== undefined)
    return { samePerson: one.keyId === other.keyId, sameAccount: one.accountId === other.accountId };
  const nameOf = (by: string): string =>
    (by.startsWith(KEY_PREFIX) ? (one?.accountId ?? by) : by).trim().toLowerCase();
  return { samePerson: proposedBy === approvedBy, sameAccount: nameOf(proposedBy) === nameOf(approvedBy) };
}

/** Follows each key back through its rotations. */
function findFirstKeys(
  queryable: Queryable,
  keyIds: readonly string[],
): Promise<{ readonly keyId: string; readonly accountId: string }[]> {
  return allRows(queryable, {
    text: `
      with recursive rotations as (
        select key_id as latest, key_id, account_id, replaces from api_keys where key_id = any ($1::text[])
        union
        select r.latest, k.key_id, k.account_id, k.replaces from rotations r join api_keys k on k.key_id = r.replaces
      )
      select key_id as "keyId", account_id as "accountId" from rotations where replaces is null`,
    values: [keyIds],
  });
}
