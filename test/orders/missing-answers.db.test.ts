import type { GivenUpCommand } from '../../src/contracts/order-messages';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import { findOrder, listOrderEvents } from '../../src/db/orders/orders';
import { findReplacement } from '../../src/db/orders/replacements';
import { recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import { REASONS } from '../../src/domain/attention';
import { Order, pool, type PlannedCommand } from './neighbours';

const giveUp = ({ key }: Order, given: Pick<GivenUpCommand, 'command'> & Partial<GivenUpCommand>) =>
  recordGivenUp(pool, { ...key, attempt: 1, sent: true, ...given });

test('an order that has ended gets no cancel, and needs no attention for a missing answer', async () => {
  const order = await Order.acknowledged();
  await order.report('FILL', { quantity: '10' });
  expect(await recordCancelRequest(pool, { ...order.key, attempt: 1 })).toEqual({
    status: 'FILLED',
    attempt: 0,
    isPending: false,
  });
  await giveUp(order, { command: 'STATUS_REQUEST' });
  const events = await listOrderEvents(pool, order.key, { afterSequence: 0, limit: 10 });
  expect(events.map(({ type }) => type)).toEqual(['ACCEPTED', 'NEW', 'FILL']);
});

test('a status request is not answered by the status of another order, or by another kind of answer', async () => {
  const order = await Order.acknowledged();
  for (const other of await order.neighbours()) await other.report('STATUS');
  await order.cancel();
  await order.report('CANCEL_REJECTED');
  await giveUp(order, { command: 'STATUS_REQUEST' });
  expect(await findOrder(pool, order.key)).toMatchObject({ attention: REASONS.silent });
});

describe('an overdue answer', () => {
  afterEach(() => recordBacklogs(pool, new Map()));

  test.each([
    ['NEW_ORDER', 'PENDING_NEW', 'in the workflow', true],
    ['NEW_ORDER', 'PENDING_NEW', 'in Kafka', true],
    ['NEW_ORDER', 'PENDING_NEW', 'nowhere', false],
    ['NEW_ORDER', 'NEW', 'in Kafka', false],
    ['STATUS_REQUEST', 'NEW', 'in Kafka', true],
  ] as const)(
    'to a %s of an order that is %s, while reports wait %s, gets more time: %s',
    async (command, status, place, waits) => {
      const order = await (status === 'NEW' ? Order.acknowledged() : Order.accepted());
      if (place === 'in Kafka') await recordBacklogs(pool, new Map([['main', 60_000]]));
      const overdue = { sinceMs: Date.now(), hasExecutions: place === 'in the workflow' };
      const { waitMs } = await giveUp(order, { command, overdue });
      expect(waitMs !== undefined).toBe(waits);
    },
  );
});

describe("a replacement that the order's workflow could not send", () => {
  async function statusAfterGivingUp(order: Order): Promise<string | undefined> {
    await order.replace('20');
    await giveUp(order, { command: 'REPLACE', sent: false });
    return (await findReplacement(pool, order.key, 'r1'))?.status;
  }

  test.each<[string, string, PlannedCommand]>([
    ['UNANSWERED', 'it', {}],
    ['UNSENT', 'only the order', { command: 'NEW_ORDER' }],
    ['UNSENT', 'only another attempt', { attempt: 2 }],
  ])('is %s if its group may have published %s', async (status, _, planned) => {
    const order = await Order.acknowledged();
    await order.plan(planned);
    expect(await statusAfterGivingUp(order)).toBe(status);
  });

  test('is UNSENT if groups have only published replacements of other orders', async () => {
    const order = await Order.acknowledged();
    for (const other of await order.neighbours()) await other.plan();
    expect(await statusAfterGivingUp(order)).toBe('UNSENT');
  });
});
