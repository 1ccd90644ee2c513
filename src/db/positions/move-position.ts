import type { Execution } from '../../domain/execution';
import { applyTrade, type Position, type Trade } from '../../domain/position';
import { foldWithCheckpoints, type NumberedTrade, type PositionAt } from '../../domain/position-steps';
import { MAIN_VENUE } from '../../domain/venue';
import { settleCorrections, settleFills, type Payment, type SettledChange } from './settle-position';
import type { PoolClient } from '../pool';
import { together } from '../transaction';
import { addVenueQuantity, recountVenueQuantities } from './venue-positions';
import { correctMoves } from './moved-positions';
import { updatePosition, type LockedPosition, type PositionChange, type PositionKey } from './positions';
import { recomputePosition, saveCheckpoints } from './recompute-position';

/** A new fill with its effect on the position. The quantity is zero if the fill is busted already. */
interface NewFill {
  readonly execution: Execution;
  readonly trade: NumberedTrade;
  readonly venue: string;
}

/** An execution that changes an earlier part of the position. */
export interface Correction extends Pick<SettledChange, 'trades'> {
  readonly execution: Execution;
  /** The number of the first fill after which the position differs. */
  readonly sequence: bigint;
}

interface MovedPosition {
  /** The position after each execution. */
  readonly moves: readonly PositionChange[];
  /** The money of the new fills, which is not posted yet. */
  readonly payments: readonly Payment<PositionChange & SettledChange>[];
}

/** The corrections belong to one order, and the new fills to any order of the position. */
export interface PositionBatch {
  readonly corrections: readonly Correction[];
  readonly newFills: readonly NewFill[];
  readonly endSequence: bigint;
  /** The time at which an execution counts. */
  readonly timeOf: (execution: Execution) => string;
}

/**
 * Applies executions to a locked position and its money. If an earlier part differs now, the position is recomputed from
 * there first; then the new fills are applied.
 * @param order that of the corrections, if there are any
 */
export async function movePosition(
  connection: PoolClient,
  order: PositionKey & { readonly venue: string },
  position: LockedPosition,
  batch: PositionBatch,
): Promise<MovedPosition> {
  const { corrections, newFills, endSequence, timeOf } = batch;
  const oldest = leastOf(corrections.map(({ sequence }) => sequence));
  if (oldest !== undefined) await correctMoves(connection, order, oldest);
  const start: PositionAt =
    oldest === undefined
      ? { position, sequence: position.lastSequence }
      : await recomputePosition(connection, order, { from: oldest, end: position.lastSequence });
  const trades = newFills.map(({ trade }) => trade).filter(({ quantity }) => quantity !== 0n);
  const { after, checkpoints } = foldWithCheckpoints(start, trades, endSequence);
  await saveCheckpoints(connection, order, checkpoints);
  const corrected = corrections.map((each) =>
    changeOf(each.execution, each.trades, start.position, timeOf(each.execution)),
  );
  const filled = changesOfPosition(start.position, batch);
  const { settled, payments } = settleFills(
    await settleCorrections(connection, order, position, corrected),
    filled,
  );
  const moves = [...corrected, ...filled];
  await together([
    updatePosition(connection, order, { ...after.position, lastSequence: endSequence, settled }, moves),
    ...[...quantitiesAtFurtherVenues(newFills)].map(([venue, added]) =>
      addVenueQuantity(connection, order, venue, added),
    ),
  ]);
  if (oldest !== undefined && order.venue !== MAIN_VENUE) await recountVenueQuantities(connection, order);
  return { moves, payments };
}

function quantitiesAtFurtherVenues(newFills: readonly NewFill[]): Map<string, bigint> {
  const quantities = new Map<string, bigint>();
  for (const { venue, trade } of newFills) {
    if (venue !== MAIN_VENUE) quantities.set(venue, (quantities.get(venue) ?? 0n) + trade.quantity);
  }
  return quantities;
}

function leastOf(sequences: readonly bigint[]): bigint | undefined {
  return sequences.reduce<bigint | undefined>(
    (least, each) => (least === undefined || each < least ? each : least),
    undefined,
  );
}

/** The position after each new fill. */
function changesOfPosition(
  start: Position,
  { newFills, timeOf }: PositionBatch,
): (PositionChange & SettledChange)[] {
  let after = start;
  return newFills.map(({ execution, trade }) => {
    if (trade.quantity !== 0n) after = applyTrade(after, trade);
    return changeOf(execution, [trade], after, timeOf(execution));
  });
}

function changeOf(
  execution: Execution,
  trades: readonly Trade[],
  after: Position,
  occurredAt: string,
): PositionChange & SettledChange {
  const { type, source, executionId: reference } = execution;
  const kind = type === 'BUST' || type === 'CORRECT' ? type : 'FILL';
  return { execution, trades, after, cause: { kind, source, reference, occurredAt } };
}
