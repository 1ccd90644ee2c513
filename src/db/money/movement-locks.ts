import { exclusive, LOCKS } from '../locks';
import type { PoolClient } from '../pool';

/** Accounts share this many locks, so that a batch can't fill PostgreSQL's lock table. A power of two. */
const LOCK_COUNT = 32;

/** Keeps the movements of accounts as they are until the transaction ends. A new movement has no row to lock. */
export async function lockMovements(connection: PoolClient, accountIds: readonly string[]): Promise<void> {
  await connection.query({
    text: `
      select ${exclusive(LOCKS.movements('number'))}
      from (select distinct hashtext(id) & ${LOCK_COUNT - 1} as number from unnest($1::text[]) id order by 1) locks`,
    values: [accountIds],
  });
}
