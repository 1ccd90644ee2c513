import { randomUUID } from 'node:crypto';
import { bookAgreedAdjustment } from '../../../src/db/positions/adjustments';
import { importInstruments } from '../../../src/db/trading/instruments';
import { inTransaction } from '../../../src/db/transaction';
import { changeVenue } from '../../../src/db/venues/venues';
import { TESTER } from '../../support/author';
import { anInstrument, FULL } from '../funded-account';
import { VENUES, type Asset } from './books';
import { reportCoinFee, takeOutCoinFees } from './movement-steps';
import type { Step, World } from './world';

/** What operators do. */

function aHeld(world: World, assets: readonly Asset[]): Asset | undefined {
  return world.pick(assets.filter((each) => world.books.heldAgainst(each, -1) !== 0));
}

/** Open orders keep their quantity and price. */
export const split: Step = async (world) => {
  const asset = aHeld(world, world.books.assets);
  if (asset === undefined) return;
  if (asset.base !== undefined) await reportCoinFee(world);
  const [ratio, factor] = world.pick([
    ['2:1', 2],
    ['1:2', 0.5],
  ] as const)!;
  await world.account.adjust(asset.symbol, { kind: 'SPLIT', ratio, at: world.tick() });
  if (asset.base !== undefined) takeOutCoinFees(world, world.books.coinFees);
  for (const trade of world.books.trades)
    if (trade.order.asset === asset) trade.splits.push({ factor, atMs: world.nowMs });
};

export const changeSymbol: Step = async (world) => {
  const asset = aHeld(
    world,
    world.books.assets.filter(({ base }) => base === undefined),
  );
  if (asset === undefined) return;
  const newSymbol = `${asset.symbol}X`;
  const terms = { ...FULL, multiplier: String(asset.multiplier) };
  await importInstruments(world.pool, [anInstrument(newSymbol, terms)], TESTER);
  // An operator can't give a symbol change a time, but the story needs its own.
  const change = { kind: 'RENAMING', symbol: asset.symbol, newSymbol, at: world.tick() } as const;
  const request = { ...change, id: randomUUID(), accountId: world.account.accountId, reason: 'a test' };
  await inTransaction(world.pool, (connection) => bookAgreedAdjustment(connection, request, ['ann', 'bob']));
  asset.symbol = newSymbol;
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
