import type { TradingRuleChange } from '../../../src/contracts/trading';
import { FieldRefusedError } from '../../../src/db/known-names';
import { changeTradingRule } from '../../../src/db/trading/trading-rules';
import { setPrice } from '../../../src/db/valuation/operator-prices';
import type { Change } from './judge';
import { isQuoted, quoteOf, textOf, type Listing } from './truth';
import type { World } from './world';

/** What an operator does. It overrides each refusal of the guard, and keeps what it was told. */

type Action = (world: World, listing: Listing) => Promise<Change>;

async function insist(
  name: string,
  send: (consent: { allowCloseOut?: true }) => Promise<readonly string[]>,
): Promise<Change> {
  try {
    return { name, answers: await send({}) };
  } catch (error) {
    if (!(error instanceof FieldRefusedError) || error.field !== 'allowCloseOut') throw error;
    return { name, answers: [error.message, ...(await send({ allowCloseOut: true }))] };
  }
}

function setRule(world: World, change: Partial<TradingRuleChange>): Promise<Change> {
  return insist(`the rule ${JSON.stringify(change)}`, async (consent) => {
    const request = { ...change, ...consent, reason: `step ${world.step}` };
    return (await changeTradingRule(world.pool, request, 'ann')).notes;
  });
}

export async function halt(world: World, listing: Listing): Promise<void> {
  if (listing.isHalted) return;
  listing.isHalted = true;
  world.note(listing, 'halted');
  await setRule(world, { symbol: listing.symbol, state: 'HALTED' });
}

export const liftHalt: Action = (world, listing) => {
  listing.isHalted = false;
  world.note(listing, 'lifted');
  if (isQuoted(listing)) Object.assign(listing, { isGiven: false, certain: listing.price, troubles: [] });
  return setRule(world, { symbol: listing.symbol, state: 'ACTIVE' });
};

export const givePrice: Action = (world, listing) => {
  const { symbol, price } = listing;
  Object.assign(listing, { isGiven: true, certain: price, earlier: [] });
  world.note(listing, "operator's price");
  const request = { symbol, price: textOf(price), reason: `event ${world.events.length}` };
  return insist(
    `the price of ${symbol}`,
    async (consent) => (await setPrice(world.pool, { ...request, ...consent }, 'ann', world.terms)).notes,
  );
};

export function setRate(
  world: World,
  listing: Listing,
  rate: number,
  way: 'import' | 'rule' | 'no rule',
): Promise<Change> {
  const { symbol } = listing;
  listing.marginRate = rate;
  if (way === 'import')
    return insist(`the rate ${rate} of ${symbol}`, (consent) => world.list(listing, consent));
  return setRule(world, { symbol, marginRate: way === 'rule' ? textOf(rate) : null });
}

/** A halt is only lifted while the feed is sound or dead. */
export function listRemedies(listing: Listing): Action[] {
  const { isHalted, isGiven, feed } = listing;
  const canResume = isHalted && (feed === 'sound' || quoteOf(listing) === null);
  return [...(isQuoted(listing) || isGiven ? [] : [givePrice]), ...(canResume ? [liftHalt] : [])];
}
