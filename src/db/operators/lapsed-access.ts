import { allRows, type Queryable } from '../pool';
import { NEEDS_REFRESH } from './person-sessions';

/** What a request was admitted with. */
export interface Access {
  readonly keyId: string;
  /** The hash of its session's id, if it came from a browser. */
  readonly sessionHash: Buffer | undefined;
}

/**
 * Returns those whose key is revoked, expired or lost, or whose session has ended. So is a person's session that is due for its
 * provider's check, which only a new request can start.
 */
export async function listLapsed<Each extends Access>(
  queryable: Queryable,
  all: readonly Each[],
): Promise<Each[]> {
  const rows = await allRows<{ index: number }>(queryable, {
    text: `
      select given.number::integer - 1 as "index"
      from unnest($1::text[], $2::bytea[]) with ordinality as given (key_id, id_hash, number)
      where not exists (
          select from api_keys k where k.key_id = given.key_id and revoked_at is null and coalesce(expires_at > now(), true))
        or given.id_hash is not null
          and not exists (select from console_sessions s where s.id_hash = given.id_hash and ends_at > now())
          and not exists (
            select from person_sessions s where s.id_hash = given.id_hash and ends_at > now() and not (${NEEDS_REFRESH}))`,
    values: [all.map(({ keyId }) => keyId), all.map(({ sessionHash }) => sessionHash ?? null)],
  });
  return rows.flatMap(({ index }) => all[index] ?? []);
}
