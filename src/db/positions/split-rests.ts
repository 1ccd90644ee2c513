import { applyAdjustment } from '../../domain/adjustment';
import { fixedPoint, fixedPointText, type FixedPoint } from '../../domain/decimal';
import { MAIN_VENUE } from '../../domain/venue';
import { allRows, type PoolClient } from '../pool';
import type { PositionKey } from './positions';

/**
 * The step after a split with several venues. Each of them splits and rounds what it holds, and this step adds what their sum
 * differs from the split of the net position. It changes with every earlier trade.
 */
export interface Rest {
  readonly number: string;
  readonly sequence: bigint;
  readonly quantity: FixedPoint;
  readonly ratio: { readonly newUnits: bigint; readonly oldUnits: bigint };
  readonly lotSize: FixedPoint;
  /** What each source of a further venue held before the split. */
  readonly further: readonly FixedPoint[];
}

/** Finds the rests of a position that follow fill number `from` or a later one. */
export async function findRests(
  connection: PoolClient,
  { accountId, symbol }: PositionKey,
  from: bigint,
): Promise<Rest[]> {
  const rows = await allRows<
    Record<'number' | 'sequence' | 'quantity' | 'newUnits' | 'oldUnits' | 'lotSize', string> & {
      readonly further: string[];
    }
  >(connection, {
    name: 'find-rests',
    text: `
      select r.number::text as "number", r.position_sequence::text as "sequence", r.quantity::text as "quantity",
             s.new_units::text as "newUnits", s.old_units::text as "oldUnits", r.venue_lot_size::text as "lotSize",
             array(select trunc(booked_quantity(source, $1::text, $2::text, 'infinity', array[s.number]), 18)::text
                   from venue_sources where venue <> '${MAIN_VENUE}') as "further"
      from position_adjustments s join position_adjustments r using (account_id, symbol, adjustment_id)
      where account_id = $1::text and symbol = $2::text and s.position_sequence >= $3::bigint
        and s.new_units is not null and r.new_units is null and r.venue_lot_size is not null`,
    values: [accountId, symbol, from.toString()],
  });
  return rows.map((row) => ({
    number: row.number,
    sequence: BigInt(row.sequence),
    quantity: fixedPoint(row.quantity),
    ratio: { newUnits: BigInt(row.newUnits), oldUnits: BigInt(row.oldUnits) },
    lotSize: fixedPoint(row.lotSize),
    further: row.further.map((quantity) => fixedPoint(quantity)),
  }));
}

/**
 * Stores the quantity of a rest, and returns it.
 * @param held the net position before the split
 */
export async function updateRest(connection: PoolClient, rest: Rest, held: FixedPoint): Promise<FixedPoint> {
  const { ratio, lotSize, further } = rest;
  const split = (quantity: FixedPoint): FixedPoint =>
    applyAdjustment({ quantity, averagePrice: 0n, realisedProfit: 0n }, ratio).quantity;
  const atMain = further.reduce((left, each) => left - each, held);
  const kept = [atMain, ...further].map(split).map((each) => each - (each % lotSize));
  const quantity = kept.reduce((sum, each) => sum + each, -split(held));
  if (quantity !== rest.quantity)
    await connection.query({
      text: 'update position_adjustments set quantity = $2::numeric where number = $1::bigint',
      values: [rest.number, fixedPointText(quantity)],
    });
  return quantity;
}
