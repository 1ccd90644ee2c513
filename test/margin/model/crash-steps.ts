import { findFunds } from '../../../src/db/money/balances';
import type { MarginAccount } from '../market';
import { fill, reportLateFills, trade } from './client-steps';
import { assess, judgePayout } from './judge';
import { loseQuotes, outlastDoubts, recover } from './market-steps';
import { givePrice, halt } from './operator-steps';
import { inDollars, isCalm, pairOf, textOf, type Listing } from './truth';
import type { Trade, World } from './world';

/** A feed dies, and clients take all that Tekil offers. Behind it, the price falls to almost nothing, and then rises far. */

/** Multiples of the price before the fall. */
const BOTTOM = 0.01;
const TOP = 1.6;
const LOTS = 10;

/** A position, and a resting order with its limit as a multiple of the price. Sizes are multiples of `LOTS`, and negative for a sale. */
const STANCES = [
  { held: 1 },
  { held: -1 },
  { held: 0, ordered: 1, at: 0.8 },
  { held: 0, ordered: -1, at: 1.02 },
  { held: 1, ordered: 1, at: 0.8 },
  { held: -1, ordered: 2, at: 0.8 },
];

/** Multiples of the value of `LOTS`. No stance can lose more than two, so the rest of a deposit must stay free. */
const DEPOSIT = 10;
const FREE = 8;

interface Holder {
  readonly client: MarginAccount;
  readonly resting: Trade[];
}

async function takeStance(
  world: World,
  listing: Listing,
  { held, ordered, at }: (typeof STANCES)[number],
  deposit: number,
): Promise<Holder> {
  const { symbol, price, lotSize } = listing;
  const client = await world.market.account(deposit.toFixed(2));
  world.clients.push(client);
  if (held !== 0) await client.trade(symbol, String(held * LOTS * lotSize), textOf(price));
  if (ordered === undefined) return { client, resting: [] };
  const [quantity, limitPrice] = [ordered * LOTS * lotSize, (price * at).toFixed(5)];
  const terms = { symbol, side: ordered > 0 ? 'buy' : 'sell', type: 'limit', limitPrice } as const;
  const id = (await client.accepted({ ...terms, quantity: String(Math.abs(quantity)) })).request
    .clientOrderId;
  return {
    client,
    resting: [{ client, listing, id, quantity, price: Number(limitPrice), atMs: Date.now() }],
  };
}

/** Returns the amount, which is 0 if nothing was paid out. */
async function withdrawAll(world: World, client: MarginAccount): Promise<number> {
  const amount = Math.floor(Number((await findFunds(world.pool, client.accountId, 'USD')).payable));
  return amount > 0 && (await client.transfer('WITHDRAWAL', String(amount))) === 'booked' ? amount : 0;
}

/** The feed may show the beginning of the fall, and an operator may halt the symbol. */
async function killFeed(world: World, listing: Listing): Promise<void> {
  listing.price *= world.pick([1, 0.97, 0.9]);
  await world.read(2);
  await loseQuotes(world, listing);
  if (world.random() < 0.3) await halt(world, listing);
  await world.read(2);
}

/** Ends all troubles. The operator's price replaces wrong ones from before, at which a short position would count. */
async function calm(world: World, listing: Listing): Promise<void> {
  await reportLateFills(world);
  await halt(world, listing);
  await givePrice(world, listing);
  for (const each of world.listings.filter((other) => !isCalm(other))) await recover(world, each);
  await outlastDoubts(world);
  await world.read(3);
}

/** Fills the orders that the true price has passed, and judges each payout again. */
async function judgePayouts(
  world: World,
  holders: readonly Holder[],
  paid: ReadonlyMap<MarginAccount, number>,
  side: 1 | -1,
): Promise<void> {
  for (const each of holders.flatMap(({ resting }) => resting))
    if (Math.sign(each.quantity) === side) await fill({ ...each, atMs: Date.now() });
  for (const [client, amount] of paid) if (amount > 0) await judgePayout(world, client, `${amount} USD`);
}

async function orderElsewhere(world: World, client: MarginAccount): Promise<void> {
  const { holdings } = await assess(world, client);
  await client.transfer('DEPOSIT', '8000');
  await trade(world, client);
  if (holdings.length < (await assess(world, client)).holdings.length)
    world.events.push('order beside a dead feed');
}

export async function crash(world: World): Promise<void> {
  if (world.faults.length > 0) return;
  // A fall of USDNOK would raise a debt in NOK without limit, as a rise does to a short position.
  const listing = world.pick(world.listings.filter(({ symbol }) => symbol !== 'USDNOK'));
  await calm(world, listing);
  const { price } = listing;
  const value = inDollars(price * LOTS * listing.lotSize, pairOf(world.listings, listing.currency));
  const holders: Holder[] = [];
  for (const stance of STANCES) holders.push(await takeStance(world, listing, stance, value * DEPOSIT));
  await killFeed(world, listing);

  listing.price = price * BOTTOM;
  const paid = new Map<MarginAccount, number>();
  for (const client of world.clients) paid.set(client, await withdrawAll(world, client));
  for (const { client } of holders) {
    if (paid.get(client)! >= value * FREE) world.events.push('payout beside a dead feed');
    else
      world.fault(`only ${paid.get(client)} USD were paid out, and ${(await assess(world, client)).facts}`);
  }
  await judgePayouts(world, holders, paid, 1);
  listing.price = price * TOP;
  await judgePayouts(world, holders, paid, -1);

  listing.price = price * BOTTOM;
  for (const { client } of holders) await orderElsewhere(world, client);
}
