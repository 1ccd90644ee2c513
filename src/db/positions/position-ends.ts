import { EMPTY_POSITION, type Position } from '../../domain/position';
import { isPaidInFull, moneyOfProfit, sumOf, type Amounts, type Settled } from '../../domain/settlement';
import { lookupOf, rowsOfEach, type Lookup } from '../for-each-item';
import { millisecondsOf, type Queryable } from '../pool';
import { foldToEnds, type PositionDays } from './day-positions';
import { fillsSince } from './fill-pages';
import { findMoneyOfAdjustments, findMoneyOfFills } from './settle-position';

/** The positions of many accounts at the ends of days, with their money. Only those that have moved since are read again. */

/** All positions of an account have the same `endsMs`. */
export interface PositionSince extends PositionDays {
  readonly settled: Settled | null;
  /** The position as it is now. Without it, the position is always calculated. */
  readonly present?: Position | undefined;
}

export interface PositionEnd {
  readonly position: Position;
  /** The part of its money that its trades and adjustments from this end on have moved. */
  readonly laterMoney: Amounts;
}

/** The fills and adjustments of a position from its first end on. */
interface LaterSteps {
  readonly symbol: string;
  /** The lowest number of these. */
  readonly first: string;
  readonly lastFillMs: number | null;
  readonly lastAdjustmentMs: number | null;
}

/** Returns a position at each of its `endsMs`. Call it in a snapshot. */
export async function findPositionEnds<Item extends PositionSince>(
  queryable: Queryable,
  items: readonly Item[],
): Promise<Lookup<Item, PositionEnd[]>> {
  const laterOf = await findLaterSteps(queryable, items);
  const moved = items
    .filter((item) => laterOf(item) !== undefined || item.present === undefined || item.revise !== undefined)
    .map((item) => ({ ...item, item, firstLater: laterOf(item)?.first }));
  const foldedOf = await foldToEnds(queryable, moved);
  const folded = new Map(moved.map((each) => [each.item, foldedOf(each)]));
  const paidOf = await findLaterPayments(queryable, items, laterOf);
  return (item) =>
    item.endsMs.map((atMs, index) => {
      const position = folded.get(item)?.[index] ?? item.present ?? EMPTY_POSITION;
      const { settled } = item;
      const laterMoney =
        settled?.terms.settlement === 'profit'
          ? sumOf([settled.history], moneyOfProfit(settled.terms, position))
          : (paidOf(item).get(atMs) ?? {});
      return { position, laterMoney };
    });
}

async function findLaterSteps(
  queryable: Queryable,
  items: readonly PositionSince[],
): Promise<Lookup<PositionSince, LaterSteps | undefined>> {
  const sinceMs = new Map(items.map(({ accountId, endsMs: [first = 0] }) => [accountId, first]));
  const rowsOf = await rowsOfEach<string, LaterSteps>(queryable, [...sinceMs.keys()], {
    columns: { 'account_id text': (id) => id, 'at timestamptz': (id) => new Date(sinceMs.get(id) ?? 0) },
    text: `
      select symbol as "symbol", min(position_sequence)::text as "first",
             ${millisecondsOf('max(at) filter (where is_fill)')} as "lastFillMs",
             ${millisecondsOf('max(at) filter (where not is_fill)')} as "lastAdjustmentMs"
      from (select symbol, position_sequence, executed_at as at, true as is_fill
            from ${fillsSince('s.account_id', 's.at')}
            union all
            select symbol, position_sequence, effective_at, false from position_adjustments
            where account_id = s.account_id and effective_at >= s.at) steps
      group by symbol`,
  });
  const bySymbol = lookupOf(
    [...sinceMs.keys()].map((id) => [id, new Map(rowsOf(id).map((row) => [row.symbol, row]))]),
  );
  return ({ accountId, symbol }) => bySymbol(accountId).get(symbol);
}

/** Finds the `laterMoney` of the positions that are paid for in full, by their ends. */
async function findLaterPayments(
  queryable: Queryable,
  items: readonly PositionSince[],
  laterOf: Lookup<PositionSince, LaterSteps | undefined>,
): Promise<Lookup<PositionSince, ReadonlyMap<number, Amounts>>> {
  const ranges = items.flatMap((item) => {
    const { accountId, symbol, settled, endsMs } = item;
    const later = laterOf(item);
    if (later === undefined || settled === null || !isPaidInFull(settled.terms)) return [];
    const range = { item, later, accountId, symbol, terms: settled.terms, after: BigInt(later.first) - 1n };
    return endsMs.map((atMs) => ({ ...range, at: new Date(atMs) }));
  });
  const isLater = (atMs: number | null, end: Date): boolean => atMs !== null && atMs >= end.getTime();
  const ofFills = await findMoneyOfFills(
    queryable,
    ranges.filter(({ later, at }) => isLater(later.lastFillMs, at)),
  );
  const paidOf = lookupOf(items.map((item) => [item, new Map<number, Amounts>()]));
  for (const range of ranges) {
    const { item, later, terms, at } = range;
    const ofAdjustments = isLater(later.lastAdjustmentMs, at)
      ? await findMoneyOfAdjustments(queryable, item, terms, at.toISOString())
      : {};
    paidOf(item).set(at.getTime(), sumOf([ofFills.get(range) ?? {}, ofAdjustments]));
  }
  return paidOf;
}
