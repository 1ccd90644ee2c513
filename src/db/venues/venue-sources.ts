import { MAIN_VENUE } from '../../domain/venue';
import { isOpen } from '../order-status';
import { allRows, type Pool, type PoolClient, type Queryable } from '../pool';
import { SOURCES } from '../positions/fill-list';
import type { PositionKey } from '../positions/positions';
import { inTransaction } from '../transaction';
import { recountVenueQuantities } from '../positions/venue-positions';

/** A source belongs to one venue for good, so an execution's source tells where it was reported. */

/** Gives `main` the sources that have reported while it was the only venue. */
export async function assignEarlierSources(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: `
      with recursive ${SOURCES}
      insert into venue_sources (source, venue)
      select source, $1::text from (
        select source from sources
        union select e.detail ->> 'source' from orders o join order_events e using (account_id, client_order_id)
              where ${isOpen('o')} and e.type = 'NEW'
      ) earlier
      where source is not null
      on conflict (source) do nothing`,
    values: [MAIN_VENUE],
  });
}

/** Assigns new sources to the venue on whose topic they have reported, and returns the venue of each source. */
export async function claimSources(
  pool: Pool,
  venue: string,
  sources: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const known = await findSourceVenues(pool, sources);
  const added = sources.filter((source) => !known.has(source));
  for (const source of added)
    await inTransaction(pool, (connection) => assignSource(connection, venue, source));
  return added.length === 0 ? known : findSourceVenues(pool, sources);
}

export async function findSourceVenues(
  queryable: Queryable,
  sources: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const rows = await allRows<{ source: string; venue: string }>(queryable, {
    name: 'find-source-venues',
    text: 'select source as "source", venue as "venue" from venue_sources where source = any ($1::text[])',
    values: [sources],
  });
  return new Map(rows.map(({ source, venue }) => [source, venue]));
}

/** A source with fills has reported at `main` before sources were recorded. Its adjustments have counted there until now. */
async function assignSource(connection: PoolClient, venue: string, source: string): Promise<void> {
  const adjusted = await allRows<PositionKey>(connection, {
    text: `
      with assigned as (
        insert into venue_sources (source, venue)
        select $1::text, case when exists (select from fills where source = $1::text) then $3::text else $2::text end
        on conflict (source) do nothing returning source, venue
      )
      select distinct a.account_id as "accountId", a.symbol as "symbol"
      from assigned join adjustments a using (source) join positions using (account_id, symbol)
      where assigned.venue <> $3::text order by 1, 2`,
    values: [source, venue, MAIN_VENUE],
  });
  for (const key of adjusted) await recountVenueQuantities(connection, key);
}
