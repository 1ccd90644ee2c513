import { seeded } from '../support/seeded';
import { Desk, unfilled, type Trade, type VenueOrder } from './desk';
import { findOversized, keptBy, reinstate, roundDown, sum, type Group } from './due-stops';
import { MIXES, type Mix } from './mixes';
import { BRACKET, quoteAt, setGate } from './played-venues';
import { changeAtRandom } from './random-changes';
import { closeAtRandom, sellLate } from './random-closes';

/** A random day of one position with brackets. Everything is judged by the venue's ledger and by what operators are shown. */

const TRAILING = { stopPrice: '80', trailingDistance: '20', trailingStep: '1' };
const STEPS = 16;
/** Enough pauses for a stop whose replacements and successors have all failed. */
const WAITS = 4;

class Walk {
  readonly log: string[] = [];
  /** In the sequence in which they are entitled to the position. */
  readonly #groups: Group[] = [];
  readonly #desk: Desk;
  readonly #mix: Mix;
  readonly #random: () => number;
  readonly #lot: number;
  readonly #stopCancels = new Set<VenueOrder>();
  /** Each bust or correction of a purchase: what it has taken, and the empty line of the ledger that marks the time. */
  readonly #busts: { readonly trade: Trade; readonly quantity: number; readonly at: number }[] = [];

  constructor(desk: Desk, mix: Mix, seed: number) {
    this.#desk = desk;
    this.#mix = mix;
    this.#random = seeded(seed);
    this.#lot = desk.symbol === 'LOTS' ? 10 : 1;
  }

  actions() {
    const desk = this.#desk;
    const { faults, tekil } = desk;
    const isExit = ({ role }: VenueOrder) => role === 'stopLoss' || role === 'takeProfit';
    const isStop = ({ role }: VenueOrder) => role === 'stopLoss';
    const id = `o${this.log.length}`;
    return {
      bracket: () => this.#submit(id, this.#random() < 0.3 ? { takeProfit: undefined } : {}),
      protect: () => this.#protect(id),
      enter: () =>
        this.#withOrder(
          ({ role }) => role === 'entry',
          (order) => this.#fill(order, this.#lot),
        ),
      // In a cash account, both exits of a group must not fill for the same quantity.
      exit: async () => {
        if (this.#mix.cash !== undefined) await desk.rest();
        await this.#withOrder(isExit, (order) => this.#fill(order, 1));
      },
      close: () => this.#atRest(() => this.#withOrder(isExit, (order) => desk.fill(order.id))),
      closePosition: () => this.#atRest(() => closeAtRandom(desk, this.#random, this.log)),
      changeExits: () => changeAtRandom(desk, this.#pick(this.#groups)!.id, this.#random, this.log),
      buy: () => this.#trade(id, this.#lots(60)),
      sell: () => this.#trade(id, -this.#lots(Math.min(desk.held, 60))),
      offer: () => desk.order(id, -this.#lots(Math.min(desk.held, 60))),
      buyLate: async () => {
        await desk.trade(`${id}-late`, 50, true);
        await this.#trade(id, -50);
        await desk.rest();
        await desk.bookLateReports();
      },
      sellLate: () => this.#atRest(() => sellLate(desk, this.#random, this.log)),
      buyHalf: () => desk.order(id, 100).then(() => desk.fill(id, 50)),
      rebook: () => this.#atRest(() => this.#rebook()),
      cancelSells: () => this.#cancelSells(id),
      fee: () => desk.held > 0 && Object.keys(desk.resting(null)).length === 0 && desk.charge(1),
      amend: () => this.#amend(),
      reject: () => (faults.rejectsNew += 1),
      rejectReplace: () => (faults.rejectsReplace += this.#pick([1, 1, 4])!),
      lose: () => (faults.losesNew += this.#pick([1, 2, 3])!),
      outage: () => this.#atRest(() => this.#outage()),
      quote: () => desk.quote(100 + Math.floor(this.#random() * 9)),
      spike: async () => {
        faults.rejectsReplace += 1;
        await desk.quote(109);
        await desk.quote(100);
      },
      fallBehind: () => this.#atRest(() => this.#fallBehind()),
      expire: () =>
        this.#withOrder(isExit, (order) => {
          if (isStop(order)) this.#groupOf(order).isBroken = true;
          return desk.end(order.id);
        }),
      failCancel: () => this.#atRest(() => this.#withOrder(isStop, (order) => this.#failCancel(order))),
      joinCancel: () => this.#atRest(() => this.#joinCancel()),
      cancelStop: () => this.#atRest(() => this.#withOrder(isStop, (order) => this.#cancelStop(order))),
      cancelGroup: () => this.#cancelGroup(this.#pick(this.#groups)),
      cancelAll: () => this.#cancel(this.#groups, () => tekil.post('/v1/cancel-all', { cancelId: id })),
      see: async () => (await this.check()) <= 0 && desk.markAllSeen(),
      wait: () => desk.wait(),
    };
  }

  async run(): Promise<void> {
    await this.#submit('g', this.#mix.trails === true ? { stopLoss: TRAILING } : {});
    await this.actions().enter();
    for (let step = 0; step < STEPS; step += 1) {
      const name = this.#pick(this.#mix.actions)!;
      this.log.push(name);
      await this.actions()[name]();
      const next = this.#random();
      if (next < 0.5) await this.check();
      else if (next < 0.75) await this.#desk.plan();
    }
    await this.#heal();
  }

  /** The venue takes everything from now on. Each position must then get its stop. */
  async #heal(): Promise<void> {
    const desk = this.#desk;
    await this.check();
    Object.assign(desk.faults, { rejectsNew: 0, losesNew: 0, rejectsReplace: 0 });
    for (const id of Object.keys(desk.resting(null))) await desk.cancel(id);
    await desk.rest();
    for (let count = 0; count < WAITS && this.#gap(false) > 0; count += 1) await desk.wait();
    demand(this.#gap(false) <= 0, `${this.#gap(false)} has no stop, although the venue would take one`);
    await this.check();
    if (this.#mix.trails !== true) return;
    await desk.quote(109);
    await desk.wait();
    for (const price of await desk.stopPrices())
      demand(price === '89', `the stop has stayed at ${String(price)}`);
  }

  /** The budget has no turns. The stop still follows its position, but nothing else may move it. */
  async #fallBehind(): Promise<void> {
    const desk = this.#desk;
    const before = await desk.stopPrices();
    desk.hasTurns = false;
    await desk.quote(109);
    await desk.tekil.advance();
    await this.actions().enter();
    await desk.wait();
    await this.check();
    const moved = (await desk.stopPrices()).filter((price) => !before.includes(price));
    demand(before.length === 0 || moved.length === 0, `the stop has moved to ${moved.join()} without a turn`);
    desk.hasTurns = true;
  }

  /** An entry fills, and two orders in a row time out on their way. Somebody must be called before a third is answered. */
  async #outage(): Promise<void> {
    const desk = this.#desk;
    await this.actions().enter();
    desk.faults.losesNew = 2;
    for (let count = 0; count < 2; count += 1) {
      await desk.plan();
      await desk.serve();
    }
    await desk.plan();
    const isMissed = desk.faults.losesNew === 0 && this.#gap(true) > 0;
    demand(
      !isMissed || (await desk.attention()).length > 0,
      'the stops miss the venue, and nobody is called',
    );
    desk.faults.losesNew = 0;
  }

  /** Lets everything come to rest, and returns the quantity that lacks a stop. */
  async check(): Promise<number> {
    const desk = this.#desk;
    await desk.rest();
    const [gap, attention] = [this.#gap(true), await desk.attention()];
    this.log.push(`  held ${desk.held}, stops ${JSON.stringify(desk.resting())} ${attention.join()}`);
    demand(gap <= 0 || attention.length > 0, `${gap} has no stop, and nobody is called`);
    demand(this.#mix.isSmooth !== true || attention.length === 0, 'somebody is called without a fault');
    const oversized = findOversized(this.#kept(), desk.ledger, desk.held, this.#exitsOf);
    demand(oversized === undefined, `the exits of ${oversized?.id} are larger than what is due`);
    const exits = sum(this.#groups.map(this.#exitsOf));
    const sells = exits + (this.#mix.cash === undefined ? 0 : sum(Object.values(desk.resting(null))));
    demand(sells <= Math.max(desk.held, 0), `${sells} can be sold, and ${desk.held} is held`);
    demand(this.#mix.cash === undefined || desk.held >= 0, 'a cash account is short');
    for (const { id, lastStops } of this.#groups)
      demand(
        this.#stopsOf(id).every((stop) => lastStops?.includes(stop) ?? true),
        `${id} has a stop after its cancel`,
      );
    return gap;
  }

  #kept(): Map<Group, number> {
    // A purchase counts in full until its bust.
    const ledger = [...this.#desk.ledger];
    for (const { trade, quantity, at } of this.#busts) {
      const line = this.#desk.ledger.indexOf(trade);
      ledger[line] = { ...trade, quantity: ledger[line]!.quantity + quantity };
      ledger[at] = { quantity };
    }
    const due = () => keptBy(this.#groups, ledger, this.#desk.held, this.#lot);
    reinstate(this.#groups, due, this.#exitsOf, [...this.#desk.orders.values()]);
    return due();
  }

  readonly #exitsOf = ({ id }: Group): number =>
    Math.max(this.#resting('stopLoss', id), this.#resting('takeProfit', id));

  #gap(countsBroken: boolean): number {
    const due = [...this.#kept()]
      .filter(([{ lastStops }]) => lastStops === undefined)
      .filter(([{ isBroken, isReplaced }]) => countsBroken || (isBroken !== true && isReplaced !== true))
      .map(([, quantity]) => quantity);
    return sum(due) - sum(Object.values(this.#desk.resting()));
  }

  async #submit(groupId: string, change: object, quantity = 0): Promise<Group | undefined> {
    if ((await this.#desk.submit({ ...BRACKET, groupId, ...change })) !== 201) return undefined;
    const group = { id: groupId, given: { quantity, at: this.#desk.ledger.length } };
    this.#groups.push(group);
    return group;
  }

  /** The client sends a stop for what has no exit, and sometimes cancels the groups that have lost theirs. */
  async #protect(id: string): Promise<void> {
    await this.#desk.rest();
    const quantity = roundDown(this.#desk.held - sum(this.#groups.map(this.#exitsOf)), this.#lot);
    const kept = this.#kept();
    const broken = this.#groups.filter((group) => this.#exitsOf(group) === 0 && kept.get(group)! > 0);
    const exit = { entry: undefined, takeProfit: undefined, quantity: String(quantity) };
    const group = quantity > 0 ? await this.#submit(id, exit, quantity) : undefined;
    if (group === undefined) return;
    for (const each of broken) {
      each.isReplaced = true;
      this.#groups.push(...this.#groups.splice(this.#groups.indexOf(each), 1));
      if (this.#random() < 0.7) await this.#cancelGroup(each);
    }
  }

  #cancelGroup(group: Group | undefined): Promise<void> {
    return this.#cancel(group === undefined ? [] : [group], () =>
      this.#desk.tekil.post(`/v1/order-groups/${group?.id}/cancel`),
    );
  }

  #cancel(groups: readonly Group[], request: () => Promise<unknown>): Promise<void> {
    return this.#atRest(async () => {
      await request();
      for (const group of groups) {
        group.endedAt ??= this.#desk.ledger.length;
        group.lastStops ??= this.#stopsOf(group.id);
      }
    });
  }

  /** Cancels all orders of a stop, as it may have several. */
  async #cancelStop(order: VenueOrder): Promise<void> {
    const group = this.#groupOf(order);
    group.lastStops ??= this.#stopsOf(group.id);
    const live = this.#stopsOf(group.id).filter((id) => id in this.#desk.resting());
    for (const id of live) await this.#desk.cancel(id);
    // A last order that has failed can't be cancelled, and its successor follows.
    if (live.at(-1) !== group.lastStops.at(-1)) await this.#cancelGroup(group);
    else if (this.#resting('takeProfit', group.id) === 0) group.endedAt ??= this.#desk.ledger.length;
  }

  /** After a second rejection, an operator would be called about the order itself. */
  async #failCancel(order: VenueOrder): Promise<void> {
    if (this.#stopCancels.has(order)) return;
    this.#stopCancels.add(order);
    this.#desk.faults.rejectsCancel = 1;
    await this.#desk.cancel(order.id);
    await this.#desk.serve();
    // The next time that the stop has to shrink, the group cancels it.
    this.#desk.faults.rejectsReplace += 1;
    await this.#withOrder(
      ({ role, groupId }) => role === 'takeProfit' && groupId === order.groupId,
      ({ id }) => this.#desk.fill(id, 1),
    );
  }

  /** The client cancels a stop at the moment at which the group does, because the venue hasn't made it smaller. */
  async #joinCancel(): Promise<void> {
    const desk = this.#desk;
    await this.#withOrder(
      (order) => order.role === 'takeProfit' && unfilled(order) > 1,
      async ({ id, groupId }) => {
        const stop = desk.orders.get(this.#stopsOf(groupId!).at(-1) ?? '');
        if (stop === undefined || unfilled(stop) !== this.#resting('takeProfit', groupId!)) return;
        desk.faults.rejectsReplace += 1;
        await desk.fill(id, 1);
        await desk.plan();
        await desk.serve();
        await desk.plan();
        await this.#cancelStop(stop);
      },
    );
  }

  /** A bust of a purchase can make any account short, so a cash account has none. */
  async #amend(): Promise<void> {
    const fits = ({ order, quantity }: Trade) =>
      quantity > 0 && (order.side === 'sell' || (this.#mix.cash === undefined && order.role === null));
    const trade = this.#pick(this.#desk.trades.filter(fits));
    if (trade === undefined) return;
    this.log.push(`  ${trade.order.id} ${trade.quantity}`);
    const left = this.#random() < 0.6 ? 0 : Math.floor(trade.quantity / 2);
    const quantity = trade.quantity - left;
    if (trade.order.side === 'buy')
      this.#busts.push({ trade, quantity, at: this.#desk.ledger.push({ quantity: 0 }) - 1 });
    await this.#desk.amend(trade, left);
  }

  /** The new fill takes the place of the busted one in the ledger, so the same stops are due as before. */
  async #rebook(): Promise<void> {
    const desk = this.#desk;
    const trade = this.#pick(desk.trades.filter(({ order }) => order.role === null && unfilled(order) > 0));
    if (trade === undefined) return;
    const { order, quantity } = trade;
    await desk.amend(trade);
    await desk.rest();
    await desk.fill(order.id, quantity);
    desk.ledger[desk.ledger.indexOf(trade)] = desk.ledger.pop()!;
  }

  /** The request comes at any step between the fill of an entry and its take profit. */
  async #cancelSells(cancelId: string): Promise<void> {
    const desk = this.#desk;
    await this.actions().bracket();
    await this.actions().enter();
    for (const step of (['plan', 'serve', 'plan'] as const).slice(0, this.#random() * 4)) await desk[step]();
    await desk.tekil.post('/v1/cancel-all', { cancelId, side: 'sell' });
    const filled = this.#groups.filter(({ id }) => desk.trades.some(({ order }) => order.groupId === id));
    await this.#cancel(filled, () => Promise.resolve());
    demand(sum(this.#groups.map(this.#exitsOf)) === 0, 'a sell works after the cancel of all sells');
  }

  async #trade(id: string, signed: number): Promise<void> {
    this.log.push(`  ${id} ${signed}`);
    if ((await this.#desk.order(id, signed)) === undefined) await this.#desk.fill(id);
  }

  #fill(order: VenueOrder, step: number): Promise<unknown> {
    const most = unfilled(order);
    const isWhole = this.#random() < 0.25 && this.#mix.refusesGrowth !== true;
    const quantity = isWhole ? most : Math.min(step * Math.ceil((this.#random() * most) / step / 2), most);
    this.log.push(`  ${order.id} ${quantity}`);
    return this.#desk.fill(order.id, quantity);
  }

  async #atRest(act: () => Promise<unknown>): Promise<void> {
    await this.#desk.rest();
    await act();
    await this.#desk.rest();
  }

  async #withOrder(
    fits: (order: VenueOrder) => boolean,
    act: (order: VenueOrder) => Promise<unknown>,
  ): Promise<void> {
    const order = this.#pick(
      [...this.#desk.orders.values()].filter((each) => unfilled(each) > 0 && fits(each)),
    );
    if (order !== undefined) await act(order);
  }

  #resting(role: string, groupId: string): number {
    const resting = Object.entries(this.#desk.resting(role));
    return sum(resting.filter(([id]) => id.startsWith(`${groupId}:`)).map(([, quantity]) => quantity));
  }

  #stopsOf(groupId: string): string[] {
    return [...this.#desk.orders.keys()].filter((id) => id.startsWith(`${groupId}:sl:`));
  }

  #groupOf({ groupId }: VenueOrder): Group {
    return this.#groups.find(({ id }) => id === groupId)!;
  }

  #lots(most: number): number {
    return this.#lot * Math.max(Math.ceil((this.#random() * most) / this.#lot) - 1, 1);
  }

  #pick<T>(choices: readonly T[]): T | undefined {
    return choices[Math.floor(this.#random() * choices.length)];
  }
}

function demand(condition: boolean, fault: string): void {
  if (!condition) throw new Error(fault);
}

/** Runs one day. @throws with what has happened, if a rule is broken */
export async function walk(name: string, seed: number): Promise<Desk> {
  const mix = MIXES[name]!;
  const desk = await Desk.open(mix);
  desk.refusesGrowth = mix.refusesGrowth === true;
  setGate(quoteAt(100));
  const day = new Walk(desk, mix, seed);
  try {
    await day.run();
  } catch (error) {
    throw new Error(`${name}, seed ${seed}: ${String(error)}\n${day.log.join('\n')}`, { cause: error });
  } finally {
    await desk.close();
  }
  return desk;
}
