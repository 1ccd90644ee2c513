import type { AdjustmentBody } from '../../contracts/adjustments';
import type { Adjustment, AdjustmentKind } from '../../domain/adjustment';
import { assert } from '../../domain/assert';
import { fixedPoint, type FixedPoint } from '../../domain/decimal';
import type { Position } from '../../domain/position';
import { lockAccounts } from '../money/balances';
import { firstRow, rfc3339, type PoolClient } from '../pool';
import { recountVenueQuantities } from './venue-positions';
import { countBeforeSplit, insertAdjustmentStep, type Place } from './position-adjustments';
import { correctPosition } from './moved-positions';
import { findPosition, lockPosition, type LockedPosition } from './positions';

/** What an operator wants is refused. Nothing was changed, and the message is meant for the operator. */
export class AdjustmentRefusedError extends Error {
  override readonly name = 'AdjustmentRefusedError';
  readonly kind: 'unknown' | 'different' | 'impossible' | 'forbidden';

  constructor(kind: AdjustmentRefusedError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

export type Terms = Pick<AdjustmentBody, 'quantity' | 'price' | 'ratio' | 'lotSize' | 'newSymbol'>;

/** What of an adjustment changes positions. */
type Change = Pick<AdjustmentBody, 'id' | 'accountId' | 'symbol' | 'kind' | 'at'> & Terms;

/** Positions by symbol. */
type Holdings = Record<string, object>;

export interface Booking {
  readonly effectiveAt: string;
  readonly before: Holdings;
  readonly after: Holdings;
}

/** Changes the positions. */
export async function bookAdjustment(connection: PoolClient, adjustment: Change): Promise<Booking> {
  const { id, accountId, symbol, newSymbol = symbol } = adjustment;
  const positions = new Map<string, LockedPosition>();
  // Always in the same order, so that two renamings can't wait for each other.
  for (const each of [...new Set([symbol, newSymbol])].toSorted()) {
    positions.set(each, await lockPosition(connection, { accountId, symbol: each }));
  }
  const held = positions.get(symbol);
  assert(held !== undefined, 'the position is locked');
  const steps = STEPS[adjustment.kind](adjustment, held);
  const before = await findHoldings(connection, accountId, positions.keys());
  const at = adjustment.at ?? (newSymbol === symbol ? undefined : await pauseOrders(connection, accountId));
  let effectiveAt = '';
  for (const [own, position] of positions) {
    const key = { accountId, symbol: own };
    const place = await findPlace(
      connection,
      { ...adjustment, symbol: own, ...(at === undefined ? {} : { at }) },
      position,
    );
    for (const step of steps.filter((each) => each.symbol === own)) {
      await insertAdjustmentStep(connection, id, key, place, step.adjustment);
    }
    if (adjustment.kind === 'SPLIT') await countBeforeSplit(connection, key, place);
    await correctPosition(connection, key, position, { id, sequence: place.sequence });
    ({ effectiveAt } = place);
  }
  await recountVenueQuantities(connection, adjustment);
  return { effectiveAt, before, after: await findHoldings(connection, accountId, positions.keys()) };
}

/** Returns the time of a symbol change. Each order that is checked against the old position has been accepted before it. */
async function pauseOrders(connection: PoolClient, accountId: string): Promise<string | undefined> {
  await lockAccounts(connection, [accountId]);
  const row = await firstRow<{ now: string }>(connection, {
    text: `select ${rfc3339('clock_timestamp()')} as "now"`,
  });
  return row?.now;
}

async function findHoldings(
  connection: PoolClient,
  accountId: string,
  symbols: Iterable<string>,
): Promise<Holdings> {
  const holdings: Holdings = {};
  for (const symbol of symbols) {
    const position = await findPosition(connection, { accountId, symbol });
    assert(position !== undefined, 'a locked position has a row');
    const { quantity, averagePrice, realisedProfit } = position;
    holdings[symbol] = { quantity, averagePrice, realisedProfit };
  }
  return holdings;
}

interface OwnStep {
  readonly symbol: string;
  readonly adjustment: Adjustment;
}

/** The steps of an adjustment. `held` is the position before it. @throws {AdjustmentRefusedError} */
type StepsOf = (adjustment: Change, held: Position) => readonly OwnStep[];

const splitSteps: StepsOf = ({ symbol, ratio = '1:1', lotSize, price }) => {
  const [newUnits = 1n, oldUnits = 1n] = ratio.split(':').map(BigInt);
  const split = { symbol, adjustment: { newUnits, oldUnits } };
  if (lotSize === undefined) return [split];
  return [split, { symbol, adjustment: { lotSize: fixedPoint(lotSize), price: priceOf(price) } }];
};

const renamingSteps: StepsOf = ({ symbol, newSymbol = symbol }, { quantity, averagePrice }) => {
  if (quantity === 0n) throw new AdjustmentRefusedError('impossible', `there is no position in ${symbol}`);
  return [
    { symbol, adjustment: { quantity: -quantity, price: null, isTrade: false } },
    // It may close a position in the new symbol.
    { symbol: newSymbol, adjustment: { quantity, price: averagePrice, isTrade: true } },
  ];
};

const moveSteps: StepsOf = ({ symbol, kind, quantity = '0', price }, held) => {
  if (price === undefined && held.quantity === 0n)
    throw new AdjustmentRefusedError(
      'impossible',
      `it needs a price, because there is no position in ${symbol}`,
    );
  const isTrade = kind === 'OTHER' && price !== undefined;
  return [{ symbol, adjustment: { quantity: fixedPoint(quantity), price: priceOf(price), isTrade } }];
};

const STEPS: Readonly<Record<AdjustmentKind, StepsOf>> = {
  OPENING_BALANCE: moveSteps,
  TRANSFER: moveSteps,
  FEE: ({ symbol, quantity = '0' }) => [
    { symbol, adjustment: { quantity: fixedPoint(quantity), price: 0n, isTrade: true } },
  ],
  SPLIT: splitSteps,
  RENAMING: renamingSteps,
  OTHER: moveSteps,
};

function priceOf(price: string | undefined): FixedPoint | null {
  return price === undefined ? null : fixedPoint(price);
}

/**
 * Finds the fill that an adjustment follows: the last one before its time, and before any later split. What a renaming moves comes
 * last, as a fill that arrives does.
 */
async function findPlace(
  connection: PoolClient,
  { accountId, symbol, kind, at }: Change,
  { lastSequence }: LockedPosition,
): Promise<Place> {
  const isFirst = kind === 'OPENING_BALANCE' && at === undefined;
  const row = await firstRow<{ sequence: string | null; effectiveAt: string }>(connection, {
    text: `
      select least(min(position_sequence) - 1, (
               select min(s.position_sequence) from position_adjustments s
               where s.account_id = $1::text and s.symbol = $2::text and s.new_units is not null
                 and s.effective_at >= coalesce($3::timestamptz, now())))::text as "sequence",
             ${rfc3339(`coalesce($3::timestamptz, case when $4::boolean then min(executed_at) end, now())`)} as "effectiveAt"
      from fills
      where account_id = $1::text and symbol = $2::text
        and ($4::boolean or executed_at >= coalesce($5::timestamptz, 'infinity'))`,
    values: [accountId, symbol, at, isFirst, kind === 'RENAMING' ? null : at],
  });
  assert(row !== undefined, 'an aggregate returns one row');
  const { sequence, effectiveAt } = row;
  return { sequence: sequence === null ? lastSequence : BigInt(sequence), effectiveAt };
}
