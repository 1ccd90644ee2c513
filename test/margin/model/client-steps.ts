import { findFunds } from '../../../src/db/money/balances';
import { markOrderSeen } from '../../../src/db/orders/attention';
import { REASONS } from '../../../src/domain/attention';
import { TESTER } from '../../support/author';
import type { MarginAccount } from '../market';
import { assess, judgeOrder, judgePayout } from './judge';
import { isCalm, isHidden, isQuoted, textOf, type Listing } from './truth';
import type { Trade, World } from './world';

/** What clients do. They use most of their margin and take all that they are offered, so each wrong figure matters. */

/** No client can afford it, so the refusal says how much Tekil allows. */
const TOO_MUCH = '100000000';

/** Returns nothing if the order is refused. */
export async function order(
  world: World,
  client: MarginAccount,
  listing: Listing,
  hasLimit = false,
): Promise<Trade[]> {
  const { symbol, price, lotSize } = listing;
  const side = world.pick(['buy', 'sell'] as const);
  const limit = { type: 'limit', limitPrice: price.toFixed(5) } as const;
  const terms = { symbol, side, ...(hasLimit && limit) };
  const share = isHidden(listing) ? 1 : world.pick([0.3, 0.6, 0.9, 1]);
  const { allowedQuantity = 0 } = await client.refused({ ...terms, quantity: TOO_MUCH });
  const size = Math.floor((Number(allowedQuantity) * share) / lotSize) * lotSize;
  if (size <= 0) return [];
  const id = (await client.submit({ ...terms, quantity: String(size) })).order?.request.clientOrderId;
  if (id === undefined) return [];
  const accepted = { client, listing, id, price, quantity: side === 'buy' ? size : -size, atMs: Date.now() };
  await judgeOrder(world, accepted);
  return [accepted];
}

export async function fill({ client, id, quantity, price, atMs }: Trade): Promise<void> {
  const executedAt = new Date(atMs).toISOString();
  await client.report(id, 'FILL', { quantity: textOf(Math.abs(quantity)), price: textOf(price), executedAt });
}

/** Stands for an old position, whose large loss the client has covered with money. */
async function fillAtLoss(world: World, accepted: Trade): Promise<void> {
  const { client, listing, quantity, price } = accepted;
  const loss = price * 0.15;
  await fill({ ...accepted, price: price + Math.sign(quantity) * loss });
  // It may be worse than its limit.
  await markOrderSeen(
    world.pool,
    { accountId: client.accountId, clientOrderId: accepted.id },
    REASONS.impossible_price,
    TESTER,
  );
  await client.transfer('DEPOSIT', (Math.abs(quantity) * loss).toFixed(2), { currency: listing.currency });
  await world.read(1);
}

export async function reportLateFills(world: World): Promise<void> {
  for (const each of world.unreported.splice(0)) {
    await fill(each);
    world.events.push('late fill');
  }
}

export async function trade(world: World, client: MarginAccount): Promise<void> {
  const quoted = world.listings.filter(isQuoted);
  if (quoted.length === 0) return;
  const wrong = quoted.filter(isHidden);
  if ((await assess(world, client)).least < 3_000)
    await client.transfer('DEPOSIT', '8000', { currency: world.pick(['USD', 'USD', 'GBP', 'GBP', 'EUR']) });
  const hasLimit = world.random() < 0.25;
  for (const each of await order(world, client, world.pick([...quoted, ...wrong, ...wrong]), hasLimit)) {
    if (world.random() < 0.1) world.unreported.push(each);
    else if (!hasLimit && isCalm(each.listing) && world.random() < 0.5) await fillAtLoss(world, each);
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
  if (world.random() < 0.6) await client.transfer('DEPOSIT', String(amount), { currency });
}

/** Leaves a client with a debt in a currency that may never have had a quote. */
export async function owe(world: World): Promise<void> {
  await world.pick(world.clients).transfer('WITHDRAWAL', '-0.01', { kind: 'CORRECTION', currency: 'NOK' });
  world.events.push('foreign debt');
}
