import { judgeLevels } from '../../../src/db/margin/levels';
import { Client } from '../../nights/broker';
import { MarginAccount } from '../market';
import { fill, order, reportLateFills } from './client-steps';
import { assess } from './judge';
import { MINUTE_MS } from './clock';
import { halt, liftHalt } from './operator-steps';
import {
  FAR_FEEDS,
  isCalm,
  isHidden,
  isQuoted,
  isSound,
  isWrong,
  textOf,
  WRONG_FEEDS,
  type Listing,
} from './truth';
import type { Trade, World } from './world';

/**
 * What happens to a symbol in the market and in the feed. No step leaves a wrong price that Tekil can't know to be doubtful, so the judge
 * needs no idea of a doubt.
 */

type Step = (world: World, listing: Listing) => Promise<void> | void;

/** This many readings make a price the median of a market's last minute. */
export const CLOSING_SAMPLES = 8;

/** Moves the true price away from the last certain one, by a multiple of the margin rate. */
function moveBy(listing: Listing, multiple: number): void {
  listing.price = Number((listing.certain * (1 + multiple * listing.marginRate)).toPrecision(5));
  listing.prices.push(listing.price);
  if (isSound(listing)) listing.certain = listing.price;
}

/** After a larger move, nobody could tell which side of a one-sided quote is true. */
const ONE_SIDED_MOVE = 0.05;

/** It stays within the margin rate, which is how far the manual lets an unseen price move in a day. */
const move: Step = (world, listing) => {
  const isOneSided = listing.feed === 'high ask' || listing.feed === 'low bid';
  const scale = isOneSided ? Math.min(ONE_SIDED_MOVE / listing.marginRate, 1) : 1;
  moveBy(listing, scale * world.pick([-0.9, -0.7, -0.3, 0.3, 0.8]));
};

/** Behind a wrong feed, the true price can be any that it was before. */
const moveBack: Step = (world, listing) => {
  listing.price = world.pick([listing.price, ...listing.earlier]);
  world.note(listing, 'moved back');
};

export const gap: Step = (world, listing) => {
  moveBy(listing, world.pick([-0.1, -0.06, 0.07, 0.12]) / listing.marginRate);
  listing.grace ??= 'running';
};

/** Somebody trades at the new price, before or after the feed shows it. Then close-outs have no excuse. */
const gapWithFill: Step = async (world, listing) => {
  if (!isCalm(listing) || listing.price !== listing.shown) return gap(world, listing);
  moveBy(listing, world.pick([-0.15, -0.06, 0.07, 0.15]) / listing.marginRate);
  await world.read(world.pick([0, 1, 3]));
  const trader = new MarginAccount(world.market);
  for (const sign of ['', '-'])
    await trader.trade(listing.symbol, `${sign}${listing.lotSize}`, textOf(listing.price));
  await world.read(3);
  world.events.push('gap with a fill');
};

export const loseQuotes: Step = (world, listing) => {
  listing.feed = isWrong(listing) ? 'dead after wrong quotes' : 'missing';
  world.note(listing, listing.feed);
};

const quoteOneSide: Step = (world, listing) => {
  listing.feed = world.pick(['high ask', 'low bid'] as const);
  world.note(listing, listing.feed);
};

/** Unless it is a jump, Tekil can't know that the price is wrong. Then nothing but the levels sees it before the halt. */
export const quoteWrongly: Step = async (world, listing) => {
  const isWatched = isSound(listing) && listing.grace !== 'overdue';
  // After a gap, a smaller error could look like the price's return.
  listing.feed = world.pick(isCalm(listing) ? WRONG_FEEDS : FAR_FEEDS);
  world.note(listing, listing.feed);
  await world.read(2);
  // The share's largest jump is as large as the smaller errors.
  const isJump = isWatched && (listing !== world.share || FAR_FEEDS.includes(listing.feed));
  if (isJump && world.random() < 0.75) return;
  await world.task('the levels', () => judgeLevels(world.pool));
  await halt(world, listing);
};

const closeMarket: Step = async (world, listing) => {
  await world.read(CLOSING_SAMPLES);
  listing.isClosed = true;
  listing.certain = listing.price;
  world.note(listing, 'closed');
  await world.list(listing);
  await world.read(1);
};

/** Orders in a share or an index are filled after the close, at another price. */
const close: Step = async (world, listing) => {
  const trades: Trade[] = [];
  for (const client of world.some(world.clients, listing.lotSize === 1 ? 0.7 : 0))
    trades.push(...(await order(world, client, listing)));
  await closeMarket(world, listing);
  if (trades.length === 0) return;
  moveBy(listing, world.pick([-1.25, 1.25, 2]));
  world.note(listing, 'filled after hours');
  for (const each of trades) await fill({ ...each, price: listing.price, atMs: Date.now() });
  world.afterHours.push(...trades);
};

/** Repairs the feed, and opens the market. A halt stays. */
export const repair: Step = async (world, listing) => {
  const { isClosed } = listing;
  Object.assign(listing, { feed: 'sound', isClosed: false });
  if (listing.isHalted) world.note(listing, 'repaired');
  else Object.assign(listing, { isGiven: false, certain: listing.price, troubles: [] });
  world.afterHours = world.afterHours.filter((each) => each.listing !== listing);
  if (isClosed) await world.list(listing);
  await world.read(1);
};

export const recover: Step = async (world, listing) => {
  await repair(world, listing);
  if (listing.isHalted) await liftHalt(world, listing);
  await world.read(2);
};

/**
 * Lets the time of a doubt pass. Three fresh readings would then make a wrong price count, so its feed dies or is halted before the third.
 * @param unnoticed a symbol whose wrong price is left to count
 */
export async function outlastDoubts(world: World, unnoticed?: Listing): Promise<void> {
  const listWrong = (): Listing[] =>
    world.listings.filter((each) => isQuoted(each) && isWrong(each) && each !== unnoticed);
  for (const listing of world.some(listWrong(), 0.6))
    await world.pick([loseQuotes, loseQuotes, loseQuotes, closeMarket])(world, listing);
  await world.clock.pass(5 * MINUTE_MS);
  await world.read(2);
  for (const listing of listWrong()) await world.pick([loseQuotes, loseQuotes, halt])(world, listing);
  await world.read(1);
  // For a minute after a doubt, jumps only page.
  await world.clock.pass(MINUTE_MS);
  await world.read(1);
  for (const listing of world.listings) listing.grace = isSound(listing) ? undefined : 'overdue';
}

async function adjustHolders(world: World, listing: Listing, terms: object): Promise<void> {
  await reportLateFills(world);
  for (const client of world.clients) {
    if ((await assess(world, client)).holdings.some((each) => each.listing === listing))
      await new Client(world.pool, client.accountId).adjust({ symbol: listing.symbol, ...terms });
  }
}

const split: Step = async (world, listing) => {
  await halt(world, listing);
  await adjustHolders(world, listing, { kind: 'SPLIT', ratio: '2:1' });
  listing.price /= 2;
  listing.certain /= 2;
  listing.earlier = listing.earlier.map((each) => each / 2);
  listing.isGiven = false;
  world.afterHours = world.afterHours.map((each) =>
    each.listing === listing ? { ...each, quantity: each.quantity * 2 } : each,
  );
  world.note(listing, 'split');
  if (listing.isClosed) await liftHalt(world, listing);
  else if (world.random() < 0.5) {
    await liftHalt(world, listing);
    world.note(listing, 'resumed after a split');
    await quoteWrongly(world, listing);
  }
};

/** The feed doesn't know the new name at first. */
const rename: Step = async (world, listing) => {
  const symbol = `ACME${world.step}`;
  await world.list({ ...listing, symbol });
  await adjustHolders(world, listing, { kind: 'RENAMING', newSymbol: symbol });
  Object.assign(listing, { symbol, feed: 'missing', isHalted: false, isGiven: false });
  world.note(listing, 'renamed');
  if (listing.price === listing.shown && world.random() < 0.5) await quoteWrongly(world, listing);
};

function stepsInTrouble(listing: Listing): Step[] {
  const { isHalted, isClosed, isGiven, price, shown } = listing;
  const steps = [recover, recover];
  if (isGiven) return steps;
  if (!isHalted) steps.push(halt);
  if (isClosed) return steps;
  if (isHidden(listing)) return [...steps, repair, moveBack, isWrong(listing) ? loseQuotes : moveBack];
  return [...steps, move, price === shown ? quoteWrongly : move];
}

/** These moves stay below the largest jump. */
export function moveSoundPrices(world: World): void {
  for (const listing of world.some(world.listings.filter(isSound), 0.35)) {
    if (listing.price !== listing.shown) continue;
    moveBy(listing, world.pick([-0.038, -0.03, -0.01, 0.01, 0.025, 0.038]) / listing.marginRate);
  }
}

export async function changeMarket(world: World, listing: Listing): Promise<void> {
  const steps = isSound(listing)
    ? [
        loseQuotes,
        quoteOneSide,
        halt,
        close,
        gap,
        gapWithFill,
        gapWithFill,
        quoteOneSide,
        ...Array<Step>(6).fill(quoteWrongly),
      ]
    : stepsInTrouble(listing);
  if (listing === world.share && isSound(listing)) steps.push(close, close, close, close);
  await world.pick(steps)(world, listing);
}

/** Splits or renames the share. */
export async function changeShare(world: World): Promise<void> {
  const { share } = world;
  if (isSound(share)) await world.pick([split, rename])(world, share);
  else if (share.isClosed) await (isHidden(share) ? recover : split)(world, share);
  else await world.pick([rename, recover])(world, share);
}
