import {
  amendmentsByFill,
  effectiveTrade,
  type Amendment,
  type EffectiveTrade,
} from '../../domain/amendment';
import { assert } from '../../domain/assert';
import {
  DependentBookingsError,
  isAmendment,
  movesPosition,
  positionsOfEvents,
} from '../../domain/booking-sets';
import { decimal, fixedPointOf } from '../../domain/decimal';
import { executionIdentityText, type Execution } from '../../domain/execution';
import type { FillProfit } from '../../domain/fill-outcome';
import { countedTime } from '../../domain/old-reports';
import type { Side } from '../../domain/order';
import type { Totals } from '../../domain/order-progress';
import { changesOfTotals, type AmendedFill, type CountedFill } from '../../domain/order-totals';
import type { Trade } from '../../domain/position';
import type { NumberedTrade } from '../../domain/position-steps';
import { updateCommission } from '../money/book-commission';
import { postEntries } from '../money/entries';
import type { LockedOrder } from '../orders/order-updates';
import type { PoolClient } from '../pool';
import { deferToCommit, together } from '../transaction';
import { profitsOfBooking } from './booked-profits';
import {
  fillIdentityText,
  findAmendments,
  findFills,
  findOrderAmendments,
  idsBySource,
  insertAmendments,
  insertFills,
  updateEffectiveTrade,
  type FillIdentity,
  type FillPlace,
  type FillRow,
} from './fills';
import { movePosition, type Correction, type PositionBatch } from './move-position';
import {
  lockNewPosition,
  lockPosition,
  positionText,
  type LockedPosition,
  type PositionChange,
  type PositionText,
} from './positions';
import { followRenamings } from './renamings';
import { postForPosition } from './settle-position';

/** The executions of an order that this transaction has claimed. */
export interface OrderBatch {
  readonly order: LockedOrder;
  readonly claimed: readonly Execution[];
  /** True if an operator has decided that they belong to the order, whatever their date. */
  readonly isDecided: boolean;
}

/** The effect of a batch of fills and amendments. */
export interface BookedFills {
  /** The change of the order's totals by each fill and amendment, in the order of the batch. */
  readonly changes: ReadonlyMap<Execution, Totals>;
  /** The position after each execution that has changed it. */
  readonly positions: ReadonlyMap<Execution, PositionText>;
  readonly profits: ReadonlyMap<Execution, FillProfit>;
  /** Fills and amendments that were booked before and whose dedup rows have been deleted since. They have no effect. */
  readonly outsideWindow: ReadonlySet<Execution>;
  /** The new fills that another source may have reported, too. */
  readonly possibleCopies: ReadonlySet<Execution>;
  /** The fills that may count with another quantity or price than was reported, or than before. */
  readonly amended: readonly FillRow[];
}

/** A fill that has amendments, from this batch or from earlier ones. */
interface AmendedRow extends AmendedFill<Execution> {
  readonly reported: FillRow;
  readonly effective: EffectiveTrade;
  /** The executions of this batch, other than the fill itself, with which the fill may count differently. */
  readonly causes: ReadonlySet<Execution>;
}

const NOTHING: BookedFills = {
  changes: new Map(),
  positions: new Map(),
  profits: new Map(),
  outsideWindow: new Set(),
  possibleCopies: new Set(),
  amended: [],
};

/**
 * Books the fills, busts and corrections of a position's orders, and updates the position and their commissions.
 * @param existing the result of `lockExistingPosition`
 * @throws {DependentBookingsError} if several orders trade, and one does more than add fills at the end of the position
 */
export async function bookFills(
  connection: PoolClient,
  batches: readonly OrderBatch[],
  existing: LockedPosition | undefined,
): Promise<BookedFills> {
  const trading = batches.filter(({ claimed }) => claimed.some(movesPosition));
  const [first, ...others] = trading.map(({ order }) => order);
  if (first === undefined) return NOTHING;
  const executions = trading.flatMap(({ claimed }) => claimed);
  const fills = executions.filter(({ type }) => type === 'FILL');

  const position = existing ?? (await lockNewPosition(connection, first));
  const timeOf = timesOf(trading);
  const dated = fills.map((fill) => ({ ...fill, executedAt: timeOf(fill) }));
  const inserted = await insertFills(connection, dated, position.lastSequence);
  const onlyAppends =
    !executions.some(isAmendment) &&
    inserted.size === fills.length &&
    [...inserted.values()].every(isAppended);
  if (!onlyAppends && others.length > 0)
    throw new DependentBookingsError('an execution concerns earlier fills');
  const placed: PlacedFills = onlyAppends
    ? { places: inserted, amended: new Map(), outsideWindow: new Set() }
    : await placeAmongEarlier(connection, { order: first, claimed: executions }, position, inserted);
  const { places, amended, outsideWindow } = placed;
  if (places.size + amended.size === 0) return { ...NOTHING, outsideWindow };

  const moves = await moveAndPost(connection, [first, ...others], position, {
    ...stepsOf(trading, placed),
    endSequence: position.lastSequence + BigInt(fills.length),
    isAmended: amended.size > 0,
    timeOf,
  });
  const booked = executions.filter((execution) => !outsideWindow.has(execution));
  const multiplier = position.settled?.terms.multiplier;
  return {
    changes: changesOfOrder(booked, amended),
    positions: positionsOfEvents(
      booked,
      moves.map(({ execution, after }) => ({ execution, after: positionText(after, multiplier) })),
    ),
    profits: await profitsOfBooking(connection, fills, { start: position, moves, places, onlyAppends }),
    outsideWindow,
    possibleCopies: new Set(trading.flatMap((batch) => possibleCopiesOf(batch, placed))),
    amended: [...amended.values()].map(({ reported }) => reported),
  };
}

function timesOf(batches: readonly OrderBatch[]): PositionBatch['timeOf'] {
  const nowMs = Date.now();
  const times = new Map(
    batches.flatMap(({ order, claimed, isDecided }) =>
      claimed.map((each) => [each, countedTime(each, order, { nowMs, isDecided })] as const),
    ),
  );
  return (execution) => times.get(execution) ?? execution.executedAt;
}

/** Where new fills count in their position, and which fills have amendments, both by `fillIdentityText`. */
interface PlacedFills extends Pick<BookedFills, 'outsideWindow'> {
  readonly places: ReadonlyMap<string, FillPlace>;
  readonly amended: ReadonlyMap<string, AmendedRow>;
}

/** Returns true if a new fill counts as it was reported, and after all earlier ones. */
function isAppended(place: FillPlace): boolean {
  return !(isLate(place) || place.isRenamed || place.mayBeAmended);
}

/** Relates the executions of one order to what was booked before: amendments, symbol changes and forgotten duplicates. */
async function placeAmongEarlier(
  connection: PoolClient,
  { order, claimed }: Pick<OrderBatch, 'order' | 'claimed'>,
  position: LockedPosition,
  inserted: ReadonlyMap<string, FillPlace>,
): Promise<PlacedFills> {
  const places = new Map(inserted);
  const groups = await insertAmendments(connection, claimed.filter(isAmendment));
  const newFills = newFillsOf(claimed, places);
  const fresh = new Set([...newFills, ...groups.keys()]);
  const outsideWindow = new Set(claimed.filter((each) => movesPosition(each) && !fresh.has(each)));
  for (const fill of newFills) {
    const own = placeOf(fill, places);
    if (own.isRenamed)
      places.set(fillIdentityText(fill), { ...own, place: await followRenamings(connection, fill) });
  }
  const amended = await applyAmendments(connection, order, position, { newFills, groups });
  return { places, amended, outsideWindow };
}

function newFillsOf(executions: readonly Execution[], places: PlacedFills['places']): Execution[] {
  return executions.filter((each) => each.type === 'FILL' && places.has(fillIdentityText(each)));
}

/** Separates what changes an earlier part of the position from what is added at its end. */
function stepsOf(
  batches: readonly OrderBatch[],
  placed: PlacedFills,
): Pick<PositionBatch, 'corrections' | 'newFills'> {
  const fills = batches.flatMap(({ order: { venue }, claimed }) =>
    newFillsOf(claimed, placed.places).map((execution) => ({
      execution,
      venue,
      trade: countedTrade(execution, placed),
      at: placeOf(execution, placed.places),
    })),
  );
  const late = fills
    .filter(({ at }) => isLate(at))
    .map(({ execution, trade, at }) => ({ execution, sequence: at.place, trades: [trade] }));
  return {
    corrections: [...correctionsOf(placed.amended), ...late],
    newFills: fills.filter(({ at }) => !isLate(at)),
  };
}

/** Updates commissions and position. The entries are posted order by order: those of its fills, then its commission. */
async function moveAndPost(
  connection: PoolClient,
  orders: readonly [LockedOrder, ...LockedOrder[]],
  position: LockedPosition,
  batch: PositionBatch & { readonly isAmended: boolean },
): Promise<readonly PositionChange[]> {
  const [commissions, { moves, payments }] = await together([
    together(orders.map((order) => updateCommission(connection, order, batch))),
    movePosition(connection, orders[0], position, batch),
  ]);
  for (const [index, order] of orders.entries()) {
    const own = payments.filter(({ change }) => change.execution.clientOrderId === order.clientOrderId);
    for (const { change, amounts } of own) postForPosition(connection, order, change.cause, amounts);
    for (const entry of commissions[index] ?? []) deferToCommit(connection, postEntries, entry);
  }
  return moves;
}

function possibleCopiesOf({ claimed }: OrderBatch, { places }: PlacedFills): Execution[] {
  const fills = newFillsOf(claimed, places);
  // The statement that inserts fills doesn't see those of its own batch.
  return idsBySource(fills).size > 1 ? fills : fills.filter((fill) => placeOf(fill, places).mayBeCopy);
}

/** Applies all amendments of an order again, in case one of its fills counts for something else than it should. */
export async function recountFills(connection: PoolClient, order: LockedOrder): Promise<void> {
  const groups = await findOrderAmendments(connection, order);
  if (groups.size === 0) return;
  const position = await lockPosition(connection, order);
  const amended = await applyAmendments(connection, order, position, { newFills: [], groups });
  const corrections = correctionsOf(amended);
  if (corrections.length === 0) return;
  const endSequence = position.lastSequence;
  await moveAndPost(connection, [order], position, {
    corrections,
    newFills: [],
    endSequence,
    isAmended: true,
    timeOf: ({ executedAt }) => executedAt,
  });
}

/**
 * Updates the effective quantity and price of amended fills and returns these fills by `fillIdentityText`. A new fill
 * can have amendments too, if they arrived before it.
 */
async function applyAmendments(
  connection: PoolClient,
  order: LockedOrder,
  position: LockedPosition,
  batch: {
    readonly newFills: readonly Execution[];
    readonly groups: ReadonlyMap<Execution, FillIdentity>;
  },
): Promise<Map<string, AmendedRow>> {
  const executions = new Map(
    [...batch.newFills, ...batch.groups.keys()].map((each) => [executionIdentityText(each), each]),
  );
  const amended = new Map<string, AmendedRow>();
  for (const [source, ids] of idsBySource([...batch.newFills, ...batch.groups.values()])) {
    const amendments = await findAmendments(connection, order, source, ids);
    if (amendments.length === 0) continue;
    const references = amendments.map(({ refExecutionId }) => refExecutionId);
    const found = await findFills(connection, source, [...new Set([...ids, ...references])]);
    const fills = found.filter(
      ({ accountId, clientOrderId }) =>
        accountId === order.accountId && clientOrderId === order.clientOrderId,
    );
    const byFill = amendmentsByFill(new Set(fills.map(({ executionId }) => executionId)), amendments);
    for (const fill of fills) {
      const own = byFill.get(fill.executionId);
      if (own === undefined) continue;
      const row = amendedRow(fill, own, position, executions);
      if (row.before === undefined || row.causes.size > 0) {
        await updateEffectiveTrade(connection, fill, row.effective);
      }
      amended.set(fillIdentityText(fill), row);
    }
  }
  return amended;
}

function amendedRow(
  fill: FillRow,
  own: readonly Amendment[],
  { lastSequence }: LockedPosition,
  batch: ReadonlyMap<string, Execution>,
): AmendedRow {
  const find = (type: Execution['type'], executionId: string): Execution | undefined =>
    batch.get(executionIdentityText({ source: fill.source, type, executionId }));
  const amendments = own.map((amendment) => ({
    amendment,
    event: find(amendment.type, amendment.executionId),
  }));
  // A fill that has the id of an amendment takes over the references to that id.
  const sameIds = own
    .filter(({ executionId }) => executionId !== fill.executionId)
    .map(({ executionId }) => find('FILL', executionId));
  return {
    reported: fill,
    before:
      fill.positionSequence > lastSequence
        ? undefined
        : { quantity: fill.effectiveQuantity, price: fill.effectivePrice },
    amendments,
    effective: effectiveTrade(fill, own),
    causes: new Set(
      [...amendments.map(({ event }) => event), ...sameIds].filter((each) => each !== undefined),
    ),
  };
}

function placeOf(fill: Execution, places: ReadonlyMap<string, FillPlace>): FillPlace {
  const place = places.get(fillIdentityText(fill));
  assert(place !== undefined, 'a new fill has a place');
  return place;
}

/** A fill that counts at an earlier split or symbol change alters an earlier part of the position, as a correction does. */
function isLate({ sequence, place }: FillPlace): boolean {
  return place < sequence;
}

function countedTrade(execution: Execution, { places, amended }: PlacedFills): NumberedTrade {
  const { sequence } = placeOf(execution, places);
  const counted = amended.get(fillIdentityText(execution))?.effective ?? reportedTrade(execution);
  return { ...tradeOf(execution.side, counted), sequence };
}

function tradeOf(side: Side, { quantity, price }: CountedFill): Trade {
  const unsigned = fixedPointOf(quantity);
  return { quantity: side === 'buy' ? unsigned : -unsigned, price: fixedPointOf(price) };
}

/** The quantity and price of a FILL. The schema of executions guarantees that both are present. */
function reportedTrade(fill: Execution): CountedFill {
  return { quantity: decimal(fill.quantity ?? ''), price: decimal(fill.price ?? '') };
}

/** The executions of this batch that change how an earlier fill counts, with the number of that fill. */
function correctionsOf(amended: ReadonlyMap<string, AmendedRow>): Correction[] {
  return [...amended.values()]
    .filter(countsDifferently)
    .flatMap(({ causes, reported: { side, place }, effective, before = effective }) => {
      const trades = [tradeOf(side === 'buy' ? 'sell' : 'buy', before), tradeOf(side, effective)];
      // Several amendments of one fill are applied together, and move its money once.
      return [...causes].map((execution, index) => ({
        execution,
        sequence: place,
        trades: index === 0 ? trades : [],
      }));
    });
}

/** Returns true if an earlier fill has a new quantity or price. */
function countsDifferently({ before, effective }: AmendedRow): boolean {
  return (
    before !== undefined && !(before.quantity.eq(effective.quantity) && before.price.eq(effective.price))
  );
}

/** The change of the order's totals by each execution. */
function changesOfOrder(
  booked: readonly Execution[],
  amended: ReadonlyMap<string, AmendedRow>,
): Map<Execution, Totals> {
  const rows = [...amended.values()];
  const events = booked.map((event) => {
    const changed = rows.filter(({ causes }) => causes.has(event));
    if (event.type !== 'FILL') return { event, changed };
    return { event, changed, fill: amended.get(fillIdentityText(event)) ?? unamended(event) };
  });
  return changesOfTotals(events);
}

function unamended(fill: Execution): AmendedFill<Execution> {
  const reported = { executionId: fill.executionId, ...reportedTrade(fill) };
  return { reported, before: undefined, amendments: [] };
}
