import type { Person } from '../../domain/sign-on';
import { firstRow, type Queryable } from '../pool';
import type { KeyHolder } from './api-keys';
import { WITHOUT_STANDBY } from './console-sessions';

const MAX_SESSIONS_OF_PERSON = 20;
const IS_CONFIRMED = `confirmed_at > now() - interval '5 minutes'`;
/** The pause is longer than a refresh can take: a provider that rotates tokens ends the session if it gets one twice. */
export const NEEDS_REFRESH = `not ${IS_CONFIRMED} and asked_at < now() - interval '30 seconds'`;

export interface PersonSession extends KeyHolder {
  readonly person: Person;
  readonly endsAt: Date;
  readonly isConfirmed: boolean;
  /** How long the current check has taken. Null if there is none. */
  readonly askingMs: number | null;
}

/** Stores a session, and lets its key expire with it. Sessions that are over are deleted. */
export async function storePersonSession(
  queryable: Queryable,
  idHash: Buffer,
  keyId: string,
  sealedToken: Buffer,
  lengthMs: number,
): Promise<void> {
  await queryable.query({
    text: `
      with deleted as (
        delete from person_sessions
        where ends_at < now() or id_hash in (
          select id_hash from person_sessions where key_id = $2::text order by ends_at desc offset ${MAX_SESSIONS_OF_PERSON - 1})
      ), stored as (
        insert into person_sessions (id_hash, key_id, sealed_token, ends_at)
        values ($1::bytea, $2::text, $3::bytea, now() + $4::bigint * interval '1 millisecond') returning ends_at
      )
      update api_keys set expires_at = ends_at from stored where key_id = $2::text`,
    values: [idHash, keyId, sealedToken, lengthMs],
  });
}

/** Returns a session that hasn't ended. One of an earlier issuer has, because its token must not reach another provider. */
export function findPersonSession(
  queryable: Queryable,
  idHash: Buffer,
  issuer: string,
): Promise<PersonSession | undefined> {
  return firstRow(queryable, {
    text: `
      select key_id as "keyId", account_id as "accountId", scope as "scope", may_move_money as "mayMoveMoney",
             addresses::text[] as "addresses", expires_at as "expiresAt", requests_per_second as "requestsPerSecond",
             person as "person", ends_at as "endsAt", ${IS_CONFIRMED} as "isConfirmed",
             case when is_asking then extract(epoch from now() - asked_at)::float8 * 1000 end as "askingMs"
      from person_sessions join api_keys using (key_id) left join account_limits using (account_id)
      where id_hash = $1::bytea and ends_at > now() and revoked_at is null and person ->> 'issuer' = $2::text`,
    values: [idHash, issuer],
  });
}

/** If a check is due, returns the sealed token to exactly one caller. */
export async function claimCheck(queryable: Queryable, idHash: Buffer): Promise<Buffer | undefined> {
  const row = await firstRow<{ token: Buffer }>(queryable, {
    text: `
      update person_sessions set asked_at = now(), is_asking = true
      where id_hash = $1::bytea and ${NEEDS_REFRESH} returning sealed_token as "token", ${WITHOUT_STANDBY}`,
    values: [idHash],
  });
  return row?.token;
}

export async function replaceToken(queryable: Queryable, idHash: Buffer, sealed: Buffer): Promise<void> {
  await queryable.query({
    text: `update person_sessions set sealed_token = $2::bytea where id_hash = $1::bytea returning ${WITHOUT_STANDBY}`,
    values: [idHash, sealed],
  });
}

export async function finishCheck(queryable: Queryable, idHash: Buffer, isConfirmed: boolean): Promise<void> {
  await queryable.query({
    text: `
      update person_sessions set is_asking = false, confirmed_at = case when $2::boolean then now() else confirmed_at end
      where id_hash = $1::bytea returning ${WITHOUT_STANDBY}`,
    values: [idHash, isConfirmed],
  });
}

/** Deletes a session. Its key then expires with the last of the others. */
export async function deletePersonSession(queryable: Queryable, idHash: Buffer): Promise<void> {
  await queryable.query({
    text: `
      with deleted as (delete from person_sessions where id_hash = $1::bytea returning key_id)
      update api_keys k
      set expires_at = greatest(now(), (select max(ends_at) from person_sessions s where s.key_id = k.key_id and id_hash <> $1::bytea))
      from deleted where k.key_id = deleted.key_id`,
    values: [idHash],
  });
}
