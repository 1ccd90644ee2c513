import { judgeLevels } from '../../../src/db/margin/levels';
import { setClosingPrices } from '../../../src/db/nights/nights';
import { runNight } from '../../../src/db/nights/run-night';
import { createTestDatabase } from '../../support/test-database';
import { fill, owe, reportLateFills, trade, withdraw } from './client-steps';
import { judgeConversions, judgeRest, judgeSale } from './judge';
import { changeMarket, changeShare, moveSoundPrices } from './market-steps';
import { textOf } from './truth';
import { World } from './world';

/** A client has at most one holding in each symbol, and a round closes one. */
const MAX_ROUNDS = 8;
const SHARE_EVERY = 7;

/** Runs prove nothing about what has happened in none of them. */
const EXPECTED = [
  'missing',
  'high ask',
  'low bid',
  'halted at a tenfold',
  'halted at a tenth',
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
      await walk(world, steps);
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
    if (world.step === lastOfDay) {
      await world.endDay();
      await world.read(1);
    }
    await actAsClients(world);
    if (world.hasDayEnded && (world.random() < 0.3 || world.step === steps)) await bookNight(world);
    await closeOut(world);
    for (const client of world.clients) await judgeRest(world, client);
  }
}

async function actAsClients(world: World): Promise<void> {
  if (world.random() < 0.3) await reportLateFills(world);
  if (world.random() < 0.04) await owe(world);
  for (const client of world.some(world.clients, 0.35)) await withdraw(world, client);
  for (const client of world.some(world.clients, 0.3)) await trade(world, client);
}

/** An operator gives the prices that the night lacks, and the next run books with them. */
async function bookNight(world: World): Promise<void> {
  const state = await world.task('the night', () => runNight(world.pool, {}, world.terms));
  world.events.push('night');
  if (state?.obstacle != null) world.fault(`the night waits: ${state.obstacle}`);
  await judgeConversions(world);
  for (const { day, symbol } of state?.missingPrices ?? []) {
    const price = textOf(world.listings.find((each) => each.symbol === symbol)!.price);
    const request = { day, prices: [{ symbol, price }], allowFar: true, reason: 'a test' };
    await setClosingPrices(world.pool, request, 'ann', world.terms);
  }
}

/** Runs the levels and the close-outs until they rest. The venue fills at the true price. */
async function closeOut(world: World): Promise<void> {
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
    if (rows.length === 0) return;
    for (const { account, id, symbol, quantity } of rows) {
      const client = world.clients.find(({ accountId }) => accountId === account)!;
      const listing = world.listings.find((each) => each.symbol === symbol)!;
      await judgeSale(world, client, symbol);
      await fill({ client, listing, id, quantity, price: listing.price, atMs: Date.now() });
    }
  }
  world.fault(`the close-outs have not ended after ${MAX_ROUNDS} rounds`);
}
