import { canonicalDecimal } from '../../../src/domain/decimal';
import { waitFor } from '../../support/wait-for';
import type { Fields } from './documents';
import { PERIOD_MS, SECRET } from './front';
import { ENTRY_DELAY_MS, SEND_WITHIN_MS, tekil, type Stage } from './stage';

/** The cases that work with any ledger. */

export function expectCleanRequests({ front, adapter }: Stage): void {
  expect(front.faults.splice(0)).toEqual([]);
  expect(adapter().log()).not.toContain(SECRET);
}

/** The ledger is the judge: Tekil has its fills, its positions and its cash, and nothing is set aside. */
export async function expectSameBooks({ front, list, positions, balances, setAside }: Stage) {
  const fills = await front.read('/v2/account/activities', { activity_types: 'FILL' });
  const booked = await list('fills', '?limit=100');
  expect(booked.map(({ executionId }) => executionId).toSorted()).toEqual(
    fills.map(({ id }) => id).toSorted(),
  );
  expect(await positions()).toEqual(
    Object.fromEntries((await front.positions()).map(({ symbol, qty }) => [symbol, qty])),
  );
  expect((await balances())['USD']).toBe(
    canonicalDecimal((await front.read<Fields>('/v2/account'))['cash']!),
  );
  expect(await setAside()).toEqual([]);
}

export const TRADES: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'an order whose answer is lost is sent once, and its fill is booked': async ({ front, anOrder }) => {
    await front.ledger.setPrice('SPY', '500.25');
    const order = anOrder();
    front.next(order.post, (pass) => pass().then(() => 'lost' as const));
    await order.submit();
    await order.reaches('FILLED');
    expect([order.posts(), await order.fills()]).toEqual([1, ['10 at 500.25']]);
  },

  'a fill while the adapter is killed is booked after its restart': async ({
    front,
    anOrder,
    adapter,
    restart,
  }) => {
    await front.ledger.setPrice('SPY', '500.25');
    const order = anOrder({ quantity: '7', limitPrice: '499' });
    await order.submit();
    await order.reaches('NEW');
    await adapter().kill();
    await front.ledger.setPrice('SPY', '498.5');
    await restart();
    await order.reaches('FILLED');
    expect([order.posts(), await order.fills()]).toEqual([1, ['7 at 498.5']]);
  },

  'a cancel just after the fill is rejected': async ({ front, anOrder }) => {
    await front.ledger.setPrice('SPY', '498.5');
    const order = anOrder({ quantity: '3', limitPrice: '497' });
    await order.submit();
    await order.reaches('NEW');
    front.next(/^DELETE/, (pass) => front.ledger.setPrice('SPY', '496').then(pass));
    await order.change('cancel');
    await order.reaches('FILLED');
    const types = async () => (await order.executions()).map(({ type }) => type);
    await waitFor('the refusal', async () => (await types()).includes('CANCEL_REJECTED'));
    expect(await types()).not.toContain('CANCELLED');
    expect(await order.fills()).toEqual(['3 at 496']);
  },
};

export async function expireAfterTimeout({ front, anOrder }: Stage) {
  const order = anOrder();
  front.next(order.post, () => ({ status: 504, body: { code: 50_410_000, message: 'request timed out' } }));
  await order.submit();
  await order.reaches('EXPIRED');
  const [[command], [first]] = await Promise.all([order.commands(), order.executions()]);
  expect(Date.parse(first!['executedAt']!)).toBeGreaterThan(Date.parse(command!['sendBy']!) + ENTRY_DELAY_MS);
  expect(order.posts()).toBe(1);
}

/** Its trades reach the ledger, but not the books. */
export async function passAdapterCheck({ front, system }: Stage) {
  await front.ledger.setPrice('SPY', '500.25');
  const words = 'adapter-check --account demo --symbol SPY --timeout 60000 --silence 300';
  const { out, code } = await tekil(front, words, system.env);
  expect(out).toContain('the venue adapter fulfils all duties');
  expect(code).toBe(0);
}

/** The last order of a burst gets its answer after all others, which can take several periods of Alpaca's limit. */
export const BURST_TIMEOUT_MS = 300_000;

/** @param used the requests that other programs make in each minute. Returns the most orders that Alpaca has got in one. */
export async function sendBurst({ front, anOrder, restart }: Stage, used: number) {
  await front.ledger.setPrice('SPY', '500.25');
  await restart(used);
  const firstPeriodEndsMs = front.periodEndsMs;
  front.mostOrders = 0;
  const orders = Array.from({ length: 100 }, () => anOrder({ quantity: '1', limitPrice: '400' }));
  const [first, ...others] = orders;
  await first!.submit();
  await first!.reaches('NEW');
  await Promise.all(others.map((order) => order.submit(BURST_TIMEOUT_MS)));
  const laterPeriods = Math.ceil((Date.now() + SEND_WITHIN_MS - firstPeriodEndsMs) / PERIOD_MS);
  await first!.change('cancel');
  await first!.reaches('CANCELLED');
  const expected = [1];
  // A busy machine may not accept them all in time.
  for (const order of others)
    expected.push((await order.reaches('NEW', 'EXPIRED', 'REFUSED'))['status'] === 'NEW' ? 1 : 0);
  const atVenue = await front.read('/v2/orders', { status: 'all', limit: '500' });
  expect(orders.map(({ id }) => atVenue.filter((each) => each['client_order_id'] === id).length)).toEqual(
    expected,
  );
  expect(orders.map((order) => order.posts())).toEqual(expected);
  // No order waits for the next period.
  expect(expected.filter(Boolean).length).toBeLessThanOrEqual(front.mostOrders * (1 + laterPeriods));
  return front.mostOrders;
}
