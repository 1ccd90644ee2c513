import { judgeLevels } from '../../../src/db/margin/levels';
import { createTestDatabase } from '../../support/test-database';
import { fill, owe, reportLateFills, trade, withdraw } from './client-steps';
import { crash } from './crash-steps';
import { assess, judgeAnnouncement, judgeRest, judgeSale, type Change } from './judge';
import { changeMarket, changeShare, gap, moveSoundPrices, outlastDoubts } from './market-steps';
import { bookNight, endDay } from './night-steps';
import { listRemedies, setRate } from './operator-steps';
import { isCalm, isHidden, isSound, type Listing } from './truth';
import { World } from './world';

/** A client has at most one holding in each symbol, and a round closes one. */
const MAX_ROUNDS = 8;
const SHARE_EVERY = 7;
const OUTLAST_EVERY = 4;

/** Runs prove nothing about what has happened in none of them. */
const EXPECTED = [
  'missing',
  'high ask',
  'low bid',
  'tenfold',
  'tenth',
  'too high',
  'too low',
  'dead after wrong quotes',
  'moved back',
  'halted',
  'wrong over the end of the day',
  'order at a wrong price',
  'payout beside a wrong price',
  'announced close-out beside a troubled price',
  'close-out after the time of a doubt',
  'gap with a fill',
  'closed',
  "operator's price",
  'split',
  'renamed',
  'late fill',
  'filled after hours',
  'foreign debt',
  'payout',
  'payout beside a troubled price',
  'foreign payout before the night',
  'close-out',
  'close-out beside a troubled price',
  'failing account shown',
  'conversion',
  'payout beside a dead feed',
  'order beside a dead feed',
];

/** Walks through a trading day's end for each seed. Returns the faults of each run's first bad step, and what no run has met. */
export async function walkPrices(
  seeds: readonly number[],
  steps: number,
): Promise<Record<'faults' | 'unmet', string[]>> {
  const faults: string[] = [];
  const events: string[] = [];
  for (const seed of seeds) {
    const database = await createTestDatabase();
    try {
      const world = await World.open(database.pool, seed);
      await world.task('the walk', () => walk(world, steps));
      faults.push(...world.faults.map((each) => `seed ${seed}, ${each}`));
      events.push(...world.events);
    } finally {
      await database.drop();
    }
  }
  return { faults, unmet: EXPECTED.filter((each) => !events.includes(each)) };
}

async function walk(world: World, steps: number): Promise<void> {
  const lastOfDay = Math.floor(steps * (0.4 + 0.4 * world.random()));
  for (const client of [...world.clients, ...world.clients]) await trade(world, client);
  for (world.step = 1; world.step <= steps && world.faults.length === 0; world.step += 1) {
    if (world.step % SHARE_EVERY === 0) await changeShare(world);
    else await changeMarket(world, world.pick(world.listings));
    moveSoundPrices(world);
    await world.read(2);
    if (world.step === lastOfDay) await endDay(world);
    await actAsClients(world);
    if (world.hasDayEnded && (world.random() < 0.3 || world.step === steps)) await bookNight(world);
    await closeOut(world);
    await passTime(world);
    await actAsOperator(world);
    for (const client of world.clients) await judgeRest(world, client);
  }
  await crash(world);
}

async function passTime(world: World): Promise<void> {
  if (world.step % OUTLAST_EVERY !== 0) return;
  // Nobody trades after this gap, so only time ends its doubt.
  for (const listing of world.some(world.listings.filter(isCalm), 0.5)) await gap(world, listing);
  await world.read(2);
  await outlastDoubts(world);
  if (await closeOut(world)) world.events.push('close-out after the time of a doubt');
}

async function actAsClients(world: World): Promise<void> {
  if (world.random() < 0.3) await reportLateFills(world);
  if (world.random() < 0.04) await owe(world);
  for (const client of world.clients) {
    const { troubled, holdings } = await assess(world, client);
    if (world.random() < (troubled.some(isHidden) ? 0.6 : 0.15)) await withdraw(world, client);
    if (world.random() < (holdings.length === 0 ? 0.7 : 0.2)) await trade(world, client);
  }
}

/** Call it when the close-outs rest, so that only a change can cause another. */
async function actAsOperator(world: World): Promise<void> {
  if (world.random() < 0.5) await mistypeRate(world);
  const listing = world.pick(world.listings);
  const remedies = listRemedies(listing);
  if (remedies.length === 0) return;
  const change = await world.pick(remedies)(world, listing);
  await world.read(3);
  await closeOut(world, change);
}

/** Raises the rate of a symbol whose holder depends on a troubled price, and takes that back. */
async function mistypeRate(world: World): Promise<void> {
  const held: Listing[] = [];
  for (const client of world.clients) {
    const { troubled, holdings } = await assess(world, client);
    if (!troubled.every(isSound)) held.push(...holdings.map(({ listing }) => listing).filter(isSound));
  }
  if (held.length === 0) return;
  const listing = world.pick(held);
  const { marginRate } = listing;
  const way = world.pick(['rule', 'import'] as const);
  await closeOut(world, await setRate(world, listing, Math.min(marginRate * 10, 1), way));
  await closeOut(world, await setRate(world, listing, marginRate, way === 'rule' ? 'no rule' : way));
}

/** Runs the levels and the close-outs until they rest. The venue fills at the true price. Returns true if anything was closed. */
async function closeOut(world: World, cause?: Change): Promise<boolean> {
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    await world.task('the levels', () => judgeLevels(world.pool));
    // No step is waited for, so a run doesn't depend on the machine's speed.
    await world.pool.query(`update close_out_claims set claimed_at = now() - interval '1 hour'`);
    await world.task('the close-out', () => world.market.closeOut());
    const { rows } = await world.pool.query<{
      account: string;
      id: string;
      symbol: string;
      quantity: number;
    }>(`
      select account_id as account, client_order_id as id, symbol, quantity::float8 from orders
      where closes_out and cumulative_quantity = 0`);
    if (rows.length === 0) return round > 0;
    for (const { account, id, symbol, quantity } of rows) {
      const client = world.clients.find(({ accountId }) => accountId === account)!;
      const listing = world.listings.find((each) => each.symbol === symbol)!;
      await judgeSale(world, client, symbol);
      if (cause !== undefined) await judgeAnnouncement(world, client, cause);
      await fill({ client, listing, id, quantity, price: listing.price, atMs: Date.now() });
    }
  }
  world.fault(`the close-outs have not ended after ${MAX_ROUNDS} rounds`);
  return true;
}
