import assert from 'node:assert';
import { Closing } from './closing';
import { unfilled, type Desk, type VenueOrder } from './desk';
import { sum } from './due-stops';

const STEPS = 8;
/** Enough pauses for a move that the venue keeps rejecting. */
const WAITS = 4;

/**
 * Changes the exits of a bracket twice. Plans, answers, fills, retries and sometimes a close follow in a random sequence, and the venue's
 * ledger judges each step. The stop is only moved, so the day's other rules still apply.
 */
export async function changeAtRandom(
  desk: Desk,
  groupId: string,
  random: () => number,
  log: string[],
): Promise<void> {
  await desk.rest();
  const upTo = (most: number): number => 1 + Math.floor(random() * most);
  const working = (role: string): VenueOrder[] =>
    [...desk.orders.values()].filter(
      (order) => order.groupId === groupId && order.role === role && unfilled(order) > 0,
    );
  const stops = (): number => sum(working('stopLoss').map(unfilled));
  const sent: { readonly body: { stopLoss: { stopPrice: string } }; readonly answer: string }[] = [];
  const post = (body: object) => desk.tekil.post(`/v1/order-groups/${groupId}/exits`, body);
  const change = async (): Promise<void> => {
    const takeProfit = [{ limitPrice: String(110 + upTo(9)) }, null, undefined][upTo(3) - 1];
    const body = { changeId: `c${log.length}`, stopLoss: { stopPrice: String(85 + upTo(9)) }, takeProfit };
    const { status, body: answer } = await post(body);
    log.push(`  ${JSON.stringify(body)}: ${status}`);
    if (status === 202) sent.push({ body, answer });
  };
  const steps = {
    plan: () => desk.plan(),
    serve: () => desk.serve(),
    change,
    retry: async () => {
      const first = sent[0];
      if (first !== undefined) assert.equal((await post(first.body)).body, first.answer);
    },
    enter: () => Promise.all(working('entry').map((order) => desk.fill(order.id, 1))),
  };
  const names = [...Object.keys(steps), 'plan', 'serve'] as (keyof typeof steps)[];
  await change();
  for (let count = 0; count < STEPS; count += 1) {
    const [name, before] = [names[upTo(names.length) - 1]!, stops()];
    await steps[name]();
    assert(stops() >= before, `after ${name}, the stop is for ${stops()} of ${before}`);
    assert(
      sum(Object.values(desk.resting())) <= Math.max(desk.held, 0),
      'the stops are for more than is held',
    );
  }
  if (random() < 0.3 && desk.held > 1) await closeMeanwhile(desk, change, log);
  await desk.rest();
  const progress = async () => (await desk.tekil.read(groupId)).exitChanges?.stopLoss?.status;
  for (let count = 0; count < WAITS && (await progress()) === 'PENDING'; count += 1) await desk.wait();
  const asked = sent.at(-1)?.body.stopLoss.stopPrice;
  if (asked === undefined || (await progress()) === 'REFUSED') return;
  for (const { id, price } of working('stopLoss')) assert.equal(String(price), asked, `the price of ${id}`);
}

/** The change comes while the exits make room for a close of half of the position. */
async function closeMeanwhile(desk: Desk, change: () => Promise<void>, log: string[]): Promise<void> {
  const quantity = String(Math.floor(desk.held / 2));
  const closing = new Closing(desk, { closeId: `change${log.length}`, cancelOrders: true, quantity });
  if ((await closing.send()).status !== 'OPEN') return;
  await desk.plan();
  await change();
  await closing.finish();
}
