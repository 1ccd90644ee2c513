import { beginRecovery } from '../../src/db/books';
import { findAnswerDeadline, recordCancels, repeatEarlyCancels } from '../../src/db/orders/cancels';
import { listExpiredOrders } from '../../src/db/orders/expired-orders';
import { listOrderEvents } from '../../src/db/orders/orders';
import {
  claimForWorkflow,
  isCancelWaiting,
  markPublished,
  settleForWorkflow,
} from '../../src/db/orders/outbox';
import { recordCancelRequest } from '../../src/db/orders/venue-commands';
import type { PoolClient } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import { MAX_CANCEL_ATTEMPTS } from '../../src/domain/order-progress';
import { claimCancels, claimPlans, markCancelsPublished, takeCancelsForWorkflows } from '../support/outbox';
import { secondText } from '../support/report-time';
import { accountRows } from '../support/rows';
import { waitFor } from '../support/wait-for';
import { CLIENT, Order, pool } from './neighbours';

const HOUR_MS = 3_600_000;

beforeEach(() => pool.query('delete from venue_commands; delete from early_cancels'));

const take = (sendableMs = HOUR_MS) => claimCancels(pool, { sendableMs, timeoutMs: HOUR_MS });
const takenIds = async (sendableMs?: number) => (await take(sendableMs)).map(({ orderId }) => orderId);

const replacementOf = ({ key }: Order) =>
  ({ ...key, command: 'REPLACE', attempt: 1, sendBy: '2100-01-01T00:00:00Z' }) as const;

/** Runs the work in a transaction that is rolled back. `now()` stands still in it. */
async function tryOut(work: (connection: PoolClient) => Promise<void>): Promise<void> {
  const connection = await pool.connect();
  await connection.query('begin');
  try {
    await work(connection);
  } finally {
    await connection.query('rollback');
    connection.release();
  }
}

/** The rows of an order without what differs between two orders. A time only shows if it is set. */
async function effectOn({ key, id }: Order): Promise<unknown> {
  const { rows: pending } = await pool.query(
    'select attempt from venue_commands where order_id = $1 order by attempt',
    [id],
  );
  const text = JSON.stringify({ ...(await accountRows(pool, key.accountId)), pending })
    .replaceAll(key.accountId, 'A')
    .replaceAll(key.clientOrderId, 'O');
  return JSON.parse(text, (name, value: unknown) =>
    value !== null && /At$|_at$|hash|^id$|request_id|execution_?id/i.test(name) ? 'x' : value,
  );
}

describe('recordCancels has the same effect as the workflow, which uses beginCancel', () => {
  const refuseCancel = async (order: Order): Promise<void> => {
    await order.cancel();
    await order.report('CANCEL_REJECTED');
  };
  const giveUpCancel = async (order: Order): Promise<void> => {
    await order.cancel();
    for (let attempt = 1; attempt <= MAX_CANCEL_ATTEMPTS; attempt += 1) await order.giveUp('CANCEL', attempt);
  };

  test.each<[string, number, (order: Order) => Promise<void>]>([
    ['is not acknowledged yet', 1, () => Promise.resolve()],
    ['is overdue', 1, (order) => order.giveUp('NEW_ORDER')],
    ['is acknowledged', 1, (order) => order.report('NEW')],
    ['is partly filled', 1, (order) => order.report('FILL')],
    ['is being replaced', 1, (order) => order.report('NEW').then(() => order.replace('8'))],
    ['has a refused cancel', 2, refuseCancel],
    ['has a cancel that was given up', MAX_CANCEL_ATTEMPTS + 1, giveUpCancel],
  ])('if the order %s', async (_, attempt, prepare) => {
    const [direct, usual] = [await Order.accepted(), await Order.accepted()];
    for (const order of [direct, usual]) await prepare(order);
    expect(await recordCancels(pool, [direct.id], { sentBy: CLIENT })).toEqual([
      { orderId: direct.id, attempt },
    ]);
    await recordCancelRequest(pool, { ...usual.key, attempt, sentBy: CLIENT });
    expect(await effectOn(direct)).toEqual(await effectOn(usual));
  });
});

describe('a recorded cancel', () => {
  test('of a partly filled order is published at once', async () => {
    const order = await Order.accepted();
    await order.report('FILL');
    await order.cancel();
    expect(await takenIds()).toEqual([order.id]);
  });

  test.each<[string, (order: Order) => Promise<void>]>([
    ['its order has been filled', (order) => order.report('FILL', { quantity: '10' })],
    ['the venue has refused it', (order) => order.report('CANCEL_REJECTED')],
    ['the workflow has begun the next attempt', (order) => order.giveUp('CANCEL')],
  ])('is no longer pursued once %s', async (_, settle) => {
    const order = await Order.accepted();
    await order.cancel();
    await settle(order);
    expect(await takenIds(0)).toEqual([]);
    expect(await takeCancelsForWorkflows(pool)).toEqual([]);
  });

  test('of an ended order that may be live is published, but goes to no workflow afterwards', async () => {
    const order = await Order.accepted();
    await order.report('CANCELLED', { executedAt: secondText(Date.now() - 48 * HOUR_MS) });
    await order.cancel();
    const taken = await take(0);
    expect(taken).toMatchObject([{ orderId: order.id }]);
    await markCancelsPublished(pool, taken, 0);
    expect(await takeCancelsForWorkflows(pool)).toEqual([]);
  });

  test.each([
    ['waits for a planned command that is being published', {}, true],
    ['does not wait for a planned command that is published', { publishAt: null }, false],
    ['does not wait for a planned command that is overdue', { sendBy: '-1 s' }, false],
  ])('%s', async (_, planned, waits) => {
    const order = await Order.acknowledged();
    await order.plan(planned);
    await order.cancel();
    expect(await isCancelWaiting(pool, order.key)).toBe(waits);
    expect(await takenIds()).toEqual(waits ? [] : [order.id]);
  });

  test('does not wait for the planned commands of other orders', async () => {
    const order = await Order.acknowledged();
    for (const other of await order.neighbours()) await other.plan();
    await order.cancel();
    expect(await isCancelWaiting(pool, order.key)).toBe(false);
    expect(await takenIds()).toEqual([order.id]);
  });

  test.each([
    ['published', []],
    ['unpublished', []],
    ['in doubt', ['REPLACE']],
  ] as const)("waits for a workflow's replacement until that is %s", async (outcome, repeated) => {
    const order = await Order.acknowledged();
    await order.replace('8');
    expect(await claimForWorkflow(pool, replacementOf(order))).toBe(true);
    await order.cancel();
    expect([await isCancelWaiting(pool, order.key), await takenIds()]).toEqual([true, []]);
    await settleForWorkflow(pool, replacementOf(order), outcome);
    const claimed = await claimPlans(pool, HOUR_MS);
    expect(claimed).toMatchObject(repeated.map((command) => ({ command, order: { quantity: '8' } })));
    await markPublished(pool, claimed, HOUR_MS);
    expect(await takenIds()).toEqual([order.id]);
  });

  test('does not wait for a replacement that its workflow has not begun to publish', async () => {
    const order = await Order.acknowledged();
    await order.replace('8');
    await order.cancel();
    expect(await takenIds()).toEqual([order.id]);
    expect(await claimForWorkflow(pool, replacementOf(order))).toBe(false);
  });

  test('withdraws a replacement whose workflow comes while it is being recorded', async () => {
    const order = await Order.acknowledged();
    await order.replace('8');
    const { claiming } = await inTransaction(pool, async (connection) => {
      await recordCancels(connection, [order.id]);
      const claiming = claimForWorkflow(pool, replacementOf(order));
      const waiting = `select from pg_stat_activity where wait_event_type = 'Lock' and datname = current_database()`;
      await waitFor('the claim', async () => (await pool.query(waiting)).rowCount === 1);
      return { claiming };
    });
    expect(await claiming).toBe(false);
  });

  test('does not wait for an unacknowledged order from before the clock was put back', async () => {
    const order = await Order.accepted();
    await order.cancel();
    expect(await takenIds(60_000)).toEqual([]);
    await pool.query(`update orders set accepted_at = now() + interval '1 hour' where id = $1`, [order.id]);
    expect(await takenIds(60_000)).toEqual([order.id]);
  });
});

describe('a cancel that a workflow has published', () => {
  test('leaves the cancels of other orders unpublished, and without a deadline', async () => {
    const order = await Order.acknowledged();
    const others = await order.neighbours();
    for (const each of [order, ...others]) await each.cancel();
    await settleForWorkflow(pool, { ...order.key, command: 'CANCEL', attempt: 1 }, 'published');
    expect((await takenIds()).toSorted()).toEqual(others.map(({ id }) => id).toSorted());
    expect(await findAnswerDeadline(pool, order.key)).toBeDefined();
    await pool.query('delete from venue_commands where order_id <> $1', [order.id]);
    for (const other of others) expect(await findAnswerDeadline(pool, other.key)).toBeUndefined();
  });

  test('leaves the next attempt unpublished', async () => {
    const order = await Order.acknowledged();
    await order.cancel();
    await order.report('CANCEL_REJECTED');
    await order.cancel();
    await settleForWorkflow(pool, { ...order.key, command: 'CANCEL', attempt: 1 }, 'published');
    expect(await take()).toMatchObject([{ orderId: order.id, attempt: 2 }]);
  });

  test('keeps the deadline of its first publication', async () => {
    const order = await Order.acknowledged();
    await order.cancel();
    await markCancelsPublished(pool, await take(), HOUR_MS);
    const deadline = await findAnswerDeadline(pool, order.key);
    await settleForWorkflow(pool, { ...order.key, command: 'CANCEL', attempt: 1 }, 'published');
    expect(await findAnswerDeadline(pool, order.key)).toBe(deadline);
  });
});

test.each<[string, (order: Order) => Promise<void>, string]>([
  ['was answered in time', (order) => order.report('CANCELLED'), '-2 s'],
  ['was given up', (order) => order.giveUp('CANCEL'), '0'],
])('an overdue cancel goes to its workflow, although another one %s just now', async (_, settle, offset) => {
  const [settled, overdue] = [await Order.acknowledged(), await Order.acknowledged()];
  await settled.cancel();
  await overdue.cancel();
  await settle(settled);
  await tryOut(async (connection) => {
    await connection.query(
      `update venue_commands set publish_at = null, answer_by = now() - interval '1 s', hand_over_at = now() where attempt = 1`,
    );
    await connection.query('update orders set updated_at = now() + $2::interval where id = $1', [
      settled.id,
      offset,
    ]);
    expect(await takeCancelsForWorkflows(connection, 10)).toEqual([{ ...overdue.key, attempt: 1 }]);
  });
});

describe('a cancel that the venue refuses while another command is under way', () => {
  /** Repeats the refused cancels, and returns the order's latest request. */
  async function repeat({ key }: Order): Promise<unknown> {
    await repeatEarlyCancels(pool);
    const events = await listOrderEvents(pool, key, { afterSequence: 0, limit: 100 });
    return events.findLast(({ type }) => type === 'CANCEL_REQUESTED')?.detail;
  }

  test('is also repeated if it was the second request', async () => {
    const order = await Order.accepted();
    for (const attempt of [1, 2]) {
      await order.cancel();
      await order.report('CANCEL_REJECTED', { attempt });
    }
    await order.report('NEW');
    expect(await repeat(order)).toEqual({ attempt: 3, repeats: 2, ...CLIENT });
  });

  test("is repeated in the name of the client who has joined Tekil's own cancel", async () => {
    const order = await Order.accepted();
    await recordCancels(pool, [order.id]);
    await order.cancel();
    await order.report('CANCEL_REJECTED');
    await order.report('NEW');
    expect(await repeat(order)).toEqual({ attempt: 2, repeats: 1, ...CLIENT });
  });

  test('waits for an overdue replacement, but not for a later one or those of other orders', async () => {
    const order = await Order.acknowledged();
    for (const each of [order, ...(await order.neighbours())]) await each.replace('8');
    await order.cancel();
    await order.report('CANCEL_REJECTED');
    await order.giveUp('REPLACE');
    expect(await repeat(order)).toEqual({ attempt: 1, ...CLIENT });
    await order.report('REPLACED');
    await order.replace('7');
    expect(await repeat(order)).toEqual({ attempt: 2, repeats: 1, ...CLIENT });
  });

  test('does not wait for an overdue replacement once the venue has confirmed a later one', async () => {
    const order = await Order.acknowledged();
    await order.replace('8');
    await order.giveUp('REPLACE');
    await order.replace('7');
    await order.cancel();
    await order.report('CANCEL_REJECTED');
    await order.report('REPLACED', { attempt: 2 });
    expect(await repeat(order)).toEqual({ attempt: 2, repeats: 1, ...CLIENT });
  });
});

test('a refused early cancel is not repeated after all attempts of a later request got no answer', async () => {
  const order = await Order.accepted();
  await order.cancel();
  await order.report('CANCEL_REJECTED');
  await order.report('NEW');
  await recordCancelRequest(pool, { ...order.key, attempt: 2 });
  for (let count = 0; count < MAX_CANCEL_ATTEMPTS; count += 1) await order.giveUp('CANCEL', 2 + count);
  await repeatEarlyCancels(pool);
  expect(await take()).toEqual([]);
});

test('a replacement is pointless once its order has ended, whatever has become of other orders', async () => {
  const order = await Order.acknowledged();
  for (const other of await order.neighbours()) await other.cancel();
  expect(await claimForWorkflow(pool, replacementOf(order))).toBe(true);
  await order.report('EXPIRED');
  expect(await claimForWorkflow(pool, replacementOf(order))).toBe(false);
});

test('an expired order needs no cancel while one is pending, and gets one during a recovery if it is acknowledged', async () => {
  const [cancelling, resting] = [await Order.acknowledged(), await Order.acknowledged()];
  const restored = await Order.accepted();
  await cancelling.cancel();
  await tryOut(async (connection) => {
    await connection.query(`update orders set time_in_force = 'gtd', expire_at = now() where id = any ($1)`, [
      [cancelling.id, resting.id, restored.id],
    ]);
    const expired = async () => (await listExpiredOrders(connection)).map(({ id }) => id).toSorted();
    expect(await expired()).toEqual([resting.id, restored.id].toSorted());
    await beginRecovery(connection);
    expect(await expired()).toEqual([resting.id]);
  });
});

test.each([
  ['0 s', '4 s', 0],
  ['0 s', '5 s', 1],
  ['10 min', '9 min', 0],
  ['10 min', '10 min', 1],
  ['1 day', '59 min', 0],
  ['1 day', '1 hour', 1],
  ['0 s', '-2 hours', 1],
])('a refused cancel from %s after the expiry and %s ago is repeated %i times', async (after, ago, count) => {
  const order = await Order.acknowledged();
  await order.cancel();
  await order.report('CANCEL_REJECTED');
  await tryOut(async (connection) => {
    await connection.query(
      `with cancel as (update order_events set recorded_at = now() - $2::interval where client_order_id = $3)
       update orders set time_in_force = 'gtd', expire_at = least(now(), now() - $2::interval - $1::interval) where client_order_id = $3`,
      [after, ago, order.key.clientOrderId],
    );
    expect(await listExpiredOrders(connection)).toHaveLength(count);
  });
});
