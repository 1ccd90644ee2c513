import { randomUUID } from 'node:crypto';
import { bookAgreedAdjustment } from '../../../src/db/positions/adjustments';
import { importInstruments } from '../../../src/db/trading/instruments';
import { inTransaction } from '../../../src/db/transaction';
import { changeVenue } from '../../../src/db/venues/venues';
import { TESTER } from '../../support/author';
import { anInstrument, FULL } from '../funded-account';
import { VENUES, type Asset } from './books';
import { chargeCoinFee, takeOutCoinFees } from './movement-steps';
import type { Step, World } from './world';

/** What operators do. */

/** With more, too few orders would compete. */
const MAX_ASSETS = 5;

function aHeld(world: World, assets: readonly Asset[]): Asset | undefined {
  return world.pick(assets.filter((each) => world.books.heldAgainst(each, -1) !== 0));
}

/** Open orders keep their quantity and price. A fee in coins from before the split may be reported after it. */
export const split: Step = async (world) => {
  const asset = aHeld(world, world.books.assets);
  if (asset === undefined) return;
  if (asset.base === undefined) return bookSplit(world, asset, world.tick());
  const steps = [chargeCoinFee(world), () => bookSplit(world, asset, world.tick())];
  for (const step of world.pick([steps, steps.toReversed()])!) await step();
  takeOutCoinFees(world, world.books.coinFees);
};

async function bookSplit(world: World, asset: Asset, at: string): Promise<void> {
  const [ratio, factor] = world.pick([
    ['2:1', 2],
    ['1:2', 0.5],
  ] as const)!;
  const isRounded = world.pick([true, false])!;
  await world.account.adjust(asset.symbol, {
    kind: 'SPLIT',
    ratio,
    at,
    ...(isRounded && { lotSize: '1', price: '0' }),
  });
  asset.splits.push({ factor, atMs: Date.parse(at), isRounded });
}

/** A split of the same night may be booked afterwards, and another company may take the old symbol. */
export const changeSymbol: Step = async (world) => {
  const { assets } = world.books;
  const asset = aHeld(world, assets.slice(0, 2));
  if (asset === undefined) return;
  const { symbol } = asset;
  const newSymbol = `${symbol}X`;
  const terms = { ...FULL, multiplier: String(asset.multiplier) };
  await importInstruments(world.pool, [anInstrument(newSymbol, terms)], TESTER);
  const night = world.tick();
  // An operator can't give a symbol change a time, but the story needs its own.
  const change = { kind: 'RENAMING', symbol, newSymbol, at: world.tick() } as const;
  const request = { ...change, id: randomUUID(), accountId: world.account.accountId, reason: 'a test' };
  await inTransaction(world.pool, (connection) => bookAgreedAdjustment(connection, request, ['ann', 'bob']));
  asset.symbol = newSymbol;
  if (world.upTo(2) === 1) await bookSplit(world, asset, night);
  if (asset === assets[0] && assets.length < MAX_ASSETS) assets.push({ ...asset, symbol, splits: [] });
};

/** Resumes the venue that is halted, or may halt one. */
export const haltOrResume: Step = async (world) => {
  const { halted } = world.books;
  const venue = [...halted][0] ?? world.pick([undefined, ...VENUES]);
  if (venue === undefined) return;
  if (!halted.delete(venue)) halted.add(venue);
  const state = halted.has(venue) ? 'HALTED' : 'ACTIVE';
  await changeVenue(world.pool, venue, { state, reason: 'a test' }, 'ann');
};
