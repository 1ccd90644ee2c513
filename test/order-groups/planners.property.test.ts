import { isTerminal } from '../../src/domain/order';
import { isExit, isLive, ROLES, type GroupRequest } from '../../src/domain/order-groups/group';
import { seeded } from '../support/seeded';
import { BRACKET, GroupModel, TWAP } from './model';
import { ModelChanges } from './model-changes';
import type { ModelOrder } from './model-order';

const SEEDS = 400;
const STEPS = 150;
/** Further walks, which end while the exits still work. */
const SHORT = { seeds: 200, steps: 25 };

const { entry, ...OCO } = BRACKET;
const { takeProfit, ...OTO } = BRACKET;
const REQUESTS: readonly GroupRequest[] = [
  BRACKET,
  OCO,
  OTO,
  { ...BRACKET, stopLoss: { stopPrice: '95', trailingDistance: '5' } },
  {
    ...BRACKET,
    side: 'sell',
    stopLoss: { stopPrice: '105', trailingDistance: '5' },
    takeProfit: { limitPrice: '90' },
  },
  TWAP,
  { ...TWAP, twap: { slices: 7, intervalSeconds: 10 } },
];

/** A random life of a group, in which commands and reports are late and the planner is often down. */
class Walk {
  readonly model: GroupModel;
  readonly #random: () => number;
  /** The number of orders when the group was cancelled. */
  ordersAtCancel: number | undefined;

  /** Undefined if nobody changes the exits. */
  readonly changes: ModelChanges | undefined;

  constructor(seed: number, changesExits: boolean) {
    this.#random = seeded(seed);
    this.model = new GroupModel(REQUESTS[seed % REQUESTS.length]!);
    this.changes = changesExits ? new ModelChanges(this.model, this.#random) : undefined;
  }

  #upTo = (most: number): number => 1 + Math.floor(this.#random() * most);

  step(): void {
    const { model } = this;
    const chance = (share: number): boolean => this.#random() < share;
    const isLive = ({ unfilled }: ModelOrder): boolean => unfilled > 0;
    const onAny = (fits: (order: ModelOrder) => boolean, act: (order: ModelOrder) => unknown) => (): void => {
      const orders = model.orders.filter(fits);
      if (orders.length > 0) act(orders[this.#upTo(orders.length) - 1]!);
    };
    const expire = (order: ModelOrder): void => {
      model.end(order, 'EXPIRED');
    };
    const actions: [number, () => unknown][] = [
      [25, this.#plan.bind(this)],
      [25, onAny(({ commands }) => commands.length > 0, model.receive.bind(model))],
      [30, onAny(({ reports }) => reports.length > 0, model.book.bind(model))],
      [8, onAny(isLive, this.#fill.bind(this))],
      [1.5, onAny((order) => isLive(order) && !order.isAmended, this.#fillLate.bind(this))],
      [1, onAny(({ relayed }) => relayed.length > 0, model.relay.bind(model))],
      [6, () => (model.nowMs += this.#upTo(40_000))],
      [
        3,
        () =>
          (model.quote = chance(0.8)
            ? { bid: 95 + this.#upTo(900) / 100, ask: 96 + this.#upTo(900) / 100 }
            : undefined),
      ],
      [
        2,
        () =>
          Object.assign(model.habits, {
            rejectsNew: chance(0.1),
            losesNew: chance(0.2),
            rejectsReplace: chance(0.4),
            statesTotal: chance(0.5),
          }),
      ],
      [1, () => (model.isHalted = chance(0.3))],
      [1, onAny(isLive, expire)],
      [1, onAny(({ atVenue }) => atVenue.filled > 0, this.#bust.bind(this))],
      [0.3, () => (model.held -= this.#upTo(60))],
      [0.3, onAny(isLive, this.#cancelOrder.bind(this))],
      [0.2, this.#cancel.bind(this)],
      [this.changes === undefined ? 0 : 5, () => this.changes?.change()],
    ];
    let left = this.#random() * actions.reduce((sum, [weight]) => sum + weight, 0);
    actions.find(([weight]) => (left -= weight) <= 0)![1]();
  }

  /** The venue withholds only fills of slices: nobody asks about a resting order that seems unchanged. */
  #fill(order: ModelOrder): void {
    const quantity = this.#random() < 0.3 ? order.unfilled : this.#upTo(Math.min(order.unfilled, 30));
    const isWithheld = order.role === 'slice' && quantity < order.unfilled && this.#random() < 0.5;
    if (!isWithheld) order.reports.push(...order.withheld.splice(0));
    this.model.fill(order, quantity, isWithheld);
  }

  #fillLate(order: ModelOrder): void {
    this.model.fillLate(order, this.#random() < 0.5 ? order.unfilled : this.#upTo(order.unfilled));
  }

  #bust(order: ModelOrder): void {
    this.model.bust(order, this.#upTo(order.atVenue.filled));
  }

  #cancelOrder(order: ModelOrder): void {
    order.isCancelledOnRequest = true;
    this.changes?.noteCancel(order);
    this.model.cancelOrder(order);
  }

  #cancel(): void {
    this.model.isCancelRequested = true;
    this.ordersAtCancel ??= this.model.orders.length;
  }

  #plan(): void {
    const { model } = this;
    const before = model.orders.length;
    // Only a stop that the venue hasn't enlarged gets a further one.
    const open = model.orders
      .filter(
        ({ role, progress, replacements }) =>
          !isTerminal(progress.status) &&
          !(role === 'stopLoss' && replacements.some(({ status }) => status === 'REJECTED')),
      )
      .map(({ role }) => role);
    const steps = model.steps.length;
    model.advance();
    this.changes?.checkCancels(model.steps.slice(steps));
    for (const { role, id } of model.orders.slice(before))
      check(!open.includes(role), `${id} beside an open order`);
  }

  /** The venue behaves from now on, and time passes until the group waits for nothing. */
  rest(): void {
    const { model } = this;
    Object.assign(model.habits, { rejectsNew: false, losesNew: false, rejectsReplace: false });
    // A trailing stop would ask such a venue for ever.
    if (model.habits.rejectsMoves) model.quote = undefined;
    model.settle();
    // Few walks end with a late fill of an exit by themselves.
    const exit = model.orders.find((order) => isExit(order.role) && order.unfilled > 0 && !order.isAmended);
    if (exit !== undefined && this.#random() < 0.3) this.#fillLate(exit);
    model.settle();
    checkBeforeLateFills(model);
    for (const order of model.orders) model.relay(order);
    for (let round = 0; round < 50; round += 1) {
      model.settle();
      const slices = model.orders.filter(({ role, unfilled }) => role === 'slice' && unfilled > 0);
      for (const slice of slices) model.end(slice);
      if (slices.length === 0 && model.plan.wakeAtMs === undefined) return;
      model.nowMs = model.plan.wakeAtMs ?? model.nowMs;
    }
    throw new Error('the group keeps waking');
  }
}

function check(condition: boolean, fault: string): void {
  if (!condition) throw new Error(fault);
}

/** By the venue's own figures. */
function checkAlways({ model, ordersAtCancel }: Walk): void {
  for (const role of ROLES) {
    const orders = model.orders.filter((order) => order.role === role);
    const most = orders.reduce((sum, { atVenue, unfilled }) => sum + atVenue.filled + unfilled, 0);
    check(most <= 100, `${role} can trade ${most}`);
  }
  check(model.orders.length <= (ordersAtCancel ?? Infinity), 'an order follows the cancel');
}

/** Everything but the relayed fills has arrived. No exit may close what the venue has stated as closed. */
function checkBeforeLateFills({ orders }: GroupModel): void {
  const entered = orders.find(({ role }) => role === 'entry')?.atVenue.filled ?? 100;
  const exits = orders.filter(({ role }) => isExit(role));
  const open = exits.reduce((rest, { atVenue }) => rest - atVenue.filled, entered);
  for (const { id, unfilled } of exits)
    check(unfilled <= Math.max(open, 0), `${id} has ${unfilled} of ${open} before the late fills`);
}

function checkTwapAtRest({ model }: Walk): void {
  const { slices, intervalSeconds } = model.request.twap!;
  const slots = model.orders.map(({ placedAtMs }) => Math.floor(placedAtMs / 1_000 / intervalSeconds));
  check(
    new Set(slots).size === slots.length && slots.at(-1)! < slices,
    `slices in the slots ${slots.join()}`,
  );
  check(!isLive(model.plan.status), 'the TWAP has not ended');
}

function checkBracketAtRest({ model, changes }: Walk): void {
  const { orders, plan, request } = model;
  const filled = (fits: (order: ModelOrder) => boolean): number =>
    orders.filter(fits).reduce((sum, { atVenue }) => sum + atVenue.filled, 0);
  const entered = request.entry === undefined ? 100 : filled(({ role }) => role === 'entry');
  const open = entered - filled(({ role }) => isExit(role)) - Number(plan.state.released);
  check(
    Number(plan.openQuantity) === open && open <= Math.max(model.held, 0),
    `${open} is open, not ${plan.openQuantity}`,
  );
  for (const role of (['stopLoss', 'takeProfit'] as const).filter((each) => request[each] !== undefined)) {
    const own = orders.filter((order) => order.role === role);
    const resting = own.reduce((sum, { unfilled }) => sum + unfilled, 0);
    const isExcused =
      resting === 0 &&
      (plan.attention.length > 0 ||
        own.some((order) => changes?.isCancelled(order) ?? order.isCancelledOnRequest));
    check(resting === Math.max(open, 0) || isExcused, `${role} has ${resting} of ${open}`);
  }
  changes?.checkAtRest();
}

function reachedBy({ plan, steps }: GroupModel): string[] {
  const changes = Object.values(plan.state.changes ?? {}).map(({ status }) => `a change is ${status}`);
  return [plan.status, ...plan.attention, ...changes, ...steps.map((step) => step.split(' ', 2).join(' '))];
}

/** Returns the statuses and the kinds of steps that the walks have reached. */
function runWalks(changesExits: boolean): string[] {
  const seen = new Set<string>();
  for (let seed = 0; seed < SEEDS + SHORT.seeds; seed += 1) {
    const walk = new Walk(seed, changesExits);
    const { model } = walk;
    try {
      for (let step = 0; step < (seed < SEEDS ? STEPS : SHORT.steps); step += 1) {
        walk.step();
        checkAlways(walk);
      }
      walk.rest();
      checkAlways(walk);
      if (model.isCancelRequested)
        check(
          model.orders.every(({ unfilled }) => unfilled === 0),
          'an order is live',
        );
      else (model.request.twap === undefined ? checkBracketAtRest : checkTwapAtRest)(walk);
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}\n${model.steps.join('\n')}`, { cause: error });
    }
    for (const text of reachedBy(model)) seen.add(text);
  }
  return [...seen];
}

test('no role can trade more than the quantity, and at rest each exit has the open quantity or needs attention', () => {
  // The walks reach what is difficult.
  const reached = [
    'DONE',
    'EXPIRED',
    'CANCELLED',
    'place g:sl:3',
    'place g:tp:2',
    'ask g:sl:1',
    'refuse t:slice:3',
  ];
  expect(runWalks(false)).toEqual(expect.arrayContaining(reached));
});

test('the same holds while the exits are changed, no change cancels a stop that is to stay, and at rest each has its latest price', () => {
  const reached = ['a change is DONE', 'a change is REFUSED', 'exit_unmoved', 'place g:sl:4'];
  expect(runWalks(true)).toEqual(expect.arrayContaining(reached));
});
