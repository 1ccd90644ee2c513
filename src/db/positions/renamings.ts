import type { AdjustmentBody } from '../../contracts/adjustments';
import { assert } from '../../domain/assert';
import type { Execution } from '../../domain/execution';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { findPositionsByTrade } from './day-positions';
import { insertAdjustmentStep, type Place } from './position-adjustments';
import { lockPosition, type PositionKey } from './positions';

const NOTHING = { quantity: 0n, price: null };
/** Equal splits of an old and a new symbol that are closer than this are the same one, booked under both names. */
const SAME_SPLIT_MS = 7 * 86_400_000;

/**
 * Places the new fill of an order whose symbol has changed since. It counts right after the change, where the old position is
 * empty whatever has taken its name, and is moved on from there through each further change. The moves are stored empty, and
 * `correctMoves` fills them.
 * @returns the number of the fill that it follows
 */
export async function followRenamings(connection: PoolClient, fill: Execution): Promise<bigint> {
  const { accountId } = fill;
  let stage = await findStage(connection, fill, fill.symbol);
  const { sequence } = stage;
  assert(sequence !== null, 'a fill follows a symbol change, or precedes a split before it');
  await connection.query({
    text: `
      update fills set counts_after = $3::bigint, counts_at = $4::timestamptz
      where source = $1::text and execution_id = $2::text`,
    values: [fill.source, fill.executionId, sequence, stage.move?.arrivesAt],
  });
  // Each turn follows a later change.
  while (stage.move !== null && stage.sequence !== null) {
    const { symbol, move } = stage;
    const out: Place = { sequence: BigInt(stage.sequence), effectiveAt: move.at, countsAt: move.leavesAt };
    await insertAdjustmentStep(connection, move.id, { accountId, symbol }, out, {
      ...NOTHING,
      isTrade: false,
    });
    const key = { accountId, symbol: move.newSymbol };
    const { lastSequence } = await lockPosition(connection, key);
    stage = await findStage(connection, fill, key.symbol, move);
    const place = { sequence: BigInt(stage.sequence ?? lastSequence), effectiveAt: move.at };
    const into: Place = { ...place, countsAt: stage.move?.arrivesAt };
    await insertAdjustmentStep(connection, move.id, key, into, { ...NOTHING, isTrade: true });
  }
  return BigInt(sequence);
}

/** Where a fill counts in one of the symbols that it passes. */
interface Stage {
  readonly symbol: string;
  /** The number of the fill that it follows; null: it comes last. */
  readonly sequence: string | null;
  /** Null if it stays, or if it precedes a split: an earlier move then takes it along. */
  readonly move: Move | null;
}

/** The times are RFC 3339. */
interface Move {
  readonly id: string;
  readonly newSymbol: string;
  /** The time of the symbol change. */
  readonly since: string;
  /** From when on the fill counts under the new symbol: the change or, if that is later, the trade. */
  readonly at: string;
  /** The `countsAt` of the fill and of its move: right after the move before. */
  readonly arrivesAt: string;
  readonly leavesAt: string;
}

async function findStage(
  connection: PoolClient,
  { accountId, clientOrderId, executedAt }: Execution,
  symbol: string,
  before?: Move,
): Promise<Stage> {
  const stage = await firstRow<Stage>(connection, {
    text: `
      select $3::text as "symbol", coalesce(split.position_sequence, last_move.position_sequence)::text as "sequence",
             case when split.position_sequence is null and r.id is not null then json_build_object(
               'id', r.id, 'newSymbol', r.new_symbol, 'since', ${rfc3339('r.effective_at')},
               'at', ${rfc3339('greatest(r.effective_at, arrival)')}, 'arrivesAt', ${rfc3339('(last_move.at + tick)')},
               'leavesAt', ${rfc3339('(last_move.at + 2 * tick)')}) end as "move"
      from cast('1 microsecond' as interval) as tick
      cross join greatest($4::timestamptz, $5::timestamptz + tick) as arrival
      left join next_renaming($1::text, $2::text, $3::text, $4::timestamptz) r on true
      left join lateral (
        select position_sequence, coalesce(counts_at, effective_at) as at from position_adjustments
        where account_id = $1::text and symbol = $3::text and adjustment_id = r.id
        order by 1 desc, 2 desc limit 1) last_move on true
      left join lateral (
        select position_sequence from position_adjustments
        where account_id = $1::text and symbol = $3::text and new_units is not null
          and effective_at between arrival and coalesce(r.effective_at, 'infinity')
        order by effective_at, number limit 1) split on true`,
    values: [accountId, clientOrderId, symbol, before?.since, executedAt],
  });
  assert(stage !== undefined, 'outer joins return a row');
  return stage;
}

/**
 * Lists the symbols under which an account held an instrument at a time. Those that have changed into it since count only if the
 * account had none of it then: otherwise two instruments were merged.
 * @param until ignores the changes from this time on
 */
export async function listSymbolsAt(
  queryable: Queryable,
  key: PositionKey,
  at: string,
  until = 'infinity',
): Promise<string[]> {
  const changes = await allRows<{ symbol: string; at: string }>(queryable, {
    text: `
      select symbol as "symbol", ${rfc3339('effective_at')} as "at" from renamings($1::text)
      where new_symbol = $2::text and effective_at > $3::timestamptz and effective_at < $4::timestamptz`,
    values: [key.accountId, key.symbol, at, until],
  });
  const symbols = [key.symbol];
  if (changes.length === 0 || (await wasHeld(queryable, key, at))) return symbols;
  for (const change of changes)
    symbols.push(...(await listSymbolsAt(queryable, { ...key, symbol: change.symbol }, at, change.at)));
  return symbols;
}

async function wasHeld(queryable: Queryable, key: PositionKey, at: string): Promise<boolean> {
  const [held] = await findPositionsByTrade(queryable, key, [Date.parse(at)]);
  return held?.quantity !== 0n;
}

type BookedSplit = Pick<
  AdjustmentBody,
  'id' | 'accountId' | 'symbol' | 'kind' | 'ratio' | 'lotSize' | 'price'
> & {
  readonly at: string;
};

/** Lists the splits of a new symbol that are booked already, and that reach the old one through its change. The oldest comes first. */
export async function listAwaitedSplits(
  queryable: Queryable,
  { accountId, symbol, newSymbol }: Pick<AdjustmentBody, 'accountId' | 'symbol' | 'newSymbol'>,
): Promise<BookedSplit[]> {
  if (newSymbol === undefined) return [];
  const rows = await allRows<{ split: BookedSplit }>(queryable, {
    text: `
      select terms || jsonb_build_object(
        'id', id, 'accountId', account_id, 'symbol', symbol, 'kind', kind, 'at', ${rfc3339('effective_at')}) as "split"
      from adjustments where account_id = $1::text and kind = 'SPLIT' and (decision ->> 'isBooked')::boolean
      order by effective_at`,
    values: [accountId],
  });
  const splits = rows.map(({ split }) => split);
  const awaited: BookedSplit[] = [];
  for (const split of splits.filter((each) => each.symbol === newSymbol)) {
    if (await wasHeld(queryable, split, split.at)) continue;
    const symbols = await listSymbolsAt(queryable, { accountId, symbol }, split.at);
    const isSame = (other: BookedSplit): boolean =>
      symbols.includes(other.symbol) &&
      other.ratio === split.ratio &&
      Math.abs(Date.parse(other.at) - Date.parse(split.at)) < SAME_SPLIT_MS;
    if (!splits.some(isSame)) awaited.push(split);
  }
  return awaited;
}
