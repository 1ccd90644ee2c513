import { judgeLevels } from '../../../src/db/margin/levels';
import { setPrice } from '../../../src/db/valuation/operator-prices';
import { Client } from '../../nights/broker';
import { setState } from '../symbol-states';
import { fill, order, reportLateFills } from './client-steps';
import { assess } from './judge';
import { isHidden, isSound, textOf, type Listing } from './truth';
import type { Trade, World } from './world';

/** What happens to a symbol: in the market, in the feed, and by an operator who follows the manual. */

type Step = (world: World, listing: Listing) => Promise<void> | void;

/** This many readings make a price the median of a market's last minute. */
const CLOSING_SAMPLES = 8;

function note(world: World, listing: Listing, trouble: string): void {
  listing.troubles.push(trouble);
  world.events.push(trouble);
}

/** Moves the true price away from the last certain one, by a multiple of the margin rate. */
function moveBy(listing: Listing, multiple: number): void {
  listing.price = Number((listing.certain * (1 + multiple * listing.marginRate)).toPrecision(5));
  listing.prices.push(listing.price);
  if (isSound(listing)) listing.certain = listing.price;
}

async function setHalt(world: World, listing: Listing, isHalted: boolean): Promise<void> {
  if (listing.isHalted === isHalted) return;
  listing.isHalted = isHalted;
  await setState(world.market, { symbol: listing.symbol }, isHalted ? 'HALTED' : 'ACTIVE');
}

/** After a larger move, nobody could tell which side of a one-sided quote is true. */
const ONE_SIDED_MOVE = 0.05;

/** It stays within the margin rate, which is how far the manual lets an unseen price move in a day. */
const move: Step = (world, listing) => {
  const isOneSided = listing.feed === 'high ask' || listing.feed === 'low bid';
  const scale = isOneSided ? Math.min(ONE_SIDED_MOVE / listing.marginRate, 1) : 1;
  moveBy(listing, scale * world.pick([-0.9, -0.7, -0.3, 0.3, 0.8]));
};

const loseQuotes: Step = (world, listing) => {
  listing.feed = 'missing';
  note(world, listing, 'missing');
};

const quoteOneSide: Step = (world, listing) => {
  listing.feed = world.pick(['high ask', 'low bid'] as const);
  note(world, listing, listing.feed);
};

const halt: Step = async (world, listing) => {
  await setHalt(world, listing, true);
  note(world, listing, 'halted');
};

/** Until the halt, Tekil can't know that the price is wrong. So nothing but the levels sees it before. */
const haltAsWrong: Step = async (world, listing) => {
  listing.feed = world.pick(['tenfold', 'tenth'] as const);
  note(world, listing, `halted at a ${listing.feed}`);
  await world.read(3);
  await world.task('the levels', () => judgeLevels(world.pool));
  await setHalt(world, listing, true);
  if (world.random() < 0.7) listing.feed = 'sound';
  else note(world, listing, 'still wrong');
};

/** Orders in a share or an index are filled after the close, at another price. */
const close: Step = async (world, listing) => {
  const trades: Trade[] = [];
  for (const client of world.some(world.clients, listing.lotSize === 1 ? 0.7 : 0))
    trades.push(...(await order(world, client, listing)));
  await world.read(CLOSING_SAMPLES);
  listing.isClosed = true;
  note(world, listing, 'closed');
  await world.list(listing);
  await world.read(1);
  if (trades.length === 0) return;
  moveBy(listing, world.pick([-1.25, 1.25, 2]));
  note(world, listing, 'filled after hours');
  for (const each of trades) await fill({ ...each, price: listing.price, atMs: Date.now() });
  world.afterHours.push(...trades);
};

const givePrice: Step = async (world, listing) => {
  const request = { symbol: listing.symbol, price: textOf(listing.price), reason: `step ${world.step}` };
  await setPrice(world.pool, { ...request, allowCloseOut: true }, 'ann', world.terms);
  listing.isGiven = true;
  listing.certain = listing.price;
  note(world, listing, "operator's price");
};

const recover: Step = async (world, listing) => {
  const { isClosed } = listing;
  Object.assign(listing, {
    feed: 'sound',
    isClosed: false,
    isGiven: false,
    certain: listing.price,
    troubles: [],
  });
  world.afterHours = world.afterHours.filter((each) => each.listing !== listing);
  if (isClosed) await world.list(listing);
  await setHalt(world, listing, false);
  await world.read(1);
};

async function adjustHolders(world: World, listing: Listing, terms: object): Promise<void> {
  await reportLateFills(world);
  for (const client of world.clients) {
    if ((await assess(world, client)).holdings.some((each) => each.listing === listing))
      await new Client(world.pool, client.accountId).adjust({ symbol: listing.symbol, ...terms });
  }
}

const split: Step = async (world, listing) => {
  await setHalt(world, listing, true);
  await adjustHolders(world, listing, { kind: 'SPLIT', ratio: '2:1' });
  listing.price /= 2;
  listing.certain /= 2;
  listing.isGiven = false;
  world.afterHours = world.afterHours.map((each) =>
    each.listing === listing ? { ...each, quantity: each.quantity * 2 } : each,
  );
  note(world, listing, 'split');
  if (listing.isClosed) await setHalt(world, listing, false);
};

/** The feed doesn't know the new name at first. */
const rename: Step = async (world, listing) => {
  const symbol = `ACME${world.step}`;
  await world.list({ ...listing, symbol });
  await adjustHolders(world, listing, { kind: 'RENAMING', newSymbol: symbol });
  listing.symbol = symbol;
  listing.feed = 'missing';
  note(world, listing, 'renamed');
};

function stepsInTrouble(listing: Listing): Step[] {
  const { isHalted, isClosed, isGiven, feed } = listing;
  const steps = [recover, recover, recover];
  if (isGiven) return steps;
  if (isHalted || isClosed || feed === 'missing') steps.push(givePrice);
  if (!isClosed && !isHidden(listing)) steps.push(move);
  if (!isHalted) steps.push(halt);
  return steps;
}

/** A symbol that trades soundly can move further. */
export function moveSoundPrices(world: World): void {
  for (const listing of world.some(world.listings.filter(isSound), 0.35))
    moveBy(listing, world.pick([-1.5, -0.8, -0.4, 0.6, 1.2]));
}

export async function changeMarket(world: World, listing: Listing): Promise<void> {
  const steps = isSound(listing)
    ? [loseQuotes, quoteOneSide, quoteOneSide, halt, haltAsWrong, haltAsWrong, close]
    : stepsInTrouble(listing);
  if (listing === world.share && isSound(listing)) steps.push(close, close, close, close, close, close);
  await world.pick(steps)(world, listing);
}

/** Splits or renames the share, or makes it ready for that. */
export async function changeShare(world: World): Promise<void> {
  const { share } = world;
  if (isSound(share)) await world.pick([split, rename])(world, share);
  else await (share.isClosed ? split : recover)(world, share);
}
