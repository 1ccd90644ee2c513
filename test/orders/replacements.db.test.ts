import type { ActivityDependencies } from '../../activities';
import { requestReplacement } from '../../activities/order-lifecycle';
import { findRequestedQuantity, rebuildReports } from '../../src/db/orders/earlier-orders';
import { findReplacement, restoreReplacement } from '../../src/db/orders/replacements';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { createMetrics } from '../../src/platform/metrics';
import { aVerdict } from '../support/quote-source';
import { Order, pool } from './neighbours';

/** Gives the order's neighbours a confirmed replacement, and a pending one after it. */
async function replaceNeighbours(order: Order): Promise<Order[]> {
  const others = await order.neighbours();
  for (const other of others) {
    await other.replace('98');
    await other.report('REPLACED');
    await other.replace('99');
  }
  return others;
}

describe('the quantity that the venue may still carry out', () => {
  const requested = async ({ key }: Order) => (await findRequestedQuantity(pool, key))?.toFixed();

  test("is that of the order's own replacement, also when the answer is overdue", async () => {
    const order = await Order.acknowledged();
    await replaceNeighbours(order);
    await order.replace('30');
    expect(await requested(order)).toBe('30');
    await order.giveUp('REPLACE');
    expect(await requested(order)).toBe('30');
  });

  test.each([
    ['REPLACE_REJECTED', '30'],
    ['REPLACED', undefined],
  ] as const)('after an unanswered replacement and a %s of the next one is %s', async (answer, quantity) => {
    const order = await Order.acknowledged();
    await order.replace('30');
    await order.giveUp('REPLACE');
    await order.replace('40');
    await order.report(answer, { attempt: 2 });
    expect(await requested(order)).toBe(quantity);
  });
});

test('a new workflow goes on with the latest replacement that its own order has sent', async () => {
  const order = await Order.acknowledged();
  await replaceNeighbours(order);
  await order.report('FILL', { quantity: '2' });
  await order.replace('8');
  // This one is refused, because more is filled already.
  await order.replace('1');
  expect(await findResumableOrder(pool, order.key)).toMatchObject({
    replacement: { attempt: 1, isPending: true, terms: { quantity: '8' } },
  });
});

test('the workflow is told to send a replacement only while that is pending', async () => {
  const order = await Order.acknowledged();
  const deps: Partial<ActivityDependencies> = {
    pool,
    metrics: createMetrics(),
    askGate: (symbol) => Promise.resolve(aVerdict(symbol)),
  };
  const request = (replaceId: string) =>
    requestReplacement(deps as ActivityDependencies, { ...order.key, replaceId, quantity: '20' });
  expect(await request('first')).toEqual({
    pending: { attempt: 1, terms: { quantity: '20', limitPrice: '1.5' } },
  });
  await order.report('REPLACE_REJECTED');
  expect(await request('first')).toEqual({});
  await order.cancel();
  expect(await request('after the cancel')).toEqual({});
});

describe('the summary that is rebuilt from a timeline', () => {
  test('takes nothing from other orders', async () => {
    const order = await Order.accepted();
    const others = await replaceNeighbours(order);
    for (const other of others) await other.report('FILL', { venueOrderId: 'another' });
    await order.replace('20');
    const { reports, requestedQuantity } = await rebuildReports(pool, order.key);
    expect([reports, requestedQuantity?.toFixed()]).toEqual([{}, '20']);
  });

  test('completes only the replacements of its own order', async () => {
    const order = await Order.acknowledged();
    const others = await order.neighbours();
    for (const each of [order, ...others]) {
      await each.replace('20');
      // Version 0.1.0 didn't store the terms that it sent.
      await pool.query(
        'update order_replacements set sent_quantity = null where account_id = $1 and client_order_id = $2',
        [each.key.accountId, each.key.clientOrderId],
      );
    }
    await rebuildReports(pool, order.key);
    const rows = await Promise.all([order, ...others].map(({ key }) => findReplacement(pool, key, 'r1')));
    expect(rows.map((row) => row?.sentQuantity)).toEqual(['20', null, null]);
  });

  test('knows the order if the venue has only reported a fill', async () => {
    const order = await Order.accepted();
    await order.report('FILL');
    expect((await rebuildReports(pool, order.key)).reports).toEqual({ isKnown: true });
  });

  test('keeps the terms that a restored replacement was sent with', async () => {
    const order = await Order.acknowledged();
    const request = { replaceId: 'r', attempt: 1, limitPrice: '1.6' };
    const sent = { quantity: '30', limitPrice: '1.6' };
    await restoreReplacement(pool, order.key, request, new Date().toISOString(), sent);
    expect((await rebuildReports(pool, order.key)).requestedQuantity?.toFixed()).toBe('30');
  });
});
