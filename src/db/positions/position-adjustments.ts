import type { Adjustment } from '../../domain/adjustment';
import { fixedPoint, fixedPointText, type FixedPoint } from '../../domain/decimal';
import type { TimedStep } from '../../domain/trading-day';
import { rowsOfEach, type Lookup } from '../for-each-item';
import { allRows, type PoolClient, type Queryable } from '../pool';
import type { PositionKey } from './positions';

/** The columns that describe a step of an adjustment. */
export interface AdjustmentText {
  readonly quantity: string | null;
  readonly price: string | null;
  readonly isTrade: boolean;
  readonly newUnits: string | null;
  readonly oldUnits: string | null;
  readonly lotSize: string | null;
}

export function adjustmentOf(text: AdjustmentText): Adjustment {
  const { quantity, isTrade, newUnits, oldUnits, lotSize } = text;
  const price = text.price === null ? null : fixedPoint(text.price);
  if (newUnits !== null) return { newUnits: BigInt(newUnits), oldUnits: BigInt(oldUnits ?? '') };
  return lotSize === null
    ? { quantity: fixedPoint(quantity ?? ''), price, isTrade }
    : { lotSize: fixedPoint(lotSize), price };
}

function textOf(adjustment: Adjustment): AdjustmentText {
  const nothing = {
    quantity: null,
    price: null,
    isTrade: false,
    newUnits: null,
    oldUnits: null,
    lotSize: null,
  };
  if ('newUnits' in adjustment) {
    const { newUnits, oldUnits } = adjustment;
    return { ...nothing, newUnits: newUnits.toString(), oldUnits: oldUnits.toString() };
  }
  const price = adjustment.price === null ? null : fixedPointText(adjustment.price);
  if ('lotSize' in adjustment) return { ...nothing, price, lotSize: fixedPointText(adjustment.lotSize) };
  return { ...nothing, price, quantity: fixedPointText(adjustment.quantity), isTrade: adjustment.isTrade };
}

type StepRow = AdjustmentText & {
  readonly sequence: string;
  readonly at: Date;
  readonly number: string | null;
};

const STEP_COLUMNS = `
  b.position_sequence::text as "sequence", b.effective_at as "at", trim_scale(b.quantity)::text as "quantity",
  trim_scale(b.price)::text as "price", b.is_trade as "isTrade", trim_scale(b.new_units)::text as "newUnits",
  trim_scale(b.old_units)::text as "oldUnits", trim_scale(b.lot_size)::text as "lotSize", b.step_number::text as "number"`;

function timedStepOf({ sequence, at, number, ...text }: StepRow): TimedStep {
  return { step: { adjustment: adjustmentOf(text), sequence: BigInt(sequence), number }, atMs: at.getTime() };
}

/**
 * Finds what counts between the fills with the numbers above `after`, up to `end`, in its order: adjustments, trades from before
 * a split that have arrived after it, and the fills of orders from before a symbol change.
 */
export async function findStepsBetweenFills(
  queryable: Queryable,
  { accountId, symbol }: PositionKey,
  { after, end }: { readonly after: bigint; readonly end: bigint },
): Promise<TimedStep[]> {
  const rows = await allRows<StepRow>(queryable, {
    name: 'find-steps-between-fills',
    text: `select ${STEP_COLUMNS} from steps_between_fills($1::text, $2::text, $3::bigint, $4::bigint) b`,
    values: [accountId, symbol, after.toString(), end.toString()],
  });
  return rows.map(timedStepOf);
}

/** `findStepsBetweenFills` for several positions. */
export async function findAllStepsBetween<Range extends PositionKey & { readonly after: bigint }>(
  queryable: Queryable,
  ranges: readonly Range[],
  end: bigint,
): Promise<Lookup<Range, TimedStep[]>> {
  const rowsOf = await rowsOfEach<Range, StepRow>(queryable, ranges, {
    columns: {
      'account_id text': ({ accountId }) => accountId,
      'symbol text': ({ symbol }) => symbol,
      'after bigint': ({ after }) => String(after),
    },
    text: `select ${STEP_COLUMNS} from steps_between_fills(s.account_id, s.symbol, s.after, ${end}) b`,
  });
  return (range) => rowsOf(range).map(timedStepOf);
}

export interface Place {
  /** The number of the fill that the adjustment follows; 0 before the first one. */
  readonly sequence: bigint;
  /** RFC 3339. */
  readonly effectiveAt: string;
  /** Orders it among the steps that follow the same fill. Default: `effectiveAt`. */
  readonly countsAt?: string | undefined;
}

/** `venueLotSize` marks the steps of a split that each venue applies by itself; see `Rest`. */
export type StoredAdjustment = Adjustment & { readonly venueLotSize?: FixedPoint };

/** Stores a step. The position must be locked by this transaction. */
export async function insertAdjustmentStep(
  connection: PoolClient,
  id: string,
  { accountId, symbol }: PositionKey,
  { sequence, effectiveAt, countsAt }: Place,
  { venueLotSize, ...adjustment }: StoredAdjustment,
): Promise<void> {
  const { quantity, price, isTrade, newUnits, oldUnits, lotSize } = textOf(adjustment);
  await connection.query({
    text: `
      insert into position_adjustments
        (adjustment_id, account_id, symbol, position_sequence, effective_at, quantity, price, is_trade, new_units, old_units,
         lot_size, counts_at, venue_lot_size, splits_base)
      values ($1::text, $2::text, $3::text, $4::bigint, $5::timestamptz, $6::numeric, $7::numeric, $8::boolean, $9::numeric,
              $10::numeric, $11::numeric, $12::timestamptz, $13::numeric, $6::numeric is null or $13::numeric is not null)`,
    values: [
      ...[id, accountId, symbol, sequence.toString(), effectiveAt],
      ...[quantity, price, isTrade, newUnits, oldUnits, lotSize, countsAt],
      venueLotSize === undefined ? null : fixedPointText(venueLotSize),
    ],
  });
}

/**
 * SQL that is true if a trade or step `t` with this time is in the units before the split ($1, $2, $4), and no earlier split has
 * converted it. What has left with an earlier symbol change belongs to another instrument.
 */
const isInOldUnits = (time: string): string => `
  t.account_id = $1::text and t.symbol = $2::text and ${time} < $4::timestamptz
  and coalesce(t.counts_at >= $4::timestamptz, true) and not exists (
    select from position_adjustments s
    where s.account_id = $1::text and s.symbol = $2::text and s.new_units is not null
      and s.effective_at > ${time} and s.effective_at < $4::timestamptz)`;

/** Lets the trades from before a split count before it, although they have arrived after its place, also from an earlier symbol. */
export async function countBeforeSplit(
  connection: PoolClient,
  { accountId, symbol }: PositionKey,
  { sequence, effectiveAt }: Place,
): Promise<void> {
  await connection.query({
    text: `
      with moved_in as (
        update position_adjustments t set position_sequence = $3::bigint, counts_at = null
        where t.position_sequence >= $3::bigint and ${isInOldUnits('t.effective_at')}
          and t.adjustment_id in (select id from renamings($1::text) where new_symbol = $2::text))
      update fills t set counts_after = $3::bigint, counts_at = null
      where t.position_sequence > $3::bigint and ${isInOldUnits('t.executed_at')}`,
    values: [accountId, symbol, sequence.toString(), effectiveAt],
  });
}
