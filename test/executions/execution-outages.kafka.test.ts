// runs: system, waiting
import { createServer, type AddressInfo } from 'node:net';
import { KafkaJSNonRetriableError } from 'kafkajs';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { createPool } from '../../src/db/pool';
import { silentLogger } from '../../src/platform/logger';
import { countOf, fillsOf, idsOf, temporalIsDown, useFillBridge } from './fill-bridge';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const setup = useFillBridge();

describe('an outage', () => {
  test('of Temporal stops commits, and everything is delivered afterwards', async () => {
    const events = fillsOf(40, 5);
    await setup.topics.publishEvents(events);
    setup.delivery.before = temporalIsDown;
    const fillBridge = await setup.start({ parallelOrders: 4 });
    const { fillBridgeRetries } = fillBridge.metrics;
    await waitFor('several retries', async () => (await countOf(fillBridgeRetries)) >= 6);
    expect(await setup.topics.lagOf(setup.groupId)).toBe(events.length);
    expect(await countOf(fillBridgeRetries, { cause: 'temporal' })).toBeGreaterThanOrEqual(6);
    await expect(fillBridge.consumer.check()).resolves.toBeUndefined();

    setup.delivery.before = () => undefined;
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds().toSorted()).toEqual(idsOf(events).toSorted());
    expect(fillBridge.fatal).toEqual([]);
  });

  test('of Temporal does not cause an attempt for every order with each retry', async () => {
    await setup.topics.publishEvents(fillsOf(300, 1));
    setup.delivery.before = temporalIsDown;
    const fillBridge = await setup.start({ parallelOrders: 4 });
    const { fillBridgeRetries } = fillBridge.metrics;
    await waitFor('several retries', async () => (await countOf(fillBridgeRetries)) >= 3);
    const retries = await countOf(fillBridgeRetries);
    // A slice ends after four failures, with up to four more deliveries in progress. Each of the three partitions may be
    // in the middle of a slice.
    expect(setup.delivery.attempts).toBeLessThanOrEqual((retries + 3) * 8);
  });

  test.each([
    ['is missing', 'alter database NAME rename to NAME_away', 'alter database NAME_away rename to NAME'],
    [
      'allows no connections',
      'alter database NAME allow_connections false',
      'alter database NAME allow_connections true',
    ],
  ])('in which the database %s is waited out', async (_, begin, end) => {
    const database = await createTestDatabase();
    const name = new URL(database.url).pathname.slice(1);
    await setup.pool.query('select pg_terminate_backend(pid) from pg_stat_activity where datname = $1', [
      name,
    ]);
    await setup.pool.query(begin.replaceAll('NAME', name));
    const events = fillsOf(1, 1);
    await setup.topics.publishEvents(events);
    const fillBridge = await setup.start({ pool: database.pool });
    const { metrics, fatal } = fillBridge;
    await waitFor('retries', async () => fatal.length + (await countOf(metrics.fillBridgeRetries)) >= 2);
    await setup.pool.query(end.replaceAll('NAME', name));
    expect(fatal).toEqual([]);
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds()).toEqual(idsOf(events));
    await fillBridge.stop();
    await database.drop();
  });

  test('of PostgreSQL does not let the pause grow to that of a failing order', async () => {
    await setup.topics.publishEvents(fillsOf(1, 1));
    const { metrics, fatal } = await setup.start({
      maxBackoffMs: 3_600_000,
      timings: { outageBackoffMs: 100 },
      wrapPorts: (ports) => ({
        ...ports,
        findAlreadyHandled: () => Promise.reject(new Error('Connection terminated')),
      }),
    });
    // With doubling pauses, they would take seven minutes.
    await waitFor('12 retries', async () => (await countOf(metrics.fillBridgeRetries)) >= 12);
    expect(fatal).toEqual([]);
  });

  test('of PostgreSQL stops deliveries and commits, and everything is delivered afterwards', async () => {
    const events = fillsOf(10, 5);
    await setup.topics.publishEvents(events);
    const server = createServer((socket) => socket.once('data', () => socket.end()));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const brokenPool = createPool(
      {
        connectionString: `postgres://nobody@127.0.0.1:${(server.address() as AddressInfo).port}/none`,
        size: 1,
        statementTimeoutMs: 500,
        connectTimeoutMs: 500,
        applicationName: 'test',
      },
      silentLogger(),
    );
    let isDown = true;
    const fillBridge = await setup.start({
      wrapPorts: (ports) => ({
        ...ports,
        findAlreadyHandled: (executions) =>
          isDown ? findAlreadyHandled(brokenPool, executions) : ports.findAlreadyHandled(executions),
      }),
    });
    await waitFor(
      'several retries',
      async () => (await countOf(fillBridge.metrics.fillBridgeRetries, { cause: 'postgresql' })) >= 4,
    );
    expect(setup.delivery.attempts).toBe(0);
    expect(await setup.topics.lagOf(setup.groupId)).toBe(events.length);
    isDown = false;
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds().toSorted()).toEqual(idsOf(events).toSorted());
    expect(fillBridge.fatal).toEqual([]);
    await brokenPool.end();
    await new Promise((resolve) => server.close(resolve));
  });
});

test('an order that fails delays no other order and causes no duplicate deliveries', async () => {
  const events = fillsOf(12, 10);
  await setup.topics.publishEvents(events);
  let failures = 0;
  setup.delivery.before = ({ key }) => {
    if (key.clientOrderId !== 'order-0' || failures >= 5) return;
    failures += 1;
    temporalIsDown();
  };
  const fillBridge = await setup.start();
  await waitFor('the other orders', () => setup.delivery.executionIds().length >= 110);
  await setup.everythingCommitted();
  expect(failures).toBe(5);
  for (let order = 0; order < 12; order += 1) {
    const expected = idsOf(events, `order-${order}`);
    expect(setup.delivery.executionIds(`order-${order}`)).toEqual(expected);
  }
  const { fillBridgeMessages, duplicateExecutions } = fillBridge.metrics;
  expect(await countOf(fillBridgeMessages, { verdict: 'delivered' })).toBe(events.length);
  expect(await countOf(duplicateExecutions)).toBe(0);
});

test.each([
  // kafkajs would silently stop after the first and retry the second forever.
  new TypeError('a programming error'),
  new Error('something unexpected'),
])('an error that a retry cannot fix ends the process: %s', async (error) => {
  await setup.topics.publishEvents(fillsOf(1, 1));
  setup.delivery.before = () => {
    throw error;
  };
  const fillBridge = await setup.start();
  await waitFor('the fatal error', () => fillBridge.fatal.length > 0);
  expect(fillBridge.fatal[0]).toBe(error);
  expect(await setup.topics.lagOf(setup.groupId)).toBe(1);
});

test('an error after which kafkajs gives up only restarts the consumer', async () => {
  const events = fillsOf(3, 2);
  await setup.topics.publishEvents(events);
  let failures = 0;
  const fillBridge = await setup.start({
    wrapPorts: (ports) => ({
      ...ports,
      findAlreadyHandled: (executions) => {
        failures += 1;
        // For example, a broker that has just started knows no coordinator yet.
        if (failures === 1) throw new KafkaJSNonRetriableError('Failed to find group coordinator');
        return ports.findAlreadyHandled(executions);
      },
    }),
  });
  await setup.everythingCommitted();
  expect(new Set(setup.delivery.executionIds())).toEqual(new Set(idsOf(events)));
  expect(fillBridge.fatal).toEqual([]);
});

describe('group membership', () => {
  test('two consumers deliver everything in sequence while one of them leaves', async () => {
    const events = fillsOf(30, 100);
    setup.delivery.before = () => new Promise((resolve) => setTimeout(resolve, 5));
    const [leaving, staying] = [
      await setup.start({ parallelOrders: 4 }),
      await setup.start({ parallelOrders: 4 }),
    ];
    await setup.topics.publishEvents(events);
    await waitFor('some deliveries', () => setup.delivery.executionIds().length > 300);
    await leaving.stop();
    await setup.everythingCommitted();
    expect(staying.fatal).toEqual([]);
    for (let order = 0; order < 30; order += 1) {
      const expected = idsOf(events, `order-${order}`);
      expect([...new Set(setup.delivery.executionIds(`order-${order}`))]).toEqual(expected);
    }
  });

  test('a stop completes and commits the deliveries in progress and starts no new ones', async () => {
    const events = fillsOf(50, 1);
    await setup.topics.publishEvents(events);
    let release: () => void = () => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    setup.delivery.before = () => released;
    const fillBridge = await setup.start({ parallelOrders: 2 });
    await waitFor('a delivery in progress', () => setup.delivery.attempts >= 2);
    const stopped = fillBridge.stop();
    release();
    await stopped;
    expect(setup.delivery.attempts).toBeLessThan(10);
    expect(setup.delivery.accepted.length).toBe(setup.delivery.attempts);
    expect(await setup.topics.lagOf(setup.groupId)).toBeLessThan(events.length);

    await setup.start();
    await setup.everythingCommitted();
    expect([...new Set(setup.delivery.executionIds())].toSorted()).toEqual(idsOf(events).toSorted());
  });

  test('a stopped consumer fails its readiness check', async () => {
    const fillBridge = await setup.start();
    await expect(fillBridge.consumer.check()).resolves.toBeUndefined();
    await fillBridge.stop();
    await expect(fillBridge.consumer.check()).rejects.toThrow(setup.groupId);
  });

  test('partitions that were added while no fill-bridge was running are read after a restart', async () => {
    await setup.topics.publishEvents(fillsOf(5, 2));
    const first = await setup.start();
    await setup.everythingCommitted();
    await first.stop();
    await setup.topics.admin.createPartitions({
      topicPartitions: [{ topic: setup.topics.names.executions, count: 5 }],
    });
    await setup.start();
    const events = fillsOf(40, 1);
    await setup.topics.publishEvents(events);
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds()).toEqual(expect.arrayContaining(idsOf(events)));
  });
});
