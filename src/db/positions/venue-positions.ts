import type { PositionDifference } from '../../contracts/maintenance';
import type { VenueQuantity } from '../../contracts/venues';
import { fixedPointText, type FixedPoint } from '../../domain/decimal';
import { MAIN_VENUE } from '../../domain/venue';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { lockPosition, type PositionKey } from './positions';

/** The quantities of the position ($1, $2) at the further venues, counted as for the comparison with their statements. */
const COUNTED = `
  select venue, sum(booked_quantity(source, $1::text, $2::text, 'infinity')) as quantity
  from venue_sources where venue <> '${MAIN_VENUE}' group by venue`;

export function listVenueQuantities(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
): Promise<VenueQuantity[]> {
  return allRows<VenueQuantity>(queryable, {
    text: `
      select venue as "venue", trim_scale(quantity)::text as "quantity" from venue_quantities($1::text, $2::text)
      order by venue <> '${MAIN_VENUE}', venue`,
    values: [accountId, symbol],
  });
}

/** Lists the venues other than `main` that hold a part of a position, each with its sources as text. */
export function listFurtherHolders(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
): Promise<(VenueQuantity & { readonly sources: string })[]> {
  return allRows(queryable, {
    text: `
      select venue as "venue", trim_scale(quantity)::text as "quantity", string_agg(source, ' or ' order by source) as "sources"
      from venue_positions join venue_sources using (venue)
      where account_id = $1::text and symbol = $2::text and quantity <> 0 group by venue, quantity order by venue`,
    values: [accountId, symbol],
  });
}

/** Adds new fills of a further venue. The position must be locked by this transaction. */
export async function addVenueQuantity(
  connection: PoolClient,
  { accountId, symbol }: PositionKey,
  venue: string,
  quantity: FixedPoint,
): Promise<void> {
  await connection.query({
    name: 'add-venue-quantity',
    text: `
      insert into venue_positions as p (account_id, symbol, venue, quantity) values ($1::text, $2::text, $3::text, $4::numeric)
      on conflict on constraint venue_positions_pkey do update set quantity = p.quantity + excluded.quantity`,
    values: [accountId, symbol, venue, fixedPointText(quantity)],
  });
}

/** Counts a position again after its past has changed, and those into which it was renamed. */
export async function recountVenueQuantities(connection: PoolClient, key: PositionKey): Promise<void> {
  for (const affected of await listAffected(connection, key)) {
    await lockPosition(connection, affected);
    await connection.query({
      text: `
        insert into venue_positions (account_id, symbol, venue, quantity)
        select $1::text, $2::text, venue, quantity from (${COUNTED}) counted
        on conflict on constraint venue_positions_pkey do update set quantity = excluded.quantity`,
      values: [affected.accountId, affected.symbol],
    });
  }
}

function listAffected(queryable: Queryable, { accountId, symbol }: PositionKey): Promise<PositionKey[]> {
  return allRows<PositionKey>(queryable, {
    text: `
      with recursive affected (symbol) as (
        select $2::text where exists (select from venue_sources where venue <> '${MAIN_VENUE}')
        union
        select a.terms ->> 'newSymbol'
        from affected join position_adjustments s on s.account_id = $1::text and s.symbol = affected.symbol
        join adjustments a on a.id = s.adjustment_id and a.kind = 'RENAMING'
      )
      select $1::text as "accountId", symbol as "symbol" from affected`,
    values: [accountId, symbol],
  });
}

/** Finds the stored quantities that don't match the fills and adjustments. */
export function findVenueDifferences(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
): Promise<Omit<PositionDifference, keyof PositionKey>[]> {
  return allRows(queryable, {
    text: `
      select 'venue ' || venue as "where", 'quantity ' || trim_scale(coalesce(stored.quantity, 0)) as "stored",
             'quantity ' || trim_scale(coalesce(counted.quantity, 0)) as "recomputed"
      from (select venue, quantity from venue_positions where account_id = $1::text and symbol = $2::text) stored
      full join (${COUNTED}) counted using (venue)
      where coalesce(stored.quantity, 0) <> coalesce(counted.quantity, 0) order by venue`,
    values: [accountId, symbol],
  });
}
