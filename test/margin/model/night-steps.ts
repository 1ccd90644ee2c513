import { setClosingPrices } from '../../../src/db/nights/nights';
import { runNight } from '../../../src/db/nights/run-night';
import { judgeConversions } from './judge';
import { CLOSING_SAMPLES, loseQuotes, outlastDoubts, quoteWrongly, recover } from './market-steps';
import { givePrice, halt } from './operator-steps';
import { FAR_FEEDS, isSound, pairOf, textOf, WRONG_FEEDS, type Listing } from './truth';
import type { World } from './world';

/** A walk has only one end of a day with conversions, so most of them get a wrong price. */

async function endInDoubt(world: World, pair: Listing): Promise<void> {
  await quoteWrongly(world, pair);
  if (world.random() < 0.8) await outlastDoubts(world);
  await world.endDay();
}

/** The wrong price counts at the day's end. It comes into doubt before the night is booked. */
async function endUnnoticed(world: World, pair: Listing): Promise<void> {
  pair.feed = world.pick(WRONG_FEEDS);
  world.note(pair, pair.feed);
  world.note(pair, 'wrong over the end of the day');
  await world.read(CLOSING_SAMPLES);
  await outlastDoubts(world, pair);
  await world.endDay();
  const remedies = [[halt], [halt, givePrice], [halt, recover], [loseQuotes, givePrice]];
  if (world.hasEarlierNight && FAR_FEEDS.includes(pair.feed)) remedies.push([recover], [recover]);
  for (const step of world.pick(remedies)) {
    await step(world, pair);
    await world.read(1);
  }
}

export async function endDay(world: World): Promise<void> {
  const currency = world.pick(['GBP', 'EUR']);
  const pair = pairOf(world.listings, currency)!;
  await world.pick(world.clients).transfer('DEPOSIT', '8000', { currency });
  if (world.random() < 0.15) return world.endDay();
  if (!isSound(pair)) await recover(world, pair);
  return (world.endsUnnoticed ? endUnnoticed : world.pick([endInDoubt, endUnnoticed]))(world, pair);
}

/** An operator gives the prices that the night lacks, and the next run books with them. */
export async function bookNight(world: World): Promise<void> {
  const state = await world.task('the night', () => runNight(world.pool, {}, world.terms));
  world.events.push('night');
  if (state?.obstacle != null) world.fault(`the night waits: ${state.obstacle}`);
  await judgeConversions(world);
  for (const { day, symbol } of state?.missingPrices ?? []) {
    const given = `the closing price of ${symbol} on ${day}`;
    if (world.events.includes(given)) world.fault(`the night still waits for ${given}`);
    world.events.push(given);
    const price = textOf(world.listings.find((each) => each.symbol === symbol)!.price);
    const request = { day, prices: [{ symbol, price }], allowFar: true, reason: 'a test' };
    await setClosingPrices(world.pool, request, 'ann', world.terms);
  }
}
