import { assert } from '../../domain/assert';
import { fixedPoint } from '../../domain/decimal';
import { foldTrades, type Trade } from '../../domain/position';
import {
  BEFORE_FIRST_FILL,
  CHECKPOINT_INTERVAL,
  foldWithCheckpoints,
  type NumberedTrade,
  type PositionAt,
  type Step,
} from '../../domain/position-steps';
import { allRows, firstRow, type Queryable } from '../pool';
import { findStepsBetweenFills } from './position-adjustments';
import { positionOf, positionText, type PositionKey, type PositionText } from './positions';

/** Maximum blocks of fills in memory at a time. */
const BLOCKS_PER_PAGE = 40;
/** Maximum single fills in memory at a time. */
const FILLS_PER_PAGE = BLOCKS_PER_PAGE * Number(CHECKPOINT_INTERVAL);

/**
 * The fills from one checkpoint to the next, stored as one row so that recomputing reads less. `fill_blocks` and
 * `position_checkpoints` are caches: their rows can be deleted at any time, and the next amendment writes them again.
 */
interface FillBlock {
  /** The number of the block's last fill, which is also that of a checkpoint. */
  readonly sequence: bigint;
  /** In the order of booking, without busted fills. */
  readonly trades: readonly Trade[];
}

/** A range of fills by their numbers: greater than `after`, up to `end`. */
interface FillRange {
  readonly after: bigint;
  readonly end: bigint;
  readonly limit: number;
}

/**
 * Recomputes a position up to fill number `end` after fills from number `from` on were amended, and rewrites the
 * checkpoints on the way. It starts at the last checkpoint before `from`, so the time it takes grows with the number of
 * fills since. The position must be locked by this transaction.
 */
export async function recomputePosition(
  connection: Queryable,
  key: PositionKey,
  { from, end }: { readonly from: bigint; readonly end: bigint },
): Promise<PositionAt> {
  let reached = (await findLastCheckpoint(connection, key, from)) ?? BEFORE_FIRST_FILL;
  while (reached.sequence < end) {
    const page = { after: reached.sequence, end, limit: BLOCKS_PER_PAGE };
    const blocks = await findFillBlocks(connection, key, page);
    // Fills that no block covers are read one by one: those after the last block, and those of deleted blocks.
    const blocksStart = blocks[0] === undefined ? end : blocks[0].sequence - CHECKPOINT_INTERVAL;
    reached = await foldFills(connection, key, { start: reached, end: blocksStart }, (checkpoints) =>
      saveCheckpoints(connection, key, checkpoints),
    );
    const checkpoints = foldBlocks(reached, blocks);
    await upsertCheckpoints(connection, key, checkpoints);
    reached = checkpoints.at(-1) ?? reached;
  }
  return reached;
}

/** Applies consecutive blocks, up to the first missing one, and returns a checkpoint for each. */
function foldBlocks(start: PositionAt, blocks: readonly FillBlock[]): PositionAt[] {
  const checkpoints: PositionAt[] = [];
  let reached = start;
  for (const { sequence, trades } of blocks) {
    if (sequence !== reached.sequence + CHECKPOINT_INTERVAL) break;
    reached = { position: foldTrades(trades, reached.position), sequence };
    checkpoints.push(reached);
  }
  return checkpoints;
}

/** What counts between two fills follows the fill with the same number. */
function inOrder(trades: readonly Step[], between: readonly Step[]): readonly Step[] {
  if (between.length === 0) return trades;
  // The sort is stable.
  return [...trades, ...between].toSorted((a, b) => Number(a.sequence - b.sequence));
}

/** Reads in pages what changes a position after one fill, up to another. */
export async function* readSteps(
  queryable: Queryable,
  key: PositionKey,
  { after, end }: { readonly after: bigint; readonly end: bigint },
): AsyncGenerator<{ readonly steps: readonly Step[]; readonly pageEnd: bigint }> {
  let reached = after;
  while (reached < end) {
    const trades = await findTrades(queryable, key, { after: reached, end, limit: FILLS_PER_PAGE });
    const last = trades.at(-1);
    const pageEnd = trades.length < FILLS_PER_PAGE || last === undefined ? end : last.sequence;
    assert(pageEnd > reached, 'each page of fills ends after the previous one');
    const between = await findStepsBetweenFills(queryable, key, { after: reached, end: pageEnd });
    yield {
      steps: inOrder(
        trades,
        between.map(({ step }) => step),
      ),
      pageEnd,
    };
    reached = pageEnd;
  }
}

/** Applies a position's fills one by one, in pages. `onCheckpoints` receives the checkpoints of each page. */
export async function foldFills(
  queryable: Queryable,
  key: PositionKey,
  { start, end }: { readonly start: PositionAt; readonly end: bigint },
  onCheckpoints: (checkpoints: readonly PositionAt[]) => Promise<void>,
): Promise<PositionAt> {
  let reached = start;
  for await (const { steps, pageEnd } of readSteps(queryable, key, { after: start.sequence, end })) {
    const { after, checkpoints } = foldWithCheckpoints(reached, steps, pageEnd);
    await onCheckpoints(checkpoints);
    reached = after;
  }
  return reached;
}

/** Saves checkpoints and the block of fills before each of them. The position must be locked by this transaction. */
export async function saveCheckpoints(
  connection: Queryable,
  key: PositionKey,
  checkpoints: readonly PositionAt[],
): Promise<void> {
  if (checkpoints.length === 0) return;
  await upsertCheckpoints(connection, key, checkpoints);
  await insertFillBlocks(
    connection,
    key,
    checkpoints.map(({ sequence }) => sequence),
  );
}

/** Finds the last checkpoint before a fill. */
export async function findLastCheckpoint(
  queryable: Queryable,
  key: PositionKey,
  before: bigint,
): Promise<PositionAt | undefined> {
  const row = await firstRow<PositionText & { readonly sequence: string }>(queryable, {
    name: 'find-last-checkpoint',
    text: `
      select position_sequence::text as "sequence", quantity::text as "quantity",
             average_price::text as "averagePrice", realised_profit::text as "realisedProfit"
      from position_checkpoints
      where account_id = $1::text and symbol = $2::text and position_sequence < $3::bigint
      order by position_sequence desc limit 1`,
    values: [key.accountId, key.symbol, before.toString()],
  });
  return row === undefined ? undefined : { position: positionOf(row), sequence: BigInt(row.sequence) };
}

async function upsertCheckpoints(
  connection: Queryable,
  key: PositionKey,
  checkpoints: readonly PositionAt[],
): Promise<void> {
  if (checkpoints.length === 0) return;
  const texts = checkpoints.map(({ position }) => positionText(position));
  await connection.query({
    name: 'upsert-checkpoints',
    text: `
      insert into position_checkpoints
        (account_id, symbol, position_sequence, quantity, average_price, realised_profit)
      select $1::text, $2::text, c.position_sequence, c.quantity, c.average_price, c.realised_profit
      from unnest($3::bigint[], $4::numeric[], $5::numeric[], $6::numeric[])
        as c (position_sequence, quantity, average_price, realised_profit)
      on conflict on constraint position_checkpoints_pkey do update
      set quantity = excluded.quantity, average_price = excluded.average_price,
          realised_profit = excluded.realised_profit`,
    values: [
      key.accountId,
      key.symbol,
      checkpoints.map(({ sequence }) => sequence.toString()),
      texts.map(({ quantity }) => quantity),
      texts.map(({ averagePrice }) => averagePrice),
      texts.map(({ realisedProfit }) => realisedProfit),
    ],
  });
}

/** Finds the effective quantity and price of fills that count in their own place. Busted fills are left out. */
async function findTrades(
  queryable: Queryable,
  key: PositionKey,
  range: FillRange,
): Promise<NumberedTrade[]> {
  const rows = await allRows<{ quantity: string; price: string; sequence: string }>(queryable, {
    name: 'find-trades',
    text: `
      select trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end)::text as "quantity",
             trim_scale(effective_price)::text as "price", position_sequence::text as "sequence"
      from fills
      where account_id = $1::text and symbol = $2::text and position_sequence > $3::bigint
        and position_sequence <= $4::bigint and effective_quantity > 0 and counts_after is null
      order by position_sequence limit $5::integer`,
    values: [key.accountId, key.symbol, range.after.toString(), range.end.toString(), range.limit],
  });
  return rows.map(({ quantity, price, sequence }) => ({
    quantity: fixedPoint(quantity),
    price: fixedPoint(price),
    sequence: BigInt(sequence),
  }));
}

/** The text of a block, for example `10@1.1 -4@1.2`. */
const TRADES_TEXT = `
  coalesce(
    string_agg(
      (case f.side when 'sell' then -trim_scale(f.effective_quantity) else trim_scale(f.effective_quantity) end)::text
        || '@' || trim_scale(f.effective_price)::text, ' ' order by f.position_sequence),
    '')`;

function tradesOf(text: string): Trade[] {
  if (text === '') return [];
  return text.split(' ').map((trade) => {
    const at = trade.indexOf('@');
    return { quantity: fixedPoint(trade.slice(0, at)), price: fixedPoint(trade.slice(at + 1)) };
  });
}

async function findFillBlocks(
  queryable: Queryable,
  key: PositionKey,
  range: FillRange,
): Promise<FillBlock[]> {
  const rows = await allRows<{ sequence: string; trades: string }>(queryable, {
    name: 'find-fill-blocks',
    text: `
      select position_sequence::text as "sequence", trades as "trades" from fill_blocks
      where account_id = $1::text and symbol = $2::text and position_sequence > $3::bigint
        and position_sequence <= $4::bigint
      order by position_sequence limit $5::integer`,
    values: [key.accountId, key.symbol, range.after.toString(), range.end.toString(), range.limit],
  });
  return rows.map(({ sequence, trades }) => ({ sequence: BigInt(sequence), trades: tradesOf(trades) }));
}

/**
 * Copies fills into blocks that end at the given numbers. There is no block where an adjustment has its place. A trigger deletes a
 * block when one of its fills changes.
 */
async function insertFillBlocks(
  connection: Queryable,
  key: PositionKey,
  sequences: readonly bigint[],
): Promise<void> {
  await connection.query({
    name: 'insert-fill-blocks',
    text: `
      insert into fill_blocks (account_id, symbol, position_sequence, trades)
      select $1::text, $2::text, block.sequence, ${TRADES_TEXT}
      from unnest($3::bigint[]) as block (sequence)
      left join fills f
        on f.account_id = $1::text and f.symbol = $2::text and f.effective_quantity > 0 and f.counts_after is null
        and f.position_sequence > block.sequence - $4::bigint and f.position_sequence <= block.sequence
      where not exists (
        select from position_adjustments a
        where a.account_id = $1::text and a.symbol = $2::text
          and a.position_sequence > block.sequence - $4::bigint and a.position_sequence <= block.sequence)
      group by block.sequence
      on conflict on constraint fill_blocks_pkey do nothing`,
    values: [key.accountId, key.symbol, sequences.map(String), CHECKPOINT_INTERVAL.toString()],
  });
}

/** Finds the blocks that don't match their fills and returns the numbers at which they end. */
export async function findDifferingFillBlocks(queryable: Queryable, key: PositionKey): Promise<bigint[]> {
  const rows = await allRows<{ sequence: string }>(queryable, {
    text: `
      select b.position_sequence::text as "sequence" from fill_blocks b
      where b.account_id = $1::text and b.symbol = $2::text and b.trades <> (
        select ${TRADES_TEXT} from fills f
        where f.account_id = $1::text and f.symbol = $2::text and f.effective_quantity > 0 and f.counts_after is null
          and f.position_sequence > b.position_sequence - $3::bigint and f.position_sequence <= b.position_sequence)
      order by b.position_sequence`,
    values: [key.accountId, key.symbol, CHECKPOINT_INTERVAL.toString()],
  });
  return rows.map(({ sequence }) => BigInt(sequence));
}
