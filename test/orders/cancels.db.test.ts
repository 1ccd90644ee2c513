import { loadConfig } from '../../src/config/config';
import { venueCommand } from '../../src/contracts/venue-command';
import { beginRecovery } from '../../src/db/books';
import { CANCELS_PER_BATCH } from '../../src/db/orders/cancels';
import { listExpiredOrders } from '../../src/db/orders/expired-orders';
import {
  findMassCancelProgress,
  storeOperatorsCancel,
  sweepMassCancel,
  takeMassCancels,
} from '../../src/db/orders/mass-cancels';
import { settleForWorkflow } from '../../src/db/orders/outbox';
import { recordCancelRequest } from '../../src/db/orders/venue-commands';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { inTransaction } from '../../src/db/transaction';
import { timeoutError } from '../../src/kafka/producers';
import type { VenueCommandProducer } from '../../src/kafka/venue-commands';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { startTasks } from '../../src/services/tasks/start-task';
import { keyOf } from '../support/orders';
import { forgetSettledCancels, markCancelsPublished, takeCancelsForWorkflows } from '../support/outbox';
import { waitFor } from '../support/wait-for';
import {
  anOrder,
  cancel,
  database,
  forWorkflows,
  HOUR_MS,
  publish,
  report,
  requestsOf,
  RULES,
  SENDER,
  take,
  type Order,
} from './recorded-cancels';

/** Runs a statement while another transaction holds the order's lock. */
async function whileLocked<T>({ id }: Order, work: () => Promise<T>): Promise<T> {
  const connection = await database.pool.connect();
  await connection.query(`begin; select from orders where id = ${id} for update`);
  try {
    return await work();
  } finally {
    await connection.query('rollback');
    connection.release();
  }
}

/** Runs the publisher until the condition holds, and then until its outcomes are recorded. */
async function publishUntil(
  condition: () => boolean,
  producer: Pick<VenueCommandProducer, 'publish'> & Partial<VenueCommandProducer>,
  env = {},
): Promise<void> {
  const logger = silentLogger();
  const config = loadConfig({ ...process.env, DATABASE_URL: database.url, ...env });
  const lifecycle = new Lifecycle(logger);
  const parts = { lifecycle, config, logger, metrics: createMetrics(), mainPool: database.pool };
  startTasks('worker at once', { ...parts, producer: { isTopicDown: () => false, ...producer } });
  try {
    await waitFor('the cancels', condition);
  } finally {
    await lifecycle.stop();
  }
}

describe('a cancel', () => {
  test('that is requested ten times at once is one attempt, and the next follows its refusal', async () => {
    const order = await anOrder();
    const answers = await Promise.all(Array.from({ length: 10 }, () => cancel(order)));
    expect(answers.flat()).toEqual(Array.from({ length: 10 }, () => ({ orderId: order.id, attempt: 1 })));
    await publish();
    await cancel(order);
    expect(await take()).toEqual([]);
    await report(order, 'CANCEL_REJECTED');
    await cancel(order);
    expect(await take()).toEqual([{ orderId: order.id, attempt: 2 }]);
    expect(await requestsOf(order)).toEqual([1, 2].map((attempt) => ({ attempt, ...SENDER })));
    const differences = jest.fn();
    await verifyOrders(database.pool, { accountId: undefined, mend: false }, differences);
    expect(differences).not.toHaveBeenCalled();
  });

  test('keeps its row if it is recorded while the attempt before is being forgotten', async () => {
    const { pool } = database;
    const order = await anOrder({}, false);
    await cancel(order);
    await report(order, 'CANCEL_REJECTED');
    await take();
    await pool.query(`update orders set updated_at = now() - interval '1 minute'`);
    const [forgetting, blocking] = [await pool.connect(), await pool.connect()];
    try {
      // This view stops the statement between its snapshot and its locks.
      await forgetting.query(
        'create temporary view orders as select o.* from public.orders o, pg_advisory_xact_lock(1)',
      );
      await blocking.query('select pg_advisory_lock(1)');
      const forgotten = forgetSettledCancels(forgetting);
      const waiting = `select from pg_stat_activity where wait_event = 'advisory' and datname = current_database()`;
      await waitFor('the statement', async () => (await pool.query(waiting)).rowCount === 1);
      await cancel(order);
      // As if the request had begun first, and committed only now.
      await pool.query(`update venue_commands set hand_over_at = hand_over_at - interval '1 hour'`);
      await blocking.query('select pg_advisory_unlock(1)');
      await forgotten;
    } finally {
      for (const connection of [forgetting, blocking]) connection.release(true);
    }
    expect(await takeCancelsForWorkflows(pool)).toEqual([{ ...keyOf(order), attempt: 2 }]);
  });

  test('of an order that has ended is neither recorded nor published', async () => {
    const [before, after] = [await anOrder(), await anOrder()];
    await report(before, 'EXPIRED');
    expect(await cancel(before, after)).toEqual([{ orderId: after.id, attempt: 1 }]);
    await report(after, 'FILL', { quantity: '10' });
    expect(await take()).toEqual([]);
  });

  test('is taken by one process, and again if that does not publish it in time', async () => {
    const order = await anOrder();
    await cancel(order);
    expect(await take({ ...RULES, timeoutMs: 0 })).toHaveLength(1);
    await database.pool.query(`update venue_commands set publish_at = publish_at - interval '1 s'`);
    expect((await Promise.all([take(), take(), take()])).flat()).toHaveLength(1);
  });

  test('is not marked as published by the publication of the attempt before', async () => {
    const order = await anOrder();
    await cancel(order);
    const first = await take();
    await report(order, 'CANCEL_REJECTED');
    await cancel(order);
    await markCancelsPublished(database.pool, first, HOUR_MS);
    expect(await take()).toEqual([{ orderId: order.id, attempt: 2 }]);
  });

  test('of an unacknowledged order goes to its workflow, and is published once it cannot overtake the order', async () => {
    const [silent, answered] = [await anOrder({}, false), await anOrder({}, false)];
    await cancel(silent, answered);
    expect(await forWorkflows()).toHaveLength(2);
    expect(await take()).toEqual([]);
    await report(answered, 'NEW');
    expect(await take()).toEqual([{ orderId: answered.id, attempt: 1 }]);
    expect(await take({ ...RULES, sendableMs: 0 })).toEqual([{ orderId: silent.id, attempt: 1 }]);
  });

  test('that its workflow has published is not published again', async () => {
    const order = await anOrder();
    await cancel(order);
    await settleForWorkflow(database.pool, { ...keyOf(order), command: 'CANCEL', attempt: 1 }, 'published');
    await cancel(order);
    expect(await take()).toEqual([]);
  });

  test('that a workflow has recorded is published and pursued if that workflow does not go on', async () => {
    const order = await anOrder();
    await recordCancelRequest(database.pool, { ...keyOf(order), attempt: 3 });
    await database.pool.query(
      `update venue_commands set publish_at = publish_at - interval '1 s', hand_over_at = hand_over_at - interval '10 s'`,
    );
    expect(await take()).toEqual([{ orderId: order.id, attempt: 3 }]);
    expect(await forWorkflows()).toEqual([order.request.clientOrderId]);
  });

  test('gets a number that a restored database cannot have forgotten', async () => {
    const order = await anOrder();
    await database.pool.query(`update orders set accepted_at = now() - interval '1 hour'`);
    await beginRecovery(database.pool);
    expect((await cancel(order))[0]!.attempt).toBeGreaterThanOrEqual(3_600);
  });
});

describe('the workflow of an acknowledged order', () => {
  test('is told about an old cancel less and less often', async () => {
    const order = await anOrder();
    await cancel(order);
    await publish(0);
    const pauses: number[] = [];
    for (let count = 0; count < 5; count += 1) {
      await database.pool.query('update venue_commands set hand_over_at = now()');
      await inTransaction(database.pool, async (connection) => {
        await takeCancelsForWorkflows(connection, 1);
        const { rows } = await connection.query<{ seconds: number }>(
          'select extract(epoch from hand_over_at - now())::integer as seconds from venue_commands',
        );
        pauses.push(rows[0]!.seconds);
      });
    }
    expect(pauses).toEqual([10, 20, 40, 60, 60]);
  });

  test('only gets a cancel whose answer is overdue, and learns that it was published', async () => {
    const [inTime, overdue] = [await anOrder(), await anOrder()];
    await cancel(inTime);
    await publish();
    await cancel(overdue);
    expect(await forgetSettledCancels(database.pool)).toBe(false);
    await publish(0);
    expect(await forgetSettledCancels(database.pool)).toBe(true);
    expect(await forWorkflows()).toEqual([overdue.request.clientOrderId]);
    const joined = await recordCancelRequest(database.pool, { ...keyOf(overdue), attempt: 1 });
    expect(Date.parse(joined.answerBy!)).toBeLessThanOrEqual(Date.now());
    expect(await requestsOf(overdue)).toHaveLength(1);
  });

  test('does not get it while late answers of that time are being booked', async () => {
    const [old, answered, waiting] = [await anOrder(), await anOrder(), await anOrder()];
    await cancel(old);
    await publish(-60_000);
    await cancel(answered, waiting);
    await publish(0);
    await report(answered, 'CANCELLED');
    // The clock of the test: the answer was booked just now, and then long ago.
    const bookedAt = (offset: string) =>
      database.pool.query('update orders set updated_at = now() + $2::interval where id = $1', [
        answered.id,
        offset,
      ]);
    await bookedAt('1 hour');
    await forgetSettledCancels(database.pool);
    expect(await forWorkflows()).toEqual([old.request.clientOrderId]);
    await bookedAt('-1 hour');
    await forgetSettledCancels(database.pool);
    expect(await forWorkflows()).toEqual([waiting.request.clientOrderId]);
    expect((await database.pool.query('select from venue_commands')).rowCount).toBe(2);
  });
});

test('the workflow learns only of the refusal of the latest cancel', async () => {
  const order = await anOrder();
  await cancel(order);
  const unrequested = await report(order, 'CANCEL_REJECTED', { attempt: 7 });
  const refusal = await report(order, 'CANCEL_REJECTED', { attempt: 1 });
  expect([unrequested.result.refusedCancel, refusal.result.refusedCancel]).toEqual([undefined, 1]);
});

test('an expired order gets a cancel at once, also if an earlier one was refused, and the next after a pause', async () => {
  const expireAt = new Date(Date.now() + HOUR_MS).toISOString();
  const [order] = [
    await anOrder({ timeInForce: 'gtd', expireAt }),
    await anOrder({ timeInForce: 'gtd', expireAt }),
  ];
  await cancel(order);
  await report(order, 'CANCEL_REJECTED');
  await database.pool.query('update orders set expire_at = now() where id = $1', [order.id]);
  expect(await listExpiredOrders(database.pool)).toMatchObject([{ id: order.id }]);
  await cancel(order);
  await report(order, 'CANCEL_REJECTED', { attempt: 2 });
  expect(await listExpiredOrders(database.pool)).toEqual([]);
});

describe("an operator's mass cancel", () => {
  /** Lets the next sweep happen now, as a round or between two. */
  async function sweep(isRound: boolean): Promise<void> {
    const repeatAt = `now() + interval '${isRound ? 0 : 5} minutes'`;
    await database.pool.query(`update mass_cancels set sweep_at = now(), repeat_at = ${repeatAt}`);
    for (const request of await takeMassCancels(database.pool)) await sweepMassCancel(database.pool, request);
  }

  test('goes on without its caller, spares later orders, repeats refused cancels in rounds, and ends', async () => {
    const accountId = 'acme';
    const [first, filled, other] = [
      await anOrder({ accountId }),
      await anOrder({ accountId }),
      await anOrder(),
    ];
    const { id } = await storeOperatorsCancel(database.pool, { accountId }, SENDER);
    await sweep(true);
    await report(first, 'CANCEL_REJECTED');
    await report(filled, 'FILL', { quantity: '10' });
    const later = await anOrder({ accountId });
    await sweep(false);
    expect([await requestsOf(first), await requestsOf(later)].map(({ length }) => length)).toEqual([1, 0]);
    await sweep(true);
    expect([await requestsOf(first), await requestsOf(later)].map(({ length }) => length)).toEqual([2, 0]);
    expect(await findMassCancelProgress(database.pool, id)).toEqual({
      ...{ massCancelId: id, accountId, requested: 2, confirmed: 0, stillOpen: 1 },
      acceptedBefore: expect.any(String) as string,
      requestedAt: expect.any(String) as string,
    });
    await report(first, 'CANCELLED');
    await sweep(false);
    expect(await findMassCancelProgress(database.pool, id)).toHaveProperty('endedAt');
    const afterwards = await anOrder({ accountId });
    await sweep(true);
    expect([...(await requestsOf(afterwards)), ...(await requestsOf(other))]).toEqual([]);
  });

  test('that a restore has brought back cancels no order from after the backup', async () => {
    const known = await anOrder();
    await database.pool.query(`update orders set accepted_at = now() - interval '1 hour'`);
    await storeOperatorsCancel(database.pool, {}, SENDER);
    await beginRecovery(database.pool);
    await anOrder();
    await sweep(true);
    expect((await take()).map(({ orderId }) => orderId)).toEqual([known.id]);
  });

  test('does not wait for an order that a frozen process has locked, and comes back for it', async () => {
    const [locked, free] = [await anOrder(), await anOrder()];
    const request = await storeOperatorsCancel(database.pool, {}, SENDER);
    await whileLocked(locked, () => sweepMassCancel(database.pool, request));
    expect(await take()).toEqual([{ orderId: free.id, attempt: 1 }]);
    await sweep(false);
    expect(await take()).toEqual([{ orderId: locked.id, attempt: 1 }]);
  });
});

test('the publisher sends batches of valid commands, and a venue whose topic fails holds up no other', async () => {
  const expireAt = '2026-03-14T09:26:53.5Z';
  const stop = await anOrder({ timeInForce: 'gtd', expireAt: '2099-01-01T00:00:00Z' });
  const elsewhere = await anOrder();
  await database.pool.query(`
    insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force, status, accepted_at)
    select 'acme', n, sha256(''), 'EURUSD', 'buy', 'market', 1, 'gtc', 'NEW', now() from generate_series(1, ${CANCELS_PER_BATCH + 10}) n;
    update orders set venue = 'b', routed_by = 'rule' where id = ${elsewhere.id};
    update orders set expire_at = '${expireAt}', stop_price = 1.4 where id = ${stop.id}`);
  await cancel(elsewhere);
  await sweepMassCancel(
    database.pool,
    await storeOperatorsCancel(database.pool, { accountId: 'acme' }, SENDER),
  );
  const batches: unknown[][] = [];
  const simultaneous: unknown[] = [];
  const send: VenueCommandProducer['publish'] = async (command, _, route) => {
    if (route?.venue === 'b') throw new Error('no such topic');
    await Promise.resolve(simultaneous.push(command));
    if (simultaneous.length > 0) batches.push(simultaneous.splice(0));
  };
  await publishUntil(() => batches.flat().length >= CANCELS_PER_BATCH + 11, { publish: send });
  expect(batches.length).toBeLessThanOrEqual(3);
  const commands = batches.flat().map((command) => venueCommand.parse(command));
  expect(new Set(commands.map(({ clientOrderId }) => clientOrderId)).size).toBe(commands.length);
  expect(commands.find(({ accountId }) => accountId !== 'acme')).toEqual({
    ...{ command: 'CANCEL', attempt: 1, sendBy: expect.any(String) as string },
    ...{ ...stop.request, type: 'stop_limit', stopPrice: '1.4', expireAt },
  });
});

test('a cancel that has certainly not left is due a second earlier, unless its whole topic is down', async () => {
  const [unsent, inDoubt, elsewhere] = [await anOrder(), await anOrder(), await anOrder()];
  await database.pool.query(`update orders set venue = 'b', routed_by = 'rule' where id = ${elsewhere.id}`);
  await cancel(unsent, inDoubt, elsewhere);
  const send = jest.fn<Promise<void>, Parameters<VenueCommandProducer['publish']>>(({ clientOrderId }) =>
    Promise.reject(timeoutError('commands', 1, clientOrderId === inDoubt.request.clientOrderId)),
  );
  await publishUntil(
    () => send.mock.calls.length === 3,
    { publish: send, isTopicDown: (venue) => venue === 'b' },
    { KAFKA_PUBLISH_TIMEOUT_MS: '10000' },
  );
  const { rows } = await database.pool.query<{ ms: number }>(`
    select (extract(epoch from max(publish_at) over () - publish_at) * 1000)::integer as ms
    from venue_commands order by order_id`);
  expect(rows.map(({ ms }) => ms)).toEqual([1_000, 0, 0]);
});
