import { assert } from '../../domain/assert';
import { firstRow, type Queryable } from '../pool';

/** More than any desk has. The ones that end first are deleted. */
const MAX_SESSIONS = 1_000;

/**
 * SQL with which a statement's commit doesn't wait for the standby, so that operators can see that it is gone. If a failover loses
 * such a commit, somebody has to sign in again.
 */
export const WITHOUT_STANDBY = `set_config('synchronous_commit', 'local', true)`;

interface ConsoleSession {
  /** The API key of the session, which only its browser can decrypt. */
  readonly sealedKey: Buffer;
  readonly endsAt: Date;
}

/** Stores a session and returns its end. Those that are over are deleted. */
export async function storeSession(
  queryable: Queryable,
  idHash: Buffer,
  sealedKey: Buffer,
  lengthMs: number,
): Promise<Date> {
  const row = await firstRow<{ endsAt: Date }>(queryable, {
    text: `
      with deleted as (
        delete from console_sessions
        where ends_at < now()
          or id_hash in (select id_hash from console_sessions order by ends_at desc offset ${MAX_SESSIONS - 1})
      )
      insert into console_sessions (id_hash, sealed_key, ends_at)
      values ($1::bytea, $2::bytea, now() + $3::bigint * interval '1 millisecond')
      returning ends_at as "endsAt", ${WITHOUT_STANDBY}`,
    values: [idHash, sealedKey, lengthMs],
  });
  assert(row !== undefined, 'an insert returns its row');
  return row.endsAt;
}

/** Returns a session that hasn't ended. */
export async function findSession(queryable: Queryable, idHash: Buffer): Promise<ConsoleSession | undefined> {
  return firstRow<ConsoleSession>(queryable, {
    name: 'find-console-session',
    text: `
      select sealed_key as "sealedKey", ends_at as "endsAt"
      from console_sessions where id_hash = $1::bytea and ends_at > now()`,
    values: [idHash],
  });
}

export async function deleteSession(queryable: Queryable, idHash: Buffer): Promise<void> {
  await queryable.query({
    text: 'delete from console_sessions where id_hash = $1::bytea',
    values: [idHash],
  });
}
