import assert from 'node:assert';
import { Closing } from './closing';
import { unfilled, type Desk, type VenueOrder } from './desk';
import { sum } from './due-stops';

const STEPS = 10;

/** What the venue can still sell. The two exits of a bracket count once. */
function sellable(desk: Desk): number {
  const sells = [...desk.orders.values()].filter(({ side }) => side === 'sell');
  const of = (group: string | null, kind: string | null) =>
    sum(sells.filter(({ groupId, role }) => groupId === group && role === kind).map(unfilled));
  const groups = [...new Set(sells.map(({ groupId }) => groupId))];
  return sum(groups.map((id) => Math.max(of(id, 'stopLoss'), of(id, 'takeProfit'), of(id, null))));
}

/**
 * Sends two closes at once. Plans, answers, rounds, fills of stops, short sales and the deadline follow in a random sequence, and the
 * venue's ledger judges the result.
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
      assert(added === 0 || added + sellable(desk) <= desk.held, 'a sale can reverse the position');
      assert(added === 0 || desk.held - added >= before - quantity, 'a sale takes what is to stay');
    },
    stop: () => fillSome([...desk.orders.values()].filter(({ role }) => role === 'stopLoss')),
    sale: async () => {
      await desk.serve();
      const sale = await fillSome(closing.sales);
      if (sale?.status === 'LIVE') await desk.end(sale.id, 'CANCELLED');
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
  const sold = sum(closing.sales.map(({ filled }) => filled));
  assert(closing.sales.length <= 1 && sold <= quantity && desk.held >= 0, `the close has sold ${sold}`);
  assert(filledQuantity === String(sold), `the close says that it has sold ${filledQuantity}`);
  assert(status !== 'DONE' || desk.held <= before - quantity, 'the close is done too early');
}
