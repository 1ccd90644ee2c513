import {
  amendmentsByFill,
  effectiveTrade,
  type Amendment,
  type EffectiveTrade,
} from '../../domain/amendment';
import { assert } from '../../domain/assert';
import { decimal, fixedPointOf } from '../../domain/decimal';
import { executionIdentityText, type Execution } from '../../domain/execution';
import type { Side } from '../../domain/order';
import type { Totals } from '../../domain/order-progress';
import { changesOfTotals, type AmendedFill, type CountedFill } from '../../domain/order-totals';
import type { Trade } from '../../domain/position';
import { bookCommission } from '../money/book-commission';
import type { LockedOrder } from '../orders/order-updates';
import type { PoolClient } from '../pool';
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
import { movePosition, type Correction, type NewFill } from './move-position';
import { lockPosition, positionText, type LockedPosition, type PositionText } from './positions';
import { followRenamings } from './renamings';

/** The effect of a batch of fills and amendments. */
export interface BookedFills {
  /** The change of the order's totals by each fill and amendment, in the order of the batch. */
  readonly changes: ReadonlyMap<Execution, Totals>;
  /** The position after each execution that has changed it. */
  readonly positions: ReadonlyMap<Execution, PositionText>;
  /** Fills and amendments that were booked before and whose dedup rows have been deleted since. They have no effect. */
  readonly outsideWindow: ReadonlySet<Execution>;
  /** True if another source may have reported one of the new fills, too. */
  readonly mayHaveCopies?: boolean;
}

/** A fill that has amendments, from this batch or from earlier ones. */
interface AmendedRow extends AmendedFill<Execution> {
  readonly reported: FillRow;
  readonly effective: EffectiveTrade;
  /** The executions of this batch, other than the fill itself, with which the fill may count differently. */
  readonly causes: ReadonlySet<Execution>;
}

/**
 * Books the fills, busts and corrections of one order and updates its position and its commission.
 */
export async function bookFills(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<BookedFills> {
  const fills = executions.filter(({ type }) => type === 'FILL');
  const amendments = executions.filter(({ type }) => type === 'BUST' || type === 'CORRECT');
  const nothing = { changes: new Map(), positions: new Map() };
  if (fills.length + amendments.length === 0) return { ...nothing, outsideWindow: new Set() };

  const position = await lockPosition(connection, order);
  const places = await insertFills(connection, fills, position.lastSequence);
  const groups = await insertAmendments(connection, amendments);
  const outsideWindow = new Set([
    ...fills.filter((fill) => !places.has(fillIdentityText(fill))),
    ...amendments.filter((amendment) => !groups.has(amendment)),
  ]);
  const newFills = fills.filter((fill) => !outsideWindow.has(fill));
  for (const fill of newFills) {
    const own = placeOf(fill, places);
    if (own.isRenamed)
      places.set(fillIdentityText(fill), { ...own, place: await followRenamings(connection, fill) });
  }
  const amended = await applyAmendments(connection, order, position, { newFills, groups });
  if (places.size + amended.size === 0) return { ...nothing, outsideWindow };

  const late = newFills.filter((fill) => isLate(placeOf(fill, places)));
  const moves = await movePosition(connection, order, position, {
    corrections: [
      ...correctionsOf(amended),
      ...late.map((execution) => ({
        execution,
        sequence: placeOf(execution, places).place,
        trades: [newFillOf(execution, places, amended).trade],
      })),
    ],
    newFills: newFills
      .filter((fill) => !isLate(placeOf(fill, places)))
      .map((fill) => newFillOf(fill, places, amended)),
    endSequence: position.lastSequence + BigInt(fills.length),
  });
  await bookCommission(connection, order, { isAmended: amended.size > 0 });
  const booked = executions.filter((execution) => !outsideWindow.has(execution));
  return {
    changes: changesOfOrder(booked, amended),
    positions: new Map(
      moves.map(({ execution, after }) => [
        execution,
        positionText(after, position.settled?.terms.multiplier),
      ]),
    ),
    outsideWindow,
    // The statement that inserts fills doesn't see those of its own batch.
    mayHaveCopies: idsBySource(newFills).size > 1 || newFills.some((fill) => placeOf(fill, places).mayBeCopy),
  };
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
  await movePosition(connection, order, position, { corrections, newFills: [], endSequence });
  await bookCommission(connection, order, { isAmended: true });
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

function newFillOf(
  execution: Execution,
  places: ReadonlyMap<string, FillPlace>,
  amended: ReadonlyMap<string, AmendedRow>,
): NewFill {
  const { sequence } = placeOf(execution, places);
  const counted = amended.get(fillIdentityText(execution))?.effective ?? reportedTrade(execution);
  return { execution, trade: { ...tradeOf(execution.side, counted), sequence } };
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
