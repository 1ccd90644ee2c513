import type { Execution } from '../../domain/execution';
import { applyTrade, type Position, type Trade } from '../../domain/position';
import { foldWithCheckpoints, type NumberedTrade, type PositionAt } from '../../domain/position-steps';
import { MAIN_VENUE } from '../../domain/venue';
import { settleCorrections, settleFills, type SettledChange } from './settle-position';
import type { PoolClient } from '../pool';
import { addVenueQuantity, recountVenueQuantities } from './venue-positions';
import { correctMoves } from './moved-positions';
import { updatePosition, type LockedPosition, type PositionChange, type PositionKey } from './positions';
import { recomputePosition, saveCheckpoints } from './recompute-position';

/** A new fill with its effect on the position. The quantity is zero if the fill is busted already. */
export interface NewFill {
  readonly execution: Execution;
  readonly trade: NumberedTrade;
}

/** An execution that changes an earlier part of the position. */
export interface Correction extends Pick<SettledChange, 'trades'> {
  readonly execution: Execution;
  /** The number of the first fill after which the position differs. */
  readonly sequence: bigint;
}

/**
 * Applies executions to a locked position and its money. If an earlier part differs now, the position is recomputed from
 * there first; then the new fills are applied. Returns the position after each execution.
 */
export async function movePosition(
  connection: PoolClient,
  order: PositionKey & { readonly venue: string },
  position: LockedPosition,
  batch: {
    readonly corrections: readonly Correction[];
    readonly newFills: readonly NewFill[];
    readonly endSequence: bigint;
  },
): Promise<readonly PositionChange[]> {
  const { corrections, newFills, endSequence } = batch;
  const oldest = leastOf(corrections.map(({ sequence }) => sequence));
  if (oldest !== undefined) await correctMoves(connection, order, oldest);
  const start: PositionAt =
    oldest === undefined
      ? { position, sequence: position.lastSequence }
      : await recomputePosition(connection, order, { from: oldest, end: position.lastSequence });
  const trades = newFills.map(({ trade }) => trade).filter(({ quantity }) => quantity !== 0n);
  const { after, checkpoints } = foldWithCheckpoints(start, trades, endSequence);
  await saveCheckpoints(connection, order, checkpoints);
  const corrected = corrections.map((each) => changeOf(each.execution, each.trades, start.position));
  const filled = changesOfPosition(start.position, newFills);
  const settled = settleFills(
    connection,
    order,
    await settleCorrections(connection, order, position, corrected),
    filled,
  );
  const moves = [...corrected, ...filled];
  await updatePosition(connection, order, { ...after.position, lastSequence: endSequence, settled }, moves);
  if (order.venue !== MAIN_VENUE) {
    const added = trades.reduce((sum, { quantity }) => sum + quantity, 0n);
    if (oldest === undefined) await addVenueQuantity(connection, order, order.venue, added);
    else await recountVenueQuantities(connection, order);
  }
  return moves;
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
  newFills: readonly NewFill[],
): (PositionChange & SettledChange)[] {
  let after = start;
  return newFills.map(({ execution, trade }) => {
    if (trade.quantity !== 0n) after = applyTrade(after, trade);
    return changeOf(execution, [trade], after);
  });
}

function changeOf(
  execution: Execution,
  trades: readonly Trade[],
  after: Position,
): PositionChange & SettledChange {
  const { type, source, executionId: reference, executedAt: occurredAt } = execution;
  const kind = type === 'BUST' || type === 'CORRECT' ? type : 'FILL';
  return { execution, trades, after, cause: { kind, source, reference, occurredAt } };
}
