import { seeded } from '../support/seeded';
import { Desk, unfilled } from './desk';
import { sum } from './due-stops';
import { BRACKET } from './played-venues';

const STEPS = 14;
const [QUANTITY, PRICE] = [10, 100];

/**
 * A random day of a cash account that sells its coins with brackets. Returns for each step if somebody was told, and if the balance
 * would be negative after all entries and stops have filled.
 */
export async function walkSales(seed: number): Promise<Record<'told' | 'due', boolean[]>> {
  const random = seeded(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  let balance = 100;
  const desk = await Desk.open({ symbol: 'COIN', cash: balance });
  await desk.transfer(1_000, 'COIN');
  const stops = new Map<string, number>();
  const entryOf = (groupId: string) => desk.orders.get(`${groupId}:entry:1`)!;
  const bracket = async (): Promise<void> => {
    const [groupId, stop] = [`g${desk.orders.size}`, PRICE + 10 + 10 * below(4)];
    const terms = {
      groupId,
      side: 'sell',
      quantity: String(QUANTITY),
      stopLoss: { stopPrice: String(stop) },
    };
    if ((await desk.submit({ ...BRACKET, ...terms, takeProfit: { limitPrice: '90' } })) === 201)
      stops.set(groupId, stop);
  };
  const enter = async (groupId: string): Promise<void> => {
    const quantity = Math.min(unfilled(entryOf(groupId)), 1 + below(QUANTITY));
    if (quantity > 0) await desk.fill(entryOf(groupId).id, quantity);
    balance += quantity * PRICE;
  };
  const cancel = async (groupId: string): Promise<void> => {
    await desk.tekil.post(`/v1/order-groups/${groupId}/cancel`);
    stops.delete(groupId);
  };
  const transfer = async (): Promise<void> => {
    const free = balance - sum([...stops].map(([groupId, stop]) => entryOf(groupId).filled * stop));
    const amount = free > 0 && random() < 0.5 ? -free : 100 + 100 * below(5);
    await desk.transfer(amount);
    balance += amount;
  };
  const actions = [bracket, enter, enter, cancel, transfer, transfer];
  const day = { told: [] as boolean[], due: [] as boolean[] };
  for (let step = 0; step < STEPS; step += 1) {
    const groupId = [...stops.keys()][below(stops.size)];
    await (groupId === undefined ? bracket() : actions[below(actions.length)]!(groupId));
    await desk.rest();
    day.told.push((await desk.attention()).length > 0);
    day.due.push(
      balance < sum([...stops].map(([id, stop]) => QUANTITY * stop - unfilled(entryOf(id)) * PRICE)),
    );
  }
  await desk.close();
  return day;
}
