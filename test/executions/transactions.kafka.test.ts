import { randomUUID } from 'node:crypto';
import { Partitioners, type Message, type Producer } from 'kafkajs';
import { findMovementOffsets } from '../../src/db/money/movement-offsets';
import { issueApiKey } from '../../src/db/operators/api-keys';
import { startMovementConsumer } from '../../src/fill-bridge/movement-consumer';
import { withConsumer } from '../../src/kafka/connections';
import { readConsumerLag } from '../../src/kafka/consumer-lag';
import { fetchRanges } from '../../src/kafka/topic-reader';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { connectMovementPorts } from '../../src/services/fill-bridge';
import { TESTER } from '../support/author';
import { aMessage, anEvent } from '../support/execution-events';
import { temporalIsDown, useFillBridge } from './fill-bridge';
import { waitFor } from '../support/wait-for';

const setup = useFillBridge();
const producers: Producer[] = [];

afterEach(() => Promise.all(producers.splice(0).map((producer) => producer.disconnect())));

/** A producer that writes to partition 0. Each call begins a transaction, and returns a function that ends it. */
async function aProducer(topic = setup.topics.names.executions) {
  const producer = setup.topics.kafka.producer({
    transactionalId: randomUUID(),
    idempotent: true,
    createPartitioner: Partitioners.DefaultPartitioner,
    retry: { retries: 60, initialRetryTime: 20, maxRetryTime: 1_000 },
  });
  producers.push(producer);
  await producer.connect();
  return async (message: Message) => {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ ...message, partition: 0 }] });
    return (outcome: 'commit' | 'abort') => transaction[outcome]();
  };
}

const aFill = (executionId: string) => aMessage(anEvent({ executionId }));

function aFee(movementId: string, amount: string) {
  const fee = { source: 'SIM', accountId: 'acme', kind: 'FEE', revision: 1, currency: 'USD' };
  return {
    key: 'acme',
    value: JSON.stringify({ ...fee, movementId, amount, occurredAt: '2026-03-14T09:26:53Z' }),
  };
}

/** The broker writes a marker after it has answered the producer. */
function awaitOffsets(count: number, topic = setup.topics.names.executions) {
  return waitFor(`${count} offsets`, async () =>
    (await fetchRanges(setup.topics.admin, topic)).some(({ end }) => end === count),
  );
}

async function committedOffset(topic = setup.topics.names.executions) {
  const lags = await readConsumerLag(setup.topics.admin, topic, setup.groupId);
  return Number(lags.find(({ partition }) => partition === 0)?.committed);
}

test.each([
  ['first', [0, 1]],
  ['second', [1, 0]],
])('two aborted fills are not delivered if the %s one aborts first', async (_first, sequence) => {
  const [a, b] = await Promise.all([aProducer(), aProducer()]);
  const ends = [await a(aFill('aborted-a')), await b(aFill('aborted-b'))];
  for (const index of sequence) await ends[index]!('abort');
  await (
    await a(aFill('real'))
  )('commit');
  await awaitOffsets(6);
  await setup.start();
  await setup.everythingCommitted();
  expect(setup.delivery.executionIds()).toEqual(['real']);
});

test('producers that have aborted together deliver only what they commit afterwards', async () => {
  const all = await Promise.all(Array.from({ length: 4 }, () => aProducer()));
  const ends = [];
  for (const [index, producer] of all.entries()) ends.push(await producer(aFill(`aborted-${index}`)));
  for (const end of ends.toReversed()) await end('abort');
  for (const [index, producer] of all.entries()) await (await producer(aFill(`real-${index}`)))('commit');
  await awaitOffsets(16);
  await setup.start();
  await setup.everythingCommitted();
  expect(setup.delivery.executionIds()).toEqual(['real-0', 'real-1', 'real-2', 'real-3']);
});

test('an aborted fill at the end of a partition leaves no lag', async () => {
  await setup.start();
  const end = await (await aProducer())(aFill('aborted'));
  await end('abort');
  await waitFor('the commit', async () => (await committedOffset()) === 2);
  expect(setup.delivery.attempts).toBe(0);
});

test('an aborted fill commits nothing past a fill that waits', async () => {
  setup.delivery.before = temporalIsDown;
  const bridge = await setup.start();
  const producer = await aProducer();
  await (
    await producer(aFill('real'))
  )('commit');
  await waitFor('an attempt', () => setup.delivery.attempts > 0);
  await (
    await producer(aFill('aborted'))
  )('abort');
  await awaitOffsets(4);
  const { attempts } = setup.delivery;
  await waitFor('further attempts', () => setup.delivery.attempts > attempts + 1);
  await bridge.stop();
  expect(await committedOffset()).toBe(0);
  setup.delivery.before = () => undefined;
  await setup.start();
  await setup.everythingCommitted();
  expect(setup.delivery.executionIds()).toEqual(['real']);
});

test('aborted fees are not posted, and a recovery finds their offsets accounted for', async () => {
  const { pool, groupId, topics } = setup;
  const topic = topics.names.movements;
  await issueApiKey(pool, { accountId: 'acme', scope: 'trade' }, TESTER);
  const [a, b] = await Promise.all([aProducer(topic), aProducer(topic)]);
  await (
    await a(aFee('real', '-1'))
  )('commit');
  const ends = [await a(aFee('aborted-a', '-20')), await b(aFee('aborted-b', '-40'))];
  for (const end of ends.toReversed()) await end('abort');
  await awaitOffsets(6, topic);
  const options = { topic, groupId, parallelOrders: 1, maxBackoffMs: 200, timings: { fetchWaitMs: 100 } };
  const ports = connectMovementPorts(pool);
  const consumer = startMovementConsumer(topics.kafka, ports, options, createMetrics(), silentLogger());
  try {
    await waitFor('the commit', async () => (await committedOffset(topic)) === 6);
  } finally {
    await consumer.stop();
  }
  const { rows } = await pool.query('select trim_scale(balance)::text as balance from balances');
  expect(rows).toEqual([{ balance: '-1' }]);
  expect(await findMovementOffsets(pool, topic)).toEqual(new Map([[0, 6]]));
});

test("another consumer in an adapter's process gets no batch without messages", async () => {
  const end = await (await aProducer())(aFill('aborted'));
  await end('abort');
  const eachBatch = jest.fn();
  await withConsumer(
    setup.topics.kafka,
    { groupId: setup.groupId, maxWaitTimeInMs: 100 },
    async (consumer) => {
      let lastOffset = '';
      consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => (lastOffset = payload.lastOffset));
      await consumer.subscribe({ topics: [setup.topics.names.executions], fromBeginning: true });
      await consumer.run({ eachBatch });
      await waitFor('the marker', () => lastOffset === '1');
    },
  );
  expect(eachBatch).not.toHaveBeenCalled();
});
