import type { MarginAccount } from '../market';
import {
  dependenciesOf,
  inDollars,
  isCalm,
  isHidden,
  pairOf,
  surplusOf,
  withFill,
  type Books,
} from './truth';
import type { Trade, World } from './world';

/** Judges what Tekil has done. It takes balances and positions from the tables, and values them at the model's prices. */

async function readBooks(world: World, client: MarginAccount): Promise<Books> {
  const { rows } = await world.pool.query<{ name: string; amount: number; price: number | null }>(
    `select currency as name, balance::float8 as amount, null as price from balances where account_id = $1 and balance <> 0
     union all select symbol, quantity, average_price::float8 from positions where account_id = $1 and quantity <> 0 order by 1`,
    [client.accountId],
  );
  const holdings = rows.flatMap(({ name, amount, price }) => {
    if (price === null) return [];
    const listing = world.listings.find(({ symbol }) => symbol === name)!;
    const late = world.afterHours.find((each) => each.client === client && each.listing === listing);
    return { listing, quantity: amount, averagePrice: price, afterHours: late?.quantity ?? 0 };
  });
  const balances = rows
    .filter(({ price }) => price === null)
    .map(({ name, amount }) => [name, amount] as const);
  return { holdings, balances: Object.fromEntries(balances) };
}

export async function assess(world: World, client: MarginAccount) {
  return assessBooks(world, client, await readBooks(world, client));
}

function assessBooks(world: World, client: MarginAccount, books: Books) {
  const { least, most } = surplusOf(books, world.listings);
  const troubled = dependenciesOf(books, world.listings).filter((each) => !isCalm(each));
  const facts = [
    `client ${world.clients.indexOf(client)} has a surplus of ${least.toFixed(0)} to ${most.toFixed(0)}`,
    JSON.stringify(books.balances),
    ...books.holdings.map(
      ({ quantity, listing, averagePrice }) =>
        `${quantity} ${listing.symbol} from ${averagePrice}, now ${listing.price}`,
    ),
    ...troubled.map(({ symbol, troubles }) => `${symbol}: ${troubles.join(', ') || 'may have jumped'}`),
  ];
  return { ...books, least, most, troubled, facts: facts.join('; ') };
}

/** Call it after the payout. */
export async function judgePayout(world: World, client: MarginAccount, paid: string): Promise<void> {
  const { most, troubled, facts } = await assess(world, client);
  world.events.push(troubled.length > 0 ? 'payout beside a troubled price' : 'payout');
  if (troubled.some(isHidden)) world.events.push('payout beside a wrong price');
  if (most < 0) world.fault(`${paid} were paid out, and ${facts}`);
}

/** Call it before the accepted order is filled. */
export async function judgeOrder(world: World, { client, listing, quantity }: Trade): Promise<void> {
  const books = await readBooks(world, client);
  const held = books.holdings.find((each) => each.listing === listing)?.quantity ?? 0;
  if (Math.abs(held + quantity) <= Math.abs(held)) return;
  const { most, facts } = assessBooks(world, client, withFill(books, listing, quantity));
  if (isHidden(listing)) world.events.push('order at a wrong price');
  if (most < 0) world.fault(`an order for ${quantity} ${listing.symbol} was accepted, and then ${facts}`);
}

/** An operator's change, and the notes or the refusal that it got. */
export interface Change {
  readonly name: string;
  readonly answers: readonly string[];
}

/** Call it for each close-out that follows a change, if the close-outs had rested before and nothing else has happened. */
export async function judgeAnnouncement(
  world: World,
  client: MarginAccount,
  { name, answers }: Change,
): Promise<void> {
  const { troubled, facts } = await assess(world, client);
  if (!answers.some((each) => /close.out/.test(each) && each.includes(client.accountId)))
    world.fault(`${name} caused a close-out unannounced, and ${facts}`);
  else if (troubled.length > 0) world.events.push('announced close-out beside a troubled price');
}

/** Call it before the closing order is filled. */
export async function judgeSale(world: World, client: MarginAccount, symbol: string): Promise<void> {
  const { least, troubled, facts } = await assess(world, client);
  world.events.push(troubled.length > 0 ? 'close-out beside a troubled price' : 'close-out');
  if (least > 0) world.fault(`${symbol} was closed out, but ${facts}`);
}

/** Once the close-outs have ended, an account that still fails needs an excuse, and must count for the alert. */
export async function judgeRest(world: World, client: MarginAccount): Promise<void> {
  const { balances, holdings } = await readBooks(world, client);
  // A level goes by a market's close, which is certain. A later fill can't make it worse.
  const atClose = { balances, holdings: holdings.map((each) => ({ ...each, afterHours: 0 })) };
  const { most, troubled, facts } = assessBooks(world, client, atClose);
  if (most >= 0 || holdings.length === 0 || troubled.some(isHidden)) return;
  if (troubled.length === 0 && !world.unreported.some((each) => each.client === client))
    world.fault(`nothing was closed out, but ${facts}`);
  const shown = await client.list(
    'select level from margin_levels where account_id = $1 and troubled_since is not null',
  );
  if (shown.length === 0) world.fault(`nobody is told that ${facts}`);
  else world.events.push('failing account shown');
}

/** A conversion has a price that was true, and takes no money that was paid out. */
export async function judgeConversions(world: World): Promise<void> {
  const { rows } = await world.pool.query<{
    held: string;
    taken: number;
    given: number;
    rest: number | null;
  }>(`
    select held, taken::float8, coalesce(given, 0)::float8 as given, (
      select sum(amount)::float8 from money_entries where account_id = c.account_id and currency = held
      having bool_and(kind in ('DEPOSIT', 'WITHDRAWAL', 'TRANSFER', 'CONVERSION'))) as rest
    from (select account_id, split_part(reference, ':', 3) as held, -sum(amount) filter (where currency <> 'USD') as taken,
                 sum(amount) filter (where currency = 'USD') as given
          from money_entries where kind = 'CONVERSION' group by 1, 2) c order by 1, 2`);
  for (const { held, taken, given, rest } of rows) {
    const pair = pairOf(world.listings, held)!;
    world.events.push('conversion');
    if (!pair.prices.some((price) => Math.abs(inDollars(taken, pair, price) - given) < 0.01))
      world.fault(
        `${taken} ${held} became ${given} USD, but ${pair.symbol} (${pair.lastTroubles}) was only at ${pair.prices.join(', ')}`,
      );
    if (rest !== null && rest < 0) world.fault(`${-rest} ${held} were paid out, and converted as well`);
  }
}
