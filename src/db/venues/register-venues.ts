import { MAIN_VENUE } from '../../domain/venue';
import { isOpen } from '../order-status';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { assignEarlierSources } from './venue-sources';
import { listVenueNames, lockRouting } from './venues';

/**
 * Makes the venues of the database those of the setting. Their topics must exist.
 * @param further the venues besides `main`
 * @throws {Error} if a venue that would be removed is in use
 */
export async function registerVenues(pool: Pool, further: readonly string[] = []): Promise<void> {
  const [, ...registered] = await listVenueNames(pool);
  if (registered.length === 0 && further.length > 0) await assignEarlierSources(pool);
  for (const venue of registered.filter((name) => !further.includes(name))) {
    await inTransaction(pool, (connection) => removeVenue(connection, venue));
  }
  await pool.query('insert into venues (name) select unnest($1::text[]) on conflict (name) do nothing', [
    further,
  ]);
}

async function removeVenue(connection: PoolClient, venue: string): Promise<void> {
  await lockRouting(connection);
  const row = await firstRow<{ use: string }>(connection, {
    text: `
      select 'has open orders' as "use" from orders where venue = $1::text and ${isOpen('orders')}
      union all select 'has fills to report' from orders where venue = $1::text and missing_quantity is not null
      union all select 'holds positions' from venue_positions where venue = $1::text and quantity <> 0
      union all select 'is listed in a trading rule' from trading_rules where $1::text = any (venues)
      limit 1`,
    values: [venue],
  });
  if (row !== undefined) throw new Error(`VENUES must contain ${venue}, which ${row.use}`);
  await connection.query('delete from venues where name = $1::text', [venue]);
}

/** @throws {Error} if orders can go to a venue whose topics a process with this setting would ignore */
export async function requireAllVenues(queryable: Queryable, further: readonly string[] = []): Promise<void> {
  const missing = (await listVenueNames(queryable)).find(
    (name) => name !== MAIN_VENUE && !further.includes(name),
  );
  if (missing === undefined) return;
  throw new Error(`VENUES must contain ${missing}; to remove this venue, run "tekil bootstrap" first`);
}
