import type { AdjustmentBody } from '../../contracts/adjustments';
import type { AdjustmentKind } from '../../domain/adjustment';
import { assert } from '../../domain/assert';
import { fixedPoint, type FixedPoint } from '../../domain/decimal';
import type { Position } from '../../domain/position';
import { MAIN_VENUE } from '../../domain/venue';
import { findEarlierPrices, inheritPrices } from '../valuation/inherited-prices';
import { splitPrice } from '../valuation/prices';
import { lockAccounts } from '../money/balances';
import { firstRow, rfc3339, type PoolClient } from '../pool';
import { FEES_IN_KIND } from './fees-in-kind';
import { recountVenueQuantities } from './venue-positions';
import {
  countBeforeSplit,
  insertAdjustmentStep,
  type Place,
  type StoredAdjustment,
} from './position-adjustments';
import { correctPosition } from './moved-positions';
import { findPosition, lockPosition, type LockedPosition, type PositionKey } from './positions';
import { listSymbolsAt } from './renamings';

const SMALLEST_QUANTITY: FixedPoint = 1n;

/** What an operator wants is refused. Nothing was changed, and the message is meant for the operator. */
export class AdjustmentRefusedError extends Error {
  override readonly name = 'AdjustmentRefusedError';
  readonly kind: 'unknown' | 'different' | 'impossible';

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
  const { id, accountId, symbol, kind, newSymbol = symbol } = adjustment;
  const keys = await lockPositions(connection, adjustment);
  const steps = await stepsOf(connection, adjustment, keys);
  const before = await findHoldings(connection, keys);
  const at = adjustment.at ?? (newSymbol === symbol ? undefined : await pauseOrders(connection, accountId));
  let effectiveAt = '';
  for (const key of keys) {
    // Read again, because a change of one position can reach the next through a renaming.
    const position = await lockPosition(connection, key);
    const place = await findPlace(
      connection,
      { ...adjustment, ...key, ...(at === undefined ? {} : { at }) },
      position,
    );
    for (const step of steps.filter((each) => each.symbol === key.symbol)) {
      await insertAdjustmentStep(connection, id, key, place, step.adjustment);
    }
    if (kind === 'SPLIT') await countBeforeSplit(connection, key, place);
    await correctPosition(connection, key, position, { id, sequence: place.sequence });
    ({ effectiveAt } = place);
  }
  for (const key of keys) await recountVenueQuantities(connection, key);
  await adjustPrices(connection, adjustment);
  return { effectiveAt, before, after: await findHoldings(connection, keys) };
}

async function adjustPrices(connection: PoolClient, adjustment: Change): Promise<void> {
  const { kind, symbol, newSymbol = symbol } = adjustment;
  if (kind === 'SPLIT') await splitPrice(connection, adjustment);
  if (kind === 'RENAMING')
    await inheritPrices(connection, newSymbol, await findEarlierPrices(connection, symbol));
}

async function stepsOf(connection: PoolClient, adjustment: Change, keys: PositionKey[]) {
  const { kind } = adjustment;
  return kind === 'SPLIT'
    ? splitSteps(connection, adjustment, keys)
    : STEPS[kind](adjustment, await lockPosition(connection, adjustment));
}

/** Locks the positions that an adjustment changes: always in the same order, so that two renamings can't wait for each other. */
async function lockPositions(connection: PoolClient, adjustment: Change): Promise<PositionKey[]> {
  const { accountId, symbol, kind, at, newSymbol = symbol } = adjustment;
  const symbols =
    kind === 'SPLIT' && at !== undefined
      ? await listSymbolsAt(connection, adjustment, at)
      : [symbol, newSymbol];
  const keys = [...new Set(symbols)].toSorted().map((each) => ({ accountId, symbol: each }));
  for (const key of keys) await lockPosition(connection, key);
  return keys;
}

/** Returns the time of a symbol change. Each order that is checked against the old position has been accepted before it. */
async function pauseOrders(connection: PoolClient, accountId: string): Promise<string | undefined> {
  await lockAccounts(connection, [accountId]);
  const row = await firstRow<{ now: string }>(connection, {
    text: `select ${rfc3339('clock_timestamp()')} as "now"`,
  });
  return row?.now;
}

async function findHoldings(connection: PoolClient, keys: readonly PositionKey[]): Promise<Holdings> {
  const holdings: Holdings = {};
  for (const key of keys) {
    const position = await findPosition(connection, key);
    assert(position !== undefined, 'a locked position has a row');
    const { quantity, averagePrice, realisedProfit } = position;
    holdings[key.symbol] = { quantity, averagePrice, realisedProfit };
  }
  return holdings;
}

interface OwnStep {
  readonly symbol: string;
  readonly adjustment: StoredAdjustment;
}

/** The steps of an adjustment. `held` is the position before it. @throws {AdjustmentRefusedError} */
type StepsOf = (adjustment: Change, held: Position) => readonly OwnStep[];

/** The steps of a split under each symbol, unless it has reached that symbol already, under any name. */
async function splitSteps(
  connection: PoolClient,
  adjustment: Change,
  keys: readonly PositionKey[],
): Promise<OwnStep[]> {
  const { id, accountId, symbol, at, ratio } = adjustment;
  const known = await firstRow<{ hasVenues: boolean; done: string[] }>(connection, {
    text: `
      select exists (select from venue_sources where venue <> '${MAIN_VENUE}') as "hasVenues", array(
        select s.symbol from position_adjustments s join adjustments a on a.id = s.adjustment_id
        where s.account_id = $1::text and s.new_units is not null and s.effective_at = $3::timestamptz
          and (a.symbol <> $2::text or a.id = $5::text) and a.terms ->> 'ratio' = $4::text) as "done"`,
    values: [accountId, symbol, at, ratio, id],
  });
  assert(known !== undefined, 'a select without a table returns one row');
  const adjustments = splitOf(adjustment, known.hasVenues);
  return keys
    .filter((key) => !known.done.includes(key.symbol))
    .flatMap((key) => adjustments.map((each) => ({ symbol: key.symbol, adjustment: each })));
}

/** With several venues, the second step is a `Rest`, which `correctMoves` fills. */
function splitOf({ ratio = '1:1', lotSize, price }: Change, hasVenues: boolean): StoredAdjustment[] {
  const [newUnits = 1n, oldUnits = 1n] = ratio.split(':').map(BigInt);
  const rest =
    lotSize === undefined
      ? { lotSize: SMALLEST_QUANTITY, price: null }
      : { lotSize: fixedPoint(lotSize), price: priceOf(price) };
  if (!hasVenues) return [{ newUnits, oldUnits }, ...(lotSize === undefined ? [] : [rest])];
  return [
    { newUnits, oldUnits, venueLotSize: rest.lotSize },
    { quantity: 0n, price: rest.price, isTrade: true, venueLotSize: rest.lotSize },
  ];
}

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

const STEPS: Readonly<Record<Exclude<AdjustmentKind, 'SPLIT'>, StepsOf>> = {
  OPENING_BALANCE: moveSteps,
  TRANSFER: moveSteps,
  FEE: ({ symbol, quantity = '0' }) => [
    { symbol, adjustment: { quantity: fixedPoint(quantity), price: 0n, isTrade: true } },
  ],
  RENAMING: renamingSteps,
  OTHER: moveSteps,
};

function priceOf(price: string | undefined): FixedPoint | null {
  return price === undefined ? null : fixedPoint(price);
}

/**
 * Finds the fill that an adjustment follows: the last one before its time, and before any later split or symbol change. What a
 * renaming moves comes last, as a fill that arrives does. Fees in kind precede a split of the same time, which converts them.
 */
async function findPlace(
  connection: PoolClient,
  { id, accountId, symbol, kind, at }: Change,
  { lastSequence }: LockedPosition,
): Promise<Place> {
  const isFirst = kind === 'OPENING_BALANCE' && at === undefined;
  const row = await firstRow<{ sequence: string | null; effectiveAt: string; justBefore: string }>(
    connection,
    {
      text: `
      select least(min(position_sequence) - 1, (
               select min(s.position_sequence) from position_adjustments s
               where s.account_id = $1::text and s.symbol = $2::text
                 and (s.new_units is not null or s.adjustment_id in (select id from renamings($1::text)))
                 and coalesce(s.counts_at, s.effective_at) >= coalesce($3::timestamptz, now())))::text as "sequence",
             ${rfc3339(`coalesce($3::timestamptz, case when $4::boolean then min(executed_at) end, now())`)} as "effectiveAt",
             ${rfc3339(`(coalesce($3::timestamptz, now()) - interval '1 microsecond')`)} as "justBefore"
      from fills
      where account_id = $1::text and symbol = $2::text
        and ($4::boolean or executed_at >= coalesce($5::timestamptz, 'infinity') and counts_at is null)`,
      values: [accountId, symbol, at, isFirst, kind === 'RENAMING' ? null : at],
    },
  );
  assert(row !== undefined, 'an aggregate returns one row');
  const { sequence, effectiveAt, justBefore } = row;
  const countsAt = id.startsWith(FEES_IN_KIND) ? justBefore : undefined;
  return { sequence: sequence === null ? lastSequence : BigInt(sequence), effectiveAt, countsAt };
}
