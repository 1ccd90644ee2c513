import { findTightestLimit } from '../../../src/db/orders/allowed-quantity';
import { storeOrder } from '../../../src/db/orders/accept-order';
import { findOrder } from '../../../src/db/orders/orders';
import { anOrderCommand } from '../../support/orders';
import { textOf } from './arithmetic';
import { isOpen, unfilled, VENUES, type Asset, type Order, type Sign, type Terms, type Venue } from './books';
import { MAX_POSITION, QUOTE, type Step, type World } from './world';

/** What the client does, and the answers that it must get. */

interface Wish extends Terms {
  readonly asset: Asset;
  readonly sign: Sign;
}

function aWish(world: World): Wish {
  const { assets } = world.books;
  // Mostly the first one, so that its orders compete.
  const asset = world.pick([assets[0]!, assets[0]!, ...assets])!;
  return { asset, sign: world.pick([1, -1] as const)!, quantity: world.upTo(12), price: aPrice(world) };
}

const aPrice = (world: World): number => QUOTE * 500 + 5 * world.upTo(2_000);

const requestOf = ({ asset, sign, quantity, price }: Wish) =>
  ({
    ...{ symbol: asset.symbol, quantity: String(quantity), limitPrice: textOf(price) },
    side: sign > 0 ? 'buy' : 'sell',
    type: 'limit',
  }) as const;

/** True if an unfilled quantity may be at this venue, beside the given orders. */
function isAllowed(world: World, wish: Wish, venue: Venue, orders = world.books.orders): boolean {
  const { books, isChecked } = world;
  const { asset, sign, quantity, price } = wish;
  if (books.halted.has(venue)) return false;
  const net = books.closable(asset, sign, undefined, orders);
  const onlyReduces = quantity <= Math.min(net, books.closable(asset, sign, venue, orders));
  if (!isChecked) return onlyReduces || quantity - net <= MAX_POSITION;
  if (onlyReduces && asset.base === undefined) return true;
  if (sign > 0) return quantity * price * asset.multiplier <= books.available(asset.currency, orders);
  return asset.base !== undefined && quantity * 1_000 <= books.available(asset.base, orders);
}

/** The venues to which an order without a venue may go. */
function rightVenues({ books }: World, { asset, sign, quantity }: Wish): readonly Venue[] {
  const closing = VENUES.filter((venue) => books.closable(asset, sign, venue) >= quantity);
  const holders = VENUES.filter((venue) => books.heldAgainst(asset, sign, venue) > 0);
  if (closing.length > 0) return closing;
  if (holders.length < 2) return holders.length === 0 ? VENUES : holders;
  if (holders.every((venue) => books.closable(asset, sign, venue) > 0)) return [];
  return holders.filter((venue) => books.heldAgainst(asset, sign, venue) >= quantity);
}

export const placeOrder: Step = (world) =>
  place(world, aWish(world), world.pick([undefined, undefined, ...VENUES]));

/** Orders cover a position at each venue, as stops do. Then a take-profit order for the largest part names no venue. */
export const takeProfit: Step = async (world) => {
  const { books } = world;
  const sign = world.pick([1, -1] as const)!;
  const asset = books.assets.find((each) =>
    VENUES.every((venue) => books.heldAgainst(each, sign, venue) >= 1),
  );
  if (asset === undefined) return;
  const wish = { asset, sign, price: aPrice(world) };
  for (const venue of VENUES) {
    const quantity = Math.ceil(books.closable(asset, sign, venue));
    if (quantity > 0) await place(world, { ...wish, quantity }, venue);
  }
  const quantity = Math.floor(Math.max(...VENUES.map((venue) => books.heldAgainst(asset, sign, venue))));
  await place(world, { ...wish, quantity }, undefined);
};

async function place(world: World, wish: Wish, requested: Venue | undefined): Promise<void> {
  const { books, account, pool } = world;
  const request = { ...requestOf(wish), ...(requested === undefined ? {} : { venue: requested }) };
  const candidates = requested === undefined ? rightVenues(world, wish) : [requested];
  const venue = candidates.find((each) => isAllowed(world, wish, each));
  const { order: command } = await account.submit(request);
  const stored = command === undefined ? undefined : await findOrder(pool, command.request);
  expect({ request, venue: stored?.route?.venue }).toEqual({ request, venue });
  if (command === undefined || venue === undefined) return;
  await pool.query('update orders set accepted_at = $2 where client_order_id = $1', [
    command.request.clientOrderId,
    world.tick(),
  ]);
  const { asset, sign, ...terms } = wish;
  const untouched = { requested: undefined, replacements: 0, filled: 0, cancelledAt: undefined };
  books.orders.push({ command, asset, sign, venue, terms, acceptedAtMs: world.nowMs, ...untouched });
}

export const replaceOrder: Step = async (world) => {
  const order = world.pick(world.books.orders.filter((each) => isOpen(each) && each.requested === undefined));
  if (order === undefined) return;
  const quantity = world.pick([order.terms.quantity, order.filled + world.upTo(12)])!;
  const terms = { quantity, price: aPrice(world) };
  const change = { quantity: String(quantity), limitPrice: textOf(terms.price) };
  const isPossible = mayReplace(world, order, terms);
  expect(await world.account.replace(order.command, change)).toMatchObject({
    status: isPossible ? 'PENDING' : 'REFUSED',
  });
  if (!isPossible) return;
  order.requested = terms;
  order.replacements += 1;
};

function mayReplace(world: World, order: Order, terms: Terms): boolean {
  const { asset, sign, venue, filled } = order;
  const addsNoQuantity = terms.quantity <= order.terms.quantity;
  if (addsNoQuantity && terms.price === order.terms.price) return true;
  const others = world.books.orders.filter((each) => each !== order);
  if (!world.isChecked)
    return isAllowed(world, { ...order, ...terms, quantity: terms.quantity - filled }, venue, others);
  const unpayable = { asset, sign, quantity: terms.quantity - filled, price: Infinity };
  if (sign > 0 && isAllowed(world, unpayable, venue, others)) return true;
  // Until the venue answers, the larger quantity and the higher price count. An order may keep what it has reserved.
  if (addsNoQuantity && (sign < 0 || terms.price < order.terms.price)) return !world.books.halted.has(venue);
  const quantity = Math.max(terms.quantity - filled, unfilled(order));
  return isAllowed(
    world,
    { asset, sign, quantity, price: Math.max(terms.price, order.terms.price) },
    venue,
    others,
  );
}

/** `trading explain` names a quantity that is accepted, and one more is refused. */
export const explainOrder: Step = async (world) => {
  const wish = aWish(world);
  const request = { ...requestOf(wish), accountId: world.account.accountId };
  const limit = await findTightestLimit(world.pool, request, { bid: QUOTE, ask: QUOTE }, jest.fn());
  const most = Math.floor(Number(limit?.allowedQuantity));
  const connection = await world.pool.connect();
  const outcomes: string[] = [];
  try {
    for (const quantity of most === 0 ? [1] : [most, most + 1]) {
      await connection.query('begin');
      const command = anOrderCommand({ ...request, quantity: String(quantity) });
      outcomes.push(
        (await storeOrder(connection, command, { evidence: world.account.quote })).result.outcome,
      );
      await connection.query('rollback');
    }
  } finally {
    connection.release();
  }
  expect({ limit, outcomes }).toEqual({
    limit,
    outcomes: most === 0 ? ['refused'] : ['accepted', 'refused'],
  });
};

export const withdraw: Step = async (world) => {
  const currency = world.pick(['USD', 'USDT', 'BTC'])!;
  const available = world.books.available(currency);
  const unit = currency === 'USD' ? 10 : 1;
  const tooMuch = unit * (Math.floor(Math.max(available, 0) / unit) + 1);
  const amount = world.pick([tooMuch, world.upTo(3) * 1_000])!;
  const outcome = await world.account.transfer('WITHDRAWAL', textOf(amount), { currency });
  expect(outcome).toBe(amount <= available && !world.books.owes() ? 'booked' : 'refused');
  if (outcome === 'booked') world.books.payments.push({ currency, amount: -amount });
};
