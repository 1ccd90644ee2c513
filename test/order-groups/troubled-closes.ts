import assert from 'node:assert';
import { seeded } from '../support/seeded';
import { Closing, setBooking } from './closing';
import { Desk, signedOf, unfilled, type Trade, type VenueOrder } from './desk';
import { sum } from './due-stops';
import { ownedBy } from './owned-lots';
import { BRACKET } from './played-venues';
import { sellable } from './random-closes';

/** Closes of a position at one or two venues, during which the client trades and things go wrong. The venues' ledgers are the judge. */

type Step = keyof ReturnType<Day['steps']>;

const USUAL = ['plan', 'serve', 'round', 'advance', 'advance'] as const;
const PURCHASES = ['buy', 'enter', 'enter', 'fillStop', 'fillClosing', 'failClosing'] as const;
const COMMANDS = [
  'failClosing',
  'reduce',
  'reduceInstead',
  'reduceInstead',
  'cancelSells',
  'cancelGroup',
  'deadline',
] as const;

/** The steps before each close, and those that are drawn during it. */
export const TROUBLES: Readonly<Record<string, Record<'before' | 'during', readonly Step[]>>> = {
  'reports that are not booked': { before: [], during: ['outage', 'outage', 'fillClosing'] },
  'cancels that fail': { before: ['obstruct'], during: ['enter'] },
  'a venue that recovers': { before: ['refuseOrRecover'], during: [] },
  'ends without a total': { before: [], during: ['hideTotal', 'hideTotal', 'hideTotal', 'buy'] },
  purchases: { before: [], during: PURCHASES },
  'other commands': { before: [], during: COMMANDS },
  'several troubles': { before: [], during: [...PURCHASES, ...COMMANDS, 'outage', 'hideTotal'] },
};

const STEPS = 6;

interface Bracket {
  readonly groupId: string;
  readonly venue: string;
  readonly stopPrice: number | undefined;
  isCancelled?: boolean;
}

const isClosing = ({ id }: VenueOrder): boolean => id.startsWith('close:');

class Day {
  readonly log: string[] = [];
  readonly #desk: Desk;
  readonly #random: () => number;
  readonly #venues: readonly string[];
  readonly #brackets: Bracket[] = [];
  readonly #closes: Closing[] = [];
  readonly #knownTo = new Map<string, readonly Trade[]>();
  /** The closing orders that have ended without a total. */
  readonly #unsettled: VenueOrder[] = [];

  constructor(desk: Desk, seed: number) {
    this.#desk = desk;
    this.#random = seeded(seed);
    this.#venues = this.#random() < 0.4 ? ['main', 'b'] : ['main'];
  }

  steps() {
    const desk = this.#desk;
    const closing = this.#closes.at(-1)!;
    return {
      plan: () => desk.plan(),
      serve: () => desk.serve(),
      round: () => closing.round(),
      advance: () => this.#advance(),
      deadline: () => closing.passDeadline().then(() => closing.round()),
      buy: () => this.#buy(),
      enter: () => this.#fill(({ role }) => role === 'entry'),
      fillStop: () => this.#fill(({ role }) => role === 'stopLoss'),
      fillClosing: () => this.#fill(isClosing),
      failClosing: () => this.#failClosing(),
      reduce: () => this.#reduce(),
      reduceInstead: () => this.#failClosing().then(() => this.#reduce()),
      cancelSells: () => this.#cancelSells(),
      cancelGroup: () => this.#cancelGroups(),
      outage: () => this.#outage(),
      obstruct: () => this.#obstruct(),
      refuseOrRecover: () => this.#refuseOrRecover(),
      hideTotal: () => this.#hideTotal(),
    };
  }

  async run({ before, during }: (typeof TROUBLES)[string]): Promise<void> {
    for (const venue of this.#venues) await this.#desk.enter(this.#bracketAt(venue));
    if (this.#random() < 0.3) await this.#desk.enter(this.#bracketAt('main'));
    if (this.#random() < 0.3) await this.#buy();
    await this.#desk.submit(this.#bracketAt(this.#pick(this.#venues)!));
    for (const closeId of ['first', 'second']) {
      for (const name of before) await this.#take(name);
      if (!(await this.#close(closeId))) continue;
      for (let count = 0; count < STEPS; count += 1) await this.#take(this.#pick([...USUAL, ...during])!);
      await this.#finish();
    }
    await this.#settle();
    for (const venue of this.#venues) await this.#judge(venue);
  }

  async #take(name: Step): Promise<void> {
    this.log.push(name);
    await this.steps()[name]();
  }

  #bracketAt(venue: string) {
    const { length } = this.#brackets;
    const [groupId, kind] = [`g${length}`, this.#random()];
    const stopPrice = kind < 0.15 ? undefined : 90 + length;
    this.#brackets.push({ groupId, venue, stopPrice });
    this.log.push(`${groupId} at ${venue}, stop ${stopPrice}`);
    const stopLoss = stopPrice && { stopPrice: String(stopPrice) };
    return { ...BRACKET, groupId, venue, stopLoss, ...(kind > 0.7 && { takeProfit: undefined }) };
  }

  async #close(closeId: string): Promise<boolean> {
    const part = this.#random() < 0.3 ? { venue: 'main', quantity: '40' } : {};
    const closing = new Closing(this.#desk, { closeId, cancelOrders: true, ...part });
    const { status, quantity, code } = await closing.send();
    this.log.push(`close ${closeId}: ${code ?? quantity}`);
    if (status !== 'OPEN') return false;
    assert(Number(quantity) <= this.#desk.held, `a close takes ${quantity} of ${this.#desk.held}`);
    this.#closes.push(closing);
    this.#knownTo.set(closeId, this.#desk.trades);
    return true;
  }

  /** Lets the close get as far as it can. It may then only have taken stops away for an order that the venue has. */
  async #advance(): Promise<void> {
    const closing = this.#closes.at(-1)!;
    for (let count = 0; count < 2 && closing.orders.length < this.#venues.length; count += 1)
      await closing.step();
    await this.#desk.rest();
    for (const venue of this.#venues) {
      const isSelling = this.#live((order) => order.venue === venue && order.id.startsWith('reduce'));
      const orders = [...closing.orders, ...this.#unsettled, ...isSelling];
      this.#forbidReversal(venue);
      if (orders.some((order) => order.venue === venue)) continue;
      assert(this.#lacking(venue).length === 0, `a stop at ${venue} is cancelled in vain`);
    }
  }

  async #finish(): Promise<void> {
    const closing = this.#closes.at(-1)!;
    await this.#advance();
    for (const { id } of this.#live((order) => isClosing(order) || order.id.startsWith('reduce')))
      await this.#desk.fill(id);
    await closing.change('sell_by = accepted_at, lapses_at = accepted_at');
    await closing.step();
    if (this.#unsettled.length > 0) await this.#desk.wait();
    const { status, reason } = await closing.send();
    this.log.push(`${status} ${reason ?? ''}`);
    const blamed = /^the venue does not cancel (.+)/.exec(reason ?? '')?.[1];
    assert(blamed === undefined || this.#desk.stuck.uncancellable.has(blamed), `${blamed} can be cancelled`);
  }

  /** The venue answers everything that it has kept back. */
  async #settle(): Promise<void> {
    const desk = this.#desk;
    desk.stuck.silent.clear();
    await desk.bookLateReports();
    for (const { id } of this.#unsettled.splice(0)) await desk.answerStatus(id);
    for (const closing of this.#closes) await closing.round();
    await desk.rest();
  }

  async #judge(venue: string): Promise<void> {
    this.#forbidReversal(venue);
    const attention = await this.#desk.attention();
    assert(attention.length === 0, `the venue takes every stop, but there is ${attention.join()}`);
    const owned = this.#owned(venue);
    for (const bracket of this.#brackets.filter((each) => each.venue === venue)) {
      const { groupId, stopPrice, isCancelled } = bracket;
      const due = isCancelled === true ? 0 : owned.get(groupId)!;
      const exits = sellable(this.#desk, (order) => order.groupId === groupId);
      assert(exits === due, `${groupId} has exits for ${exits}, and owns ${due}`);
      assert(stopPrice === undefined || this.#stopOf(bracket) === due, `${groupId} lacks its own stop`);
    }
  }

  /** A plain sell may reverse a position. So may an exit, as long as the venue keeps a fill to itself. */
  #forbidReversal(venue: string): void {
    const held = sum(this.#tradesAt(venue).map(signedOf));
    const counts = (order: VenueOrder) =>
      this.#unsettled.length > 0 ? isClosing(order) : !order.id.startsWith('offer');
    const most = sellable(this.#desk, (order) => order.venue === venue && counts(order));
    assert(most <= held, `${venue} can sell ${most} of ${held}`);
  }

  /** The venue answers, but nothing is booked for a while. */
  async #outage(): Promise<void> {
    const desk = this.#desk;
    const closing = this.#closes.at(-1)!;
    const isNoticed = this.#random() < 0.3;
    if (!isNoticed) await closing.makeRoom();
    desk.isBooking = false;
    for (const venue of this.#venues) await setBooking(desk.tekil.pool, venue, !isNoticed);
    await closing.step();
    for (const venue of this.#venues) await setBooking(desk.tekil.pool, venue, true);
    await desk.tekil.ageCancels(6);
    await desk.plan();
    const isCalled = (await desk.attention()).length > 0;
    for (const bracket of this.#venues.flatMap((venue) => this.#lacking(venue))) {
      if (this.#stopOf(bracket) > 0) continue;
      const { groupId, protectedQuantity } = await desk.tekil.read(bracket.groupId);
      assert(
        protectedQuantity === '0',
        `${groupId} has no stop, and shows ${protectedQuantity} as protected`,
      );
      assert(isCalled || closing.orders.length > 0, `${groupId} has no stop, and nobody is called`);
    }
    await desk.bookLateReports();
  }

  /** The venue rejects each cancel of a take profit, or hasn't answered that of a plain sell for a long time. */
  async #obstruct(): Promise<void> {
    const desk = this.#desk;
    const profit = this.#pick(this.#live(({ role }) => role === 'takeProfit'));
    if (profit !== undefined && this.#random() < 0.5) {
      desk.stuck.uncancellable.add(profit.id);
      this.log.push(`  ${profit.id} cannot be cancelled`);
      return;
    }
    const id = await this.#submit('offer', { side: 'sell', quantity: '10' });
    desk.stuck.silent.add(id);
    await desk.cancel(id);
    await desk.tekil.ageCancels(35);
  }

  /** The venue rejects the cancels of all take profits during the first close, and takes them during the second. */
  async #refuseOrRecover(): Promise<void> {
    const { uncancellable } = this.#desk.stuck;
    await this.#desk.rest();
    if (this.#closes.length > 0) uncancellable.clear();
    else for (const { id } of this.#live(({ role }) => role === 'takeProfit')) uncancellable.add(id);
  }

  async #hideTotal(): Promise<void> {
    const desk = this.#desk;
    await this.#advance();
    const order = this.#pick(this.#live(isClosing));
    if (order === undefined) return;
    if (this.#random() > 0.2) await desk.fill(order.id, Math.ceil(unfilled(order) / 2), true);
    desk.statesTotals = false;
    await desk.end(order.id, 'CANCELLED');
    desk.statesTotals = true;
    this.#unsettled.push(order);
    this.log.push(`  ${order.id} has filled ${order.filled}`);
  }

  async #failClosing(): Promise<void> {
    await this.#advance();
    for (const { id } of this.#live(isClosing)) await this.#desk.end(id, 'CANCELLED');
    if (this.#random() < 0.5) await this.#closes.at(-1)!.round();
  }

  #reduce(): Promise<string> {
    const quantity = this.#pick(['30', '100']);
    return this.#submit('reduce', { side: 'sell', quantity, timeInForce: 'ioc', reduceOnly: true });
  }

  async #buy(): Promise<void> {
    await this.#desk.fill(await this.#submit('buy', { side: 'buy', quantity: this.#pick(['50', '150']) }));
  }

  async #cancelSells(): Promise<void> {
    await this.#desk.tekil.post('/v1/cancel-all', { cancelId: `all${this.log.length}`, side: 'sell' });
    for (const bracket of this.#brackets) {
      const entry = this.#desk.orders.get(`${bracket.groupId}:entry:1`)!;
      // This model doesn't judge an entry that is still open, so it cancels the group.
      if (unfilled(entry) > 0) await this.#desk.tekil.post(`/v1/order-groups/${bracket.groupId}/cancel`);
      bracket.isCancelled = true;
    }
    await this.#desk.rest();
  }

  async #cancelGroups(): Promise<void> {
    const venue = this.#pick(this.#venues);
    for (const bracket of this.#brackets.filter((each) => each.venue === venue)) {
      await this.#desk.tekil.post(`/v1/order-groups/${bracket.groupId}/cancel`);
      bracket.isCancelled = true;
    }
  }

  async #submit(kind: string, terms: object): Promise<string> {
    const [clientOrderId, venue] = [`${kind}${this.log.length}`, this.#pick(this.#venues)!];
    const order = { symbol: 'ACME', type: 'limit', limitPrice: '100', timeInForce: 'gtc' } as const;
    const { refusal } = await this.#desk.tekil.account.submit({ ...order, clientOrderId, venue, ...terms });
    this.log.push(`  ${clientOrderId} at ${venue}: ${JSON.stringify(refusal?.['code'] ?? terms)}`);
    await this.#desk.serve();
    return clientOrderId;
  }

  async #fill(fits: (order: VenueOrder) => boolean): Promise<void> {
    const order = this.#pick(this.#live(fits));
    if (order === undefined) return;
    const { quantity } = await this.#desk.fill(
      order.id,
      Math.min(this.#pick([20, 50, 500])!, unfilled(order)),
    );
    this.log.push(`  ${order.id} ${quantity}`);
  }

  #lacking(venue: string): Bracket[] {
    const owned = this.#owned(venue);
    return this.#brackets
      .filter(({ stopPrice, isCancelled }) => stopPrice !== undefined && isCancelled !== true)
      .filter((bracket) => this.#stopOf(bracket) < owned.get(bracket.groupId)!);
  }

  #owned(venue: string): Map<string, number> {
    const groupIds = this.#brackets.map(({ groupId }) => groupId);
    return ownedBy(groupIds, this.#tradesAt(venue), this.#knownTo);
  }

  #stopOf({ venue, stopPrice }: Bracket): number {
    return sum(
      this.#live((order) => order.venue === venue && order.firstStopPrice === stopPrice).map(unfilled),
    );
  }

  #tradesAt(venue: string): Trade[] {
    return this.#desk.trades.filter(({ order }) => order.venue === venue);
  }

  #live(fits: (order: VenueOrder) => boolean): VenueOrder[] {
    return [...this.#desk.orders.values()].filter((order) => unfilled(order) > 0 && fits(order));
  }

  #pick<T>(choices: readonly T[]): T | undefined {
    return choices[Math.floor(this.#random() * choices.length)];
  }
}

/** Runs two closes, one after the other. @throws with what has happened, if a rule is broken */
export async function walkCloses(trouble: string, seed: number): Promise<Desk> {
  const desk = await Desk.open();
  await desk.tekil.pool.query('update venues set takes_stop_orders = true');
  const day = new Day(desk, seed);
  try {
    await day.run(TROUBLES[trouble]!);
  } catch (error) {
    const orders = [...desk.orders.values()].map((o) => `${o.id} ${o.status} ${o.filled}/${o.quantity}`);
    const story = [...day.log, orders.join(', ')].join('\n');
    throw new Error(`${trouble}, seed ${seed}: ${String(error)}\n${story}`, { cause: error });
  } finally {
    await desk.close();
  }
  return desk;
}
