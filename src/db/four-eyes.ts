import { allRows, type Queryable } from './pool';

const KEY_PREFIX = 'api-key:';

/** The name under which the actions of an API key are recorded. */
export function operatorOfKey(keyId: string): string {
  return `${KEY_PREFIX}${keyId}`;
}

export function isOperatorOfKey(by: string): boolean {
  return by.startsWith(KEY_PREFIX);
}

/**
 * Returns true if the operator who wants to approve something is the one who has proposed it. All keys of an account are one person,
 * and so is that account's name on the command line, in either case.
 */
export async function isSamePerson(
  queryable: Queryable,
  proposedBy: string,
  approvedBy: string,
): Promise<boolean> {
  const keys = await allRows<{ keyId: string; accountId: string }>(queryable, {
    text: 'select key_id as "keyId", account_id as "accountId" from api_keys where key_id = any ($1::text[])',
    values: [[proposedBy, approvedBy].filter(isOperatorOfKey).map((by) => by.slice(KEY_PREFIX.length))],
  });
  const nameOf = (by: string): string =>
    (keys.find(({ keyId }) => operatorOfKey(keyId) === by)?.accountId ?? by).trim().toLowerCase();
  return nameOf(proposedBy) === nameOf(approvedBy);
}
