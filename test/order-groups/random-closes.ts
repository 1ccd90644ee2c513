import assert from 'node:assert';
import { Closing } from './closing';
import { unfilled, type Desk, type VenueOrder } from './desk';
import { sum } from './due-stops';
import { BRACKET } from './played-venues';

const STEPS = 10;

/** What the venue can still sell. The two exits of a bracket count once. */
export function sellable(desk: Desk, counts: (order: VenueOrder) => boolean = () => true): number {
  const sells = [...desk.orders.values()].filter((order) => order.side === 'sell' && counts(order));
  const of = (group: string | null, kind: string | null) =>
    sum(sells.filter(({ groupId, role }) => groupId === group && role === kind).map(unfilled));
  const groups = [...new Set(sells.map(({ groupId }) => groupId))];
  return sum(groups.map((id) => Math.max(of(id, 'stopLoss'), of(id, 'takeProfit'), of(id, null))));
}

/**
 * Sends two closes at once. Plans, answers, rounds, fills of stops, partial fills of closing orders and the deadline follow in a
 * random sequence, and the venue's ledger judges the result.
 */
export async function closeAtRandom(desk: Desk, random: () => number, log: string[]): Promise<void> {
  const upTo = (most: number): number => Math.min(1 + Math.floor(random() * most * 1.3), most);
  const before = desk.held;
  if (before <= 0) return;
  const quantity = random() < 0.5 ? before : upTo(before);
  const body = { cancelOrders: true, ...(quantity < before && { quantity: String(quantity) }) };
  const both = ['web', 'phone'].map(
    (name) => new Closing(desk, { ...body, closeId: `${name}${log.length}` }),
  );
  const answers = await Promise.all(both.map((each) => each.send()));
  const [closing, second] = both.filter((_, index) => answers[index]!.status === 'OPEN');
  assert(
    closing !== undefined && second === undefined,
    `one of two closes is accepted: ${JSON.stringify(answers)}`,
  );
  const fillSome = async (orders: VenueOrder[]): Promise<VenueOrder | undefined> => {
    const order = orders.find((each) => unfilled(each) > 0);
    if (order !== undefined) await desk.fill(order.id, upTo(unfilled(order)));
    return order;
  };
  const steps = {
    plan: () => desk.plan(),
    serve: () => desk.serve(),
    rest: () => desk.rest(),
    round: async () => {
      const { length } = (await closing.send()).orders;
      await Promise.all([closing.round(), closing.round()]);
      const added = sum((await closing.send()).orders.slice(length).map((order) => Number(order.quantity)));
      assert(added === 0 || added + sellable(desk) <= desk.held, 'a closing order can reverse the position');
      assert(added === 0 || desk.held - added >= before - quantity, 'a closing order takes what is to stay');
    },
    stop: () => fillSome([...desk.orders.values()].filter(({ role }) => role === 'stopLoss')),
    closingOrder: async () => {
      await desk.serve();
      const order = await fillSome(closing.orders);
      if (order?.status === 'LIVE') await desk.end(order.id, 'CANCELLED');
    },
    deadline: () => random() < 0.3 && closing.passDeadline(),
  };
  const names = [...Object.keys(steps), 'round', 'plan'] as (keyof typeof steps)[];
  for (let count = 0; count < STEPS; count += 1) {
    const name = names[Math.floor(random() * names.length)]!;
    await steps[name]();
    log.push(`  close ${quantity}: ${name}, held ${desk.held}`);
  }
  const { status, filledQuantity } = await closing.finish();
  const sold = sum(closing.orders.map(({ filled }) => filled));
  assert(closing.orders.length <= 1 && sold <= quantity && desk.held >= 0, `the close has sold ${sold}`);
  assert(filledQuantity === String(sold), `the close says that it has sold ${filledQuantity}`);
  assert(status !== 'DONE' || desk.held <= before - quantity, 'the close is done too early');
}

/** A sell trades, and the venue states its total long before the fill arrives. A close may run out of time meanwhile. */
export async function sellLate(desk: Desk, random: () => number, log: string[]): Promise<void> {
  const sells = [...desk.orders.values()].filter((each) => each.side === 'sell' && unfilled(each) > 0);
  const order = sells[Math.floor(random() * sells.length)];
  if (order === undefined || unfilled(order) > desk.held) return;
  const isWhole = order.role === 'stopLoss' || random() < 0.5;
  const { quantity } = await desk.fill(order.id, Math.ceil(unfilled(order) * (isWhole ? 1 : random())), true);
  const closing = new Closing(desk, { closeId: `late${log.length}`, cancelOrders: true });
  const isClosing = random() < 0.5 && (await closing.send()).status === 'OPEN';
  log.push(`  ${order.id} ${quantity}, ${order.status}${isClosing ? ', with a close' : ''}`);
  if (random() < 0.5) await desk.plan();
  await (order.status === 'FILLED' ? desk.answerStatus(order.id) : desk.end(order.id));
  if (isClosing) {
    await closing.step();
    await closing.passDeadline();
    await closing.finish();
  }
  await checkExitsAtRest(desk);
  await desk.bookLateReports();
}

async function checkExitsAtRest(desk: Desk): Promise<void> {
  await desk.rest();
  const exits = sellable(desk, ({ role }) => role !== null);
  assert(exits <= desk.held, `the exits can sell ${exits} of ${desk.held}`);
}

/** The position is in a bracket, and two younger ones wait. Purchases, sales and plans follow a close in a random sequence. Returns its status. */
export async function tradeDuringClose(desk: Desk, random: () => number): Promise<string> {
  const upTo = (most: number): number => Math.ceil(random() * most);
  for (const groupId of ['h', 'i']) await desk.submit({ ...BRACKET, groupId });
  const closing = new Closing(desk, { quantity: String(upTo(60)) });
  await closing.send();
  const check = () => checkExitsAtRest(desk);
  const enter = (id: string) => {
    const open = unfilled(desk.orders.get(id)!);
    return open > 0 && desk.fill(id, upTo(open));
  };
  const sell = (id: string) => {
    const free = desk.held - sellable(desk, ({ role }) => role === null);
    return free > 0 && desk.trade(id, -upTo(free));
  };
  const steps = [
    sell,
    sell,
    (id: string) => desk.trade(id, upTo(30)),
    () => enter('h:entry:1'),
    () => enter('i:entry:1'),
    () => desk.plan(),
    () => closing.step(),
    check,
  ];
  for (let count = 0; count < STEPS; count += 1) await steps[upTo(steps.length) - 1]!(`o${count}`);
  await check();
  const { status } = await closing.finish();
  await check();
  return status;
}
