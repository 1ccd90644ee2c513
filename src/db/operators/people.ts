import { accountFor, areSameRights, type Person, type Rights } from '../../domain/sign-on';
import { lockSubject, recordAction } from '../audit-log';
import { OPENED, valuesOf } from '../known-names';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import type { Database } from '../transaction';
import { createApiKey, revokeApiKey, type KeyHolder } from './api-keys';

/** A person is an API key whose secret nobody has. */

const BY = 'sign-on';

type LastKey = Rights & Pick<KeyHolder, 'keyId' | 'accountId'> & { readonly isRevoked: boolean };

/** Returns the id of the person's key with these rights. A new key replaces the last one, so both count as one person. */
export async function admitPerson(connection: PoolClient, person: Person, rights: Rights): Promise<string> {
  // One lock for everybody, because two people can want the same account.
  await lockSubject(connection, 'people who sign on');
  await revokeOtherRights(connection, person, rights);
  const last = await findLastKey(connection, person);
  const keyId = last?.isRevoked === false ? last.keyId : await createKey(connection, person, rights, last);
  await connection.query('update api_keys set person = $2::jsonb where key_id = $1::text', [keyId, person]);
  return keyId;
}

/** Revokes the person's key, and so ends its sessions, unless it has exactly these rights. */
export async function revokeOtherRights(
  database: Database,
  person: Person,
  rights: Rights | undefined,
): Promise<void> {
  const last = await findLastKey(database, person);
  if (last === undefined || areSameRights(last, rights)) return;
  await revokeApiKey(database, last.keyId, {
    by: BY,
    reason: `the rights of ${last.accountId} have changed`,
  });
}

async function createKey(
  connection: PoolClient,
  person: Person,
  rights: Rights,
  last: LastKey | undefined,
): Promise<string> {
  const accountId = last?.accountId ?? accountFor(person.name, await listTakenAccounts(connection));
  const options = last === undefined ? rights : { ...rights, replaces: last.keyId };
  const { keyId } = await createApiKey(connection, accountId, rights.scope, options);
  await recordAction(connection, {
    by: BY,
    reason: 'member of a group at the provider',
    action: 'admit person',
    subject: `${keyId} of ${accountId}, ${rights.scope}${rights.mayMoveMoney ? ' and funds' : ''}`,
    after: { keyId, accountId, ...person, ...options },
  });
  return keyId;
}

function findLastKey(queryable: Queryable, { issuer, subject }: Person): Promise<LastKey | undefined> {
  return firstRow(queryable, {
    text: `
      select key_id as "keyId", account_id as "accountId", scope as "scope", may_move_money as "mayMoveMoney",
             revoked_at is not null as "isRevoked"
      from api_keys where person ->> 'issuer' = $1::text and person ->> 'subject' = $2::text
      order by revoked_at desc nulls first limit 1`,
    values: [issuer, subject],
  });
}

/** The accounts of clients and people. That of an operator's key is free, so that an approval with both is marked. */
async function listTakenAccounts(queryable: Queryable): Promise<Set<string>> {
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      select account_id as "id" from api_keys where person is not null or scope not in ('observer', 'operator')
      union ${OPENED}
      union select account_id from positions union select account_id from balances union ${valuesOf('account_id', 'orders')}`,
  });
  return new Set(rows.map(({ id }) => id.toLowerCase()));
}
