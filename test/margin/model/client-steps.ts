import { findFunds } from '../../../src/db/money/balances';
import type { MarginAccount } from '../market';
import { assess, judgePayout } from './judge';
import { inDollars, isSound, pairOf, textOf, type Listing } from './truth';
import type { Trade, World } from './world';

/** What clients do. They use most of their margin and take all that they are offered, so each wrong figure matters. */

/** Returns nothing if the order is refused. */
export async function order(world: World, client: MarginAccount, listing: Listing): Promise<Trade[]> {
  const { symbol, price, lotSize, marginRate } = listing;
  const { least } = await assess(world, client);
  const lotMargin = inDollars(lotSize * price * marginRate, pairOf(world.listings, listing.currency));
  const size = Math.floor((least * world.pick([0.3, 0.6, 0.9])) / lotMargin) * lotSize;
  const side = world.pick(['buy', 'buy', 'sell'] as const);
  if (size <= 0) return [];
  const id = (await client.submit({ symbol, side, quantity: String(size) })).order?.request.clientOrderId;
  if (id === undefined) return [];
  return [{ client, listing, id, price, quantity: side === 'buy' ? size : -size, atMs: Date.now() }];
}

export async function fill({ client, id, quantity, price, atMs }: Trade): Promise<void> {
  const executedAt = new Date(atMs).toISOString();
  await client.report(id, 'FILL', { quantity: textOf(Math.abs(quantity)), price: textOf(price), executedAt });
}

export async function reportLateFills(world: World): Promise<void> {
  for (const each of world.unreported.splice(0)) {
    await fill(each);
    world.events.push('late fill');
  }
}

export async function trade(world: World, client: MarginAccount): Promise<void> {
  const sound = world.listings.filter(isSound);
  if (sound.length === 0) return;
  if ((await assess(world, client)).least < 3_000)
    await client.transfer('DEPOSIT', '8000', { currency: world.pick(['USD', 'USD', 'GBP', 'GBP', 'EUR']) });
  for (const each of await order(world, client, world.pick(sound))) {
    if (world.random() < 0.2) world.unreported.push(each);
    else await fill(each);
  }
}

export async function withdraw(world: World, client: MarginAccount): Promise<void> {
  const { balances } = await assess(world, client);
  const currencies = Object.keys(balances).filter((each) => balances[each]! > 1);
  if (currencies.length === 0) return;
  const currency = world.pick(currencies);
  const amount = Math.floor(Number((await findFunds(world.pool, client.accountId, currency)).payable));
  if (amount <= 0 || (await client.transfer('WITHDRAWAL', String(amount), { currency })) !== 'booked') return;
  await judgePayout(world, client, `${amount} ${currency}`);
  if (world.hasDayEnded && currency !== 'USD' && !world.events.includes('night'))
    world.events.push('foreign payout before the night');
  if (world.random() < 0.4) await client.transfer('DEPOSIT', String(amount), { currency });
}

/** Leaves a client with a debt in a currency that may never have had a quote. */
export async function owe(world: World): Promise<void> {
  await world.pick(world.clients).transfer('WITHDRAWAL', '-0.01', { kind: 'CORRECTION', currency: 'NOK' });
  world.events.push('foreign debt');
}
