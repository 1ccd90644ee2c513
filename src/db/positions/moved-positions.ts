import { applyAdjustment, type Adjustment } from '../../domain/adjustment';
import { fixedPoint, fixedPointText, type FixedPoint } from '../../domain/decimal';
import { applyTrade, type Position } from '../../domain/position';
import { BEFORE_FIRST_FILL } from '../../domain/position-steps';
import { settleCorrections } from './settle-position';
import { allRows, type PoolClient } from '../pool';
import { lockPosition, updatePosition, type LockedPosition, type PositionKey } from './positions';
import { findLastCheckpoint, readSteps, recomputePosition } from './recompute-position';
import { findRests, updateRest, type Rest } from './split-rests';

/** Recomputes a position from the place of an adjustment on. Its history shows it as a correction without a source. */
export async function correctPosition(
  connection: PoolClient,
  key: PositionKey,
  position: LockedPosition,
  { id, sequence }: { readonly id: string; readonly sequence: bigint },
): Promise<void> {
  const { lastSequence } = position;
  await correctMoves(connection, key, sequence);
  const range = { from: sequence, end: lastSequence };
  const { position: after } = await recomputePosition(connection, key, range);
  const execution = { source: '', type: 'CORRECT', executionId: id, clientOrderId: id } as const;
  const cause = { kind: 'ADJUSTMENT', reference: id } as const;
  const settled = await settleCorrections(connection, key, position, [{ cause, trades: [], after }]);
  await updatePosition(connection, key, { ...after, lastSequence, settled }, [{ execution, after }]);
}

/** What a renaming has moved to the new symbol: all that the position held at this place. */
interface Move {
  readonly id: string;
  readonly newSymbol: string;
  /** The numbers of the steps in the old and in the new position. */
  readonly outNumber: string;
  readonly inNumber: string;
  /** The places of these steps. */
  readonly sequence: bigint;
  readonly newSequence: bigint;
  readonly quantity: FixedPoint;
  readonly price: FixedPoint | null;
}

/**
 * Corrects what renamings have moved and the rests of splits, after the part of a locked position from fill number `from` on has
 * changed.
 */
export async function correctMoves(connection: PoolClient, key: PositionKey, from: bigint): Promise<void> {
  const moves = await findMoves(connection, key, from);
  const rests = await findRests(connection, key, from);
  if (moves.length + rests.length === 0) return;
  const changed = await recomputeMoves(connection, key, from, moves, rests);
  for (const { id, newSymbol: symbol, newSequence: sequence } of firstOfEach(changed)) {
    const newKey = { accountId: key.accountId, symbol };
    await correctPosition(connection, newKey, await lockPosition(connection, newKey), { id, sequence });
  }
}

/** Returns the moves that had taken something else along. */
async function recomputeMoves(
  connection: PoolClient,
  key: PositionKey,
  from: bigint,
  moves: readonly Move[],
  rests: readonly Rest[],
): Promise<Move[]> {
  const movesByNumber = new Map(moves.map((move) => [move.outNumber, move]));
  const restsByNumber = new Map(rests.map((rest) => [rest.number, rest]));
  const start = (await findLastCheckpoint(connection, key, from)) ?? BEFORE_FIRST_FILL;
  const end = [...moves, ...rests].reduce((last, { sequence }) => (sequence > last ? sequence : last), from);
  const changed: Move[] = [];
  let { position } = start;
  let beforeSplit = 0n;
  const corrected = async (adjustment: Adjustment, number: string): Promise<Adjustment> => {
    if ('newUnits' in adjustment) {
      beforeSplit = position.quantity;
      return adjustment;
    }
    const [move, rest] = [movesByNumber.get(number), restsByNumber.get(number)];
    if (rest !== undefined)
      return { ...adjustment, quantity: await updateRest(connection, rest, beforeSplit) };
    if (move === undefined) return adjustment;
    if (!hasMoved(move, position)) {
      await updateMove(connection, move, position);
      changed.push(move);
    }
    return { ...adjustment, quantity: -position.quantity };
  };
  for await (const { steps } of readSteps(connection, key, { after: start.sequence, end })) {
    for (const step of steps) {
      position =
        'adjustment' in step
          ? applyAdjustment(position, await corrected(step.adjustment, step.number ?? ''))
          : applyTrade(position, step);
    }
  }
  return changed;
}

function hasMoved({ quantity, price }: Move, held: Position): boolean {
  return quantity === held.quantity && price === held.averagePrice;
}

/** The move with the lowest place in each new symbol. */
function firstOfEach(moves: readonly Move[]): Iterable<Move> {
  const lastFirst = moves.toSorted((a, b) => Number(b.newSequence - a.newSequence));
  return new Map(lastFirst.map((move) => [move.newSymbol, move])).values();
}

/** Finds the moves out of a position that follow fill number `from` or a later one. */
async function findMoves(
  connection: PoolClient,
  { accountId, symbol }: PositionKey,
  from: bigint,
): Promise<Move[]> {
  const rows = await allRows<
    Omit<Move, 'sequence' | 'newSequence' | 'quantity' | 'price'> &
      Record<'sequence' | 'newSequence' | 'quantity', string> & { readonly price: string | null }
  >(connection, {
    name: 'find-moves',
    text: `
      select o.adjustment_id as "id", o.new_symbol as "newSymbol", o.number::text as "outNumber", i.number::text as "inNumber",
             o.position_sequence::text as "sequence", i.position_sequence::text as "newSequence",
             i.quantity::text as "quantity", i.price::text as "price"
      from (
        select s.*, a.terms ->> 'newSymbol' as new_symbol,
               row_number() over (partition by s.adjustment_id order by s.number) as turn
        from position_adjustments s join adjustments a on a.id = s.adjustment_id
        where s.account_id = $1::text and s.symbol = $2::text and a.symbol = $2::text and a.kind = 'RENAMING'
      ) o
      -- The steps of a renaming are numbered in the same order in both positions.
      join lateral (
        select i.* from position_adjustments i
        where i.account_id = $1::text and i.symbol = o.new_symbol and i.adjustment_id = o.adjustment_id
        order by i.number offset o.turn - 1 limit 1
      ) i on true
      where o.position_sequence >= $3::bigint`,
    values: [accountId, symbol, from.toString()],
  });
  return rows.map(({ sequence, newSequence, quantity, price, ...row }) => ({
    ...row,
    sequence: BigInt(sequence),
    newSequence: BigInt(newSequence),
    quantity: fixedPoint(quantity),
    price: price === null ? null : fixedPoint(price),
  }));
}

async function updateMove(
  connection: PoolClient,
  { outNumber, inNumber }: Move,
  { quantity, averagePrice }: Position,
): Promise<void> {
  await connection.query({
    text: `
      update position_adjustments
      set quantity = case number when $1::bigint then -$3::numeric else $3::numeric end,
          price = case number when $2::bigint then $4::numeric end
      where number in ($1::bigint, $2::bigint)`,
    values: [
      outNumber,
      inNumber,
      fixedPointText(quantity),
      averagePrice === null ? null : fixedPointText(averagePrice),
    ],
  });
}
