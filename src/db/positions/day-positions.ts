import type { Position } from '../../domain/position';
import {
  BEFORE_FIRST_FILL,
  CHECKPOINT_INTERVAL,
  type PositionAt,
  type Step,
} from '../../domain/position-steps';
import { positionsAtEnds, type TimedStep } from '../../domain/trading-day';
import { lookupOf, type Lookup } from '../for-each-item';
import { firstRow, type Queryable } from '../pool';
import { together } from '../transaction';
import { readFillPages } from './fill-pages';
import { findAllStepsBetween } from './position-adjustments';
import {
  listPositions,
  positionText,
  type PositionKey,
  type PositionPage,
  type PositionRow,
} from './positions';
import { findLastCheckpoint } from './recompute-position';

const AFTER_ALL = 2n ** 63n - 1n;

export interface PositionDays extends PositionKey {
  /** In ascending order. */
  readonly endsMs: readonly number[];
  /** Changes or leaves out steps. No checkpoint is used then. */
  readonly revise?: ((step: Step) => Step | undefined) | undefined;
}

interface Fold extends PositionDays {
  /** The number of the first fill or adjustment that happened at the first end or later. */
  readonly firstLater: string | undefined;
}

/**
 * Calculates a position at the end of several days, by the time of its trades and not of their booking.
 * @param endsMs in ascending order
 */
export async function findPositionsByTrade(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
  endsMs: readonly number[],
): Promise<Position[]> {
  const firstLater = await findFirstStepSince(queryable, { accountId, symbol }, endsMs[0] ?? 0);
  const fold = { accountId, symbol, endsMs, firstLater };
  return (await foldToEnds(queryable, [fold]))(fold);
}

/**
 * Calculates several positions at their ends. Each begins at the last checkpoint that contains nothing later than its first end, so
 * recent days cost little.
 */
export async function foldToEnds(
  queryable: Queryable,
  folds: readonly Fold[],
): Promise<Lookup<Fold, Position[]>> {
  const ranges = await together(
    folds.map(async (fold) => {
      const { accountId, symbol, endsMs } = fold;
      const { position, sequence: after } = await findStart(queryable, fold);
      const at = new Date(endsMs.at(-1) ?? 0);
      return { fold, accountId, symbol, after, at, positions: endsMs.map(() => position) };
    }),
  );
  const stepsOf = await findAllStepsBetween(queryable, ranges, AFTER_ALL);
  const unusedOf = lookupOf(ranges.map((range) => [range, stepsOf(range)]));
  const pages = readFillPages(queryable, ranges, 'executed_at < s.at and counts_after is null');
  for await (const { range, page, isLast } of pages) {
    const until = isLast ? AFTER_ALL : (page.at(-1)?.step.sequence ?? 0n) - 1n;
    const between = unusedOf(range);
    const own = between.splice(0, between.findLastIndex(({ step }) => step.sequence <= until) + 1);
    // What counts between two fills follows the fill with the same number. The sort is stable.
    const steps = [...page, ...own].toSorted((a, b) => Number(a.step.sequence - b.step.sequence));
    range.positions = positionsAtEnds(range.positions, counting(steps, range.fold.revise), range.fold.endsMs);
  }
  return lookupOf(ranges.map(({ fold, positions }) => [fold, positions]));
}

async function findStart(queryable: Queryable, fold: Fold): Promise<PositionAt> {
  const before = BigInt(fold.firstLater ?? AFTER_ALL);
  if (fold.revise !== undefined || before <= CHECKPOINT_INTERVAL) return BEFORE_FIRST_FILL;
  return (await findLastCheckpoint(queryable, fold, before)) ?? BEFORE_FIRST_FILL;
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
): Promise<string | undefined> {
  const row = await firstRow<{ sequence: string | null }>(queryable, {
    text: `
      select least(
        (select min(position_sequence + 0) from fills
         where account_id = $1::text and symbol = $2::text and executed_at >= $3::timestamptz),
        (select min(position_sequence) from position_adjustments
         where account_id = $1::text and symbol = $2::text and effective_at >= $3::timestamptz))::text as "sequence"`,
    values: [accountId, symbol, new Date(sinceMs)],
  });
  return row?.sequence ?? undefined;
}
