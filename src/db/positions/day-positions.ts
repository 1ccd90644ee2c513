import { fixedPoint } from '../../domain/decimal';
import type { Position } from '../../domain/position';
import { BEFORE_FIRST_FILL, type Step } from '../../domain/position-steps';
import { positionsAtEnds, type TimedStep } from '../../domain/trading-day';
import { allRows, firstRow, type Queryable } from '../pool';
import { findStepsBetweenFills } from './position-adjustments';
import {
  listPositions,
  positionText,
  type PositionKey,
  type PositionPage,
  type PositionRow,
} from './positions';
import { findLastCheckpoint } from './recompute-position';

const PAGE_FILLS = 10_000;
const AFTER_ALL = 2n ** 63n - 1n;

/**
 * Calculates a position at the end of several days, by the time of its trades and not of their booking. It begins at the last
 * checkpoint that contains nothing later than the first of these days, so recent days cost little.
 * @param endsMs in ascending order
 * @param revise changes or leaves out steps. No checkpoint is used then.
 */
export async function findPositionsByTrade(
  queryable: Queryable,
  key: PositionKey,
  endsMs: readonly number[],
  revise?: (step: Step) => Step | undefined,
): Promise<Position[]> {
  const [first = 0] = endsMs;
  const last = endsMs.at(-1) ?? first;
  const start = revise === undefined ? await findStart(queryable, key, first) : BEFORE_FIRST_FILL;
  let positions = endsMs.map(() => start.position);
  const between = await findStepsBetweenFills(queryable, key, { after: start.sequence, end: AFTER_ALL });
  let after = start.sequence;
  let page: TimedStep[];
  do {
    page = await findTimedTrades(queryable, key, { after, beforeMs: last });
    const isLast = page.length < PAGE_FILLS;
    after = page.at(-1)?.step.sequence ?? after;
    const until = isLast ? AFTER_ALL : after - 1n;
    const own = between.splice(0, between.findLastIndex(({ step }) => step.sequence <= until) + 1);
    // What counts between two fills follows the fill with the same number. The sort is stable.
    const steps = [...page, ...own].toSorted((a, b) => Number(a.step.sequence - b.step.sequence));
    positions = positionsAtEnds(positions, counting(steps, revise), endsMs);
  } while (page.length === PAGE_FILLS);
  return positions;
}

async function findStart(
  queryable: Queryable,
  key: PositionKey,
  beforeMs: number,
): Promise<typeof BEFORE_FIRST_FILL> {
  const firstLater = (await findFirstStepSince(queryable, key, beforeMs)) ?? AFTER_ALL;
  return (await findLastCheckpoint(queryable, key, firstLater)) ?? BEFORE_FIRST_FILL;
}

/** A busted fill has no quantity. */
function counting(steps: readonly TimedStep[], revise = (step: Step): Step | undefined => step): TimedStep[] {
  return steps.flatMap(({ step: booked, atMs }) => {
    const step = revise(booked);
    return step !== undefined && ('adjustment' in step || step.quantity !== 0n) ? { step, atMs } : [];
  });
}

/** Lists an account's positions by symbol at the end of a day, by the time of the trades. */
export async function listDayPositions(
  queryable: Queryable,
  endMs: number,
  page: PositionPage,
): Promise<PositionRow[]> {
  const rows = await listPositions(queryable, page);
  const all: PositionRow[] = [];
  for (const row of rows) {
    const [position] = await findPositionsByTrade(queryable, row, [endMs]);
    if (position !== undefined) all.push({ ...row, ...positionText(position, row.multiplier) });
  }
  return all;
}

/** The number of the first fill or adjustment that happened at a time or later. Without `+ 0`, PostgreSQL walks from the first fill. */
async function findFirstStepSince(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
  sinceMs: number,
): Promise<bigint | undefined> {
  const row = await firstRow<{ sequence: string | null }>(queryable, {
    text: `
      select least(
        (select min(position_sequence + 0) from fills
         where account_id = $1::text and symbol = $2::text and executed_at >= $3::timestamptz),
        (select min(position_sequence) from position_adjustments
         where account_id = $1::text and symbol = $2::text and effective_at >= $3::timestamptz))::text as "sequence"`,
    values: [accountId, symbol, new Date(sinceMs)],
  });
  return row?.sequence == null ? undefined : BigInt(row.sequence);
}

async function findTimedTrades(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
  { after, beforeMs }: { readonly after: bigint; readonly beforeMs: number },
): Promise<TimedStep[]> {
  const rows = await allRows<{ quantity: string; price: string; sequence: string; at: Date }>(queryable, {
    text: `
      select trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end)::text as "quantity",
             trim_scale(effective_price)::text as "price", position_sequence::text as "sequence", executed_at as "at"
      from fills
      where account_id = $1::text and symbol = $2::text and position_sequence > $3::bigint
        and executed_at < $4::timestamptz and counts_after is null
      order by position_sequence limit ${PAGE_FILLS}`,
    values: [accountId, symbol, after.toString(), new Date(beforeMs)],
  });
  return rows.map(({ quantity, price, sequence, at }) => ({
    step: { quantity: fixedPoint(quantity), price: fixedPoint(price), sequence: BigInt(sequence) },
    atMs: at.getTime(),
  }));
}
