import type { PoolClient } from '../pool';

/** The first key of the advisory locks. */
const LOCK_CLASS = 702_453_391;
/** Accounts share this many locks, so that a batch can't fill PostgreSQL's lock table. A power of two. */
const LOCKS = 32;

/** Keeps the movements of accounts as they are until the transaction ends. A new movement has no row to lock. */
export async function lockMovements(connection: PoolClient, accountIds: readonly string[]): Promise<void> {
  await connection.query({
    text: `
      select pg_advisory_xact_lock(${LOCK_CLASS}, number)
      from (select distinct hashtext(id) & ${LOCKS - 1} as number from unnest($1::text[]) id order by 1) locks`,
    values: [accountIds],
  });
}
