import { decimal } from '../../src/domain/decimal';
import { planCloseOut, type CloseOutSituation } from '../../src/domain/margin/close-out';
import { chooseHolding, type Claim, type Holding, type WatchedOrder } from '../../src/domain/margin/holdings';
import { findWait } from '../../src/domain/margin/pending-cancels';
import { findUncoveredOrders } from '../../src/domain/margin/uncovered-orders';
import type { Side } from '../../src/domain/order';
import { seeded } from '../support/seeded';

/** Plans run each second against venues that fill, reject, forget totals or stay silent, and a client that keeps sending orders. */

const SEEDS = 300;
const SECONDS = 60;
const PATIENCE_MS = 20_000;
const PLACES = ['X', 'Y'].flatMap((symbol) => ['a', 'b'].map((venue) => ({ symbol, venue })));
type Place = (typeof PLACES)[number];
/** `left` is what the venue can still fill. */
type Order = { -readonly [Key in keyof WatchedOrder]: WatchedOrder[Key] } & { left: number };

const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);
const isAt = (place: Place) => (other: Place) => other.symbol === place.symbol && other.venue === place.venue;
const signOf = (side: Side) => (side === 'sell' ? 1 : -1);

class World {
  nowMs = 1_000_000;
  claims: Claim[] = [];
  readonly orders: Order[] = [];
  readonly draw: (count: number) => number;
  readonly books;

  constructor(seed: number) {
    const random = seeded(seed);
    const draw = (count: number) => Math.floor(random() * count);
    this.draw = draw;
    this.books = PLACES.map((place) => ({
      ...place,
      held: draw(200) - 80,
      isSilent: draw(4) === 0,
      isClosed: draw(6) === 0,
    }));
    for (let count = draw(6); count > 0; count -= 1) this.sendAny(draw(2) === 0 ? 'stop' : 'resting', 60);
  }

  net(symbol: string): number {
    return sum(this.books.filter((each) => each.symbol === symbol).map(({ held }) => held));
  }

  sendAny(kind: Order['kind'], most: number): void {
    this.send(
      { ...PLACES[this.draw(4)]!, side: this.draw(3) === 0 ? 'buy' : 'sell' },
      kind,
      1 + this.draw(most),
    );
  }

  send(terms: Place & { side: Side }, kind: Order['kind'], left: number): void {
    const id = String(this.orders.length);
    const times = { placedAtMs: this.nowMs, changedAtMs: this.nowMs };
    const cancels = { cancelRejections: 0, unansweredCancels: 0, isCancelPending: false };
    const fills = { unfilledQuantity: String(left), missingQuantity: '0', hasFills: false, price: null };
    this.orders.push({
      ...terms,
      ...times,
      ...cancels,
      ...fills,
      id,
      clientOrderId: id,
      kind,
      left,
      status: 'NEW',
      unconfirmedQuantity: '0',
    });
  }

  /** An order ends in two reports: the first may announce its fills or state no total, and the second brings them. */
  answer(order: Order): void {
    const book = this.books.find(isAt(order))!;
    const rests = ['stop', 'resting'].includes(order.kind) && !order.isCancelPending;
    if (order.left === 0 || book.isSilent || this.draw(rests ? 30 : 2) > 0) return;
    const filled = Number(order.missingQuantity) || [0, order.left, this.draw(order.left)][this.draw(3)]!;
    if (order.status !== 'NEW') {
      book.held -= signOf(order.side) * filled;
      Object.assign(order, { unconfirmedQuantity: '0', left: 0, missingQuantity: '0', hasFills: filled > 0 });
    } else if (this.draw(2) === 0) Object.assign(order, { left: filled, missingQuantity: String(filled) });
    else Object.assign(order, { unconfirmedQuantity: order.unfilledQuantity });
    Object.assign(order, { status: 'CANCELLED', changedAtMs: this.nowMs });
  }

  situation(): CloseOutSituation {
    const { nowMs, claims, orders } = this;
    const holdings = this.books
      .filter(({ symbol, held }) => held * this.net(symbol) > 0)
      .map(({ symbol, venue, held, isClosed }): Holding => ({
        symbol,
        venue,
        side: held > 0 ? 'sell' : 'buy',
        quantity: String(Math.abs(held)),
        netQuantity: String(Math.abs(this.net(symbol))),
        maxQuantity: '100',
        profit: String(this.draw(5)),
        obstacle: isClosed ? 'closed' : null,
      }));
    return {
      nowMs,
      claims,
      orders,
      holdings,
      hasOptedIn: true,
      isAtLevel: true,
      brake: null,
      groups: [],
      wakingSymbols: [],
    };
  }
}

const valued = (equity: string) => ({
  bestCase: { equity, initialMargin: '2', maintenanceMargin: '1' },
  missing: null,
  adding: [],
});

/** What a round plans with if each holding would be enough by itself. */
function sparing(situation: CloseOutSituation): CloseOutSituation {
  const { next } = chooseHolding(situation);
  const wait = next && findWait(situation, next, PATIENCE_MS);
  if (wait === undefined) return situation;
  for (const { symbol, netQuantity } of situation.holdings) {
    const parts = wait.closed.filter((each) => each.symbol === symbol);
    expect(sum(parts.map(({ quantity }) => Number(quantity)))).toBeLessThanOrEqual(Number(netQuantity));
  }
  return sparing({ ...situation, holdings: wait.holdings });
}

/** The open orders of held symbols that a claim may still wait for. */
function awaitedOf({ orders, claims, holdings, nowMs }: CloseOutSituation): WatchedOrder[] {
  const young = claims.filter(({ claimedAtMs }) => nowMs - claimedAtMs < PATIENCE_MS);
  return orders.filter(
    ({ symbol, side, status, kind }) =>
      status === 'NEW' &&
      kind !== 'closing' &&
      [young, holdings].every((list) => list.some((each) => each.symbol === symbol && each.side === side)),
  );
}

function startOf(situation: CloseOutSituation, isOneEnough: boolean) {
  return isOneEnough
    ? { situation: sparing(situation), awaited: awaitedOf(situation) }
    : { situation, awaited: [] };
}

/** Runs a round, and returns the rules that it breaks. */
function round(world: World, isDue: boolean, isOneEnough: boolean): string[] {
  const { situation, awaited } = startOf(world.situation(), isOneEnough);
  const pending = awaited.filter(({ isCancelPending }) => isCancelPending);
  const { holdings, nowMs } = situation;
  const plan = planCloseOut(situation, valued(isDue ? '0' : '1'));
  const { place, cancelled } = plan;
  const claimOf = ({ symbol, side }: Pick<Claim, 'symbol' | 'side'>) =>
    world.claims.find((each) => each.symbol === symbol && each.side === side);
  world.claims = plan.claims.map(
    (claim) => claimOf(claim) ?? { ...claim, claimedAtMs: nowMs, cancelled: [] },
  );
  if (place !== undefined) world.send(place, 'closing', Number(place.quantity));
  // The process may die before it cancels.
  if (world.draw(5) > 0) for (const order of cancelled) Object.assign(order, { isCancelPending: true });
  const closing = world.orders.filter(({ kind, left }) => kind === 'closing' && left > 0);
  const beside = world.orders.filter(({ symbol, side }) => symbol === place?.symbol && side === place.side);
  const fits = (orders: Order[], held: number) =>
    sum(orders.map(({ left }) => left)) <= held * signOf(place!.side);
  const stepTimes = [
    ...world.claims.map((each) => each.claimedAtMs),
    ...closing.map((each) => each.placedAtMs),
  ];
  const rules = {
    'one closing order in a holding': PLACES.every((each) => closing.filter(isAt(each)).length <= 1),
    ...(place && {
      'a positive quantity': Number(place.quantity) > 0,
      'within the net position': fits(beside, world.net(place.symbol)),
      'within the holding': fits(beside.filter(isAt(place)), world.books.find(isAt(place))!.held),
      'placed only while due': isDue,
      'no needless sale beside a pending cancel': pending.every(({ symbol }) => symbol === place.symbol),
    }),
    'cancels only while due': isDue || cancelled.length === 0,
    'a recent step, or an obstacle for each holding':
      !isDue ||
      stepTimes.some((atMs) => nowMs - atMs < 5_000) ||
      holdings.every((each) => plan.passedOver.some(isAt(each))),
    'no obstacle without a cause': plan.passedOver.every(
      (each) =>
        awaited.length > 0 ||
        world.books.find(isAt(each))!.isClosed ||
        world.orders.some(
          (order) =>
            order.symbol === each.symbol &&
            (order.left > 0 || (order.kind === 'closing' && !order.hasFills && isAt(each)(order))),
        ),
    ),
    'cancels only under a claim': cancelled.every((order) => order.kind !== 'closing' && claimOf(order)),
    'each cancelled stop is watched': cancelled.every(
      ({ kind, id }) => kind !== 'stop' || plan.lostStops.includes(id),
    ),
    'no claim is left':
      isDue || world.claims.every((claim) => closing.some((order) => claimOf(order) === claim)),
  };
  return Object.entries(rules).flatMap(([rule, holds]) => (holds ? [] : [rule]));
}

test('a close-out comes, never closes too much, and cancels only what it has claimed', () => {
  const broken: string[] = [];
  let placed = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const world = new World(seed);
    let isDue = true;
    for (let second = 0; second < SECONDS; second += 1) {
      broken.push(
        ...round(world, isDue, seed % 3 === 0).map((rule) => `seed ${seed}, second ${second}: ${rule}`),
      );
      world.nowMs += 1_000;
      for (const order of world.orders) world.answer(order);
      if (world.draw(3) === 0) world.sendAny('immediate', 3);
      if (world.draw(isDue ? 25 : 3) === 0) isDue = !isDue;
    }
    placed += world.orders.filter(({ kind }) => kind === 'closing').length;
  }
  expect(broken.slice(0, 5)).toEqual([]);
  expect(placed).toBeGreaterThan(2 * SEEDS);
});

test('the fewest of the youngest orders are cancelled after which the margin is covered', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { orders, draw } = new World(seed);
    const room = draw(100);
    const marginOf = (kept: Order[], symbol: string) =>
      Math.max(
        ...['buy', 'sell'].map((side) =>
          sum(kept.map((each) => (each.symbol === symbol && each.side === side ? each.left : 0))),
        ),
      );
    const uncovered = orders.filter(
      (_, index) => marginOf(orders.slice(index), 'X') + marginOf(orders.slice(index), 'Y') > room,
    );
    const adding = orders.map((order) => ({ ...order, maintenance: String(order.left), isPart: false }));
    expect([...findUncoveredOrders(adding, decimal(String(room)))]).toEqual(uncovered.map(({ id }) => id));
  }
});

test('a take profit that only adds margin behind a larger stop is not cancelled with it', () => {
  const sell = { symbol: 'X', side: 'sell', maintenance: '5' } as const;
  const adding = [
    { ...sell, id: 'stop', isPart: true },
    { ...sell, id: 'profit', isPart: false },
  ];
  expect([...findUncoveredOrders(adding, decimal('-1'))]).toEqual(['stop']);
});
