import { assert } from '../../domain/assert';
import type { Execution } from '../../domain/execution';
import { profitOf, realisedBetween, type FillProfit } from '../../domain/fill-outcome';
import type { Position } from '../../domain/position';
import type { PoolClient } from '../pool';
import { findOutcomes } from './fill-outcomes';
import { fillIdentityText, type FillPlace } from './fills';
import type { PositionChange } from './positions';

interface Booking {
  /** The position before it. */
  readonly start: Position;
  readonly moves: readonly PositionChange[];
  /** Those of the new fills. */
  readonly places: ReadonlyMap<string, FillPlace>;
  /** True if all fills count as they were reported, and after all earlier ones. */
  readonly onlyAppends: boolean;
}

/** The P&L that the events of new fills state: what their lists show once the position is updated. Plain fills need no statement. */
export async function profitsOfBooking(
  connection: PoolClient,
  fills: readonly Execution[],
  booking: Booking,
): Promise<Map<Execution, FillProfit>> {
  if (booking.onlyAppends) return profitsOfAppended(booking);
  const newFills = fills.filter((fill) => booking.places.has(fillIdentityText(fill)));
  const outcomes = await findOutcomes(connection, newFills);
  return new Map(newFills.map((fill, index) => [fill, outcomes[index] ?? {}]));
}

function profitsOfAppended({ start, moves, places }: Booking): Map<Execution, FillProfit> {
  return new Map(
    moves.map(({ execution, after }, index) => {
      const place = places.get(fillIdentityText(execution));
      assert(place !== undefined && execution.price !== undefined, 'each move is a new fill');
      const { conversion = null, ...terms } = place.terms;
      const profit = realisedBetween(moves[index - 1]?.after ?? start, after);
      return [execution, profitOf(profit, terms, { price: execution.price, conversion })];
    }),
  );
}
