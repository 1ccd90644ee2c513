// runs: system
import { randomUUID } from 'node:crypto';
import { CompressionTypes } from 'kafkajs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { allowNullHeaders } from './null-headers';
import { aMessage, anEvent } from '../support/execution-events';
import { countOf, fillsOf, idsOf, useFillBridge } from './fill-bridge';
import { waitFor } from '../support/wait-for';

/** Setting 110 MB aside takes a busy machine much longer than anything else here. */
const MANY_MEGABYTES_TIMEOUT_MS = 90_000;

const setup = useFillBridge();

/** An event of a new order, and the same event as JSON with some fields changed. */
function aUniqueEvent(change: Readonly<Record<string, unknown>> = {}): {
  readonly event: ExecutionEvent;
  readonly text: string;
} {
  const event = anEvent({ clientOrderId: `h-${randomUUID()}`, executionId: randomUUID() });
  return { event, text: JSON.stringify({ ...event, ...change }) };
}

async function faultsOf(clientOrderId: string): Promise<{ detail: string; payload: string }[]> {
  const { rows } = await setup.pool.query<{ detail: string; payload: string }>(
    'select detail, payload from quarantined_events where client_order_id = $1 order by id',
    [clientOrderId],
  );
  return rows;
}

/** Changes that make an event malformed, with the expected fault. */
const MALFORMED: readonly (readonly [string, Readonly<Record<string, unknown>>, RegExp])[] = [
  ['an unknown field', { lastQty: '1' }, /lastQty/],
  ['a status report with a quantity', { type: 'SUSPENDED' }, /^type /],
  ['funding with a quantity', { type: 'FUNDING' }, /^type /],
  ['a restatement with a quantity', { type: 'RESTATED' }, /^type /],
  ['a NEW event with a quantity', { type: 'NEW' }, /quantity must be left out for type NEW/],
  ['a cancel with a quantity', { type: 'CANCELLED' }, /quantity must be left out for type CANCELLED/],
  ['a reject with a quantity', { type: 'REJECTED' }, /quantity must be left out for type REJECTED/],
  ['an expiry with a quantity', { type: 'EXPIRED' }, /quantity must be left out for type EXPIRED/],
  [
    'a bust with a quantity',
    { type: 'BUST', refExecutionId: 'E-0', price: undefined },
    /quantity must be left out for type BUST/,
  ],
  ['a fill with quantity zero', { quantity: '0.000' }, /quantity must be above zero/],
  ['a fill with a negative quantity', { quantity: '-5' }, /quantity must be above zero/],
  // https://github.com/nautechsystems/nautilus_trader/releases: a venue that leaves the trade id empty.
  ['an empty execution id', { executionId: '' }, /executionId must be 1 to 256 characters/],
  ['a time before 1970', { executedAt: '1969-12-31T23:59:59.999Z' }, /executedAt .* years 1970 to 9999/],
  ['a time after 9999', { executedAt: '+010000-01-01T00:00:00Z' }, /executedAt .* years 1970 to 9999/],
  ['a time that is after 9999 in UTC', { executedAt: '9999-12-31T23:30:00-01:00' }, /executedAt/],
  ['a time as milliseconds', { executedAt: 253_402_300_799_000 }, /executedAt/],
];

describe('malformed events', () => {
  test('are set aside with the reason, and the event after each of them is delivered', async () => {
    const sent = MALFORMED.map(([name, change, reason]) => ({ name, reason, ...aUniqueEvent(change) }));
    for (const { event, text } of sent) {
      await setup.topics.publish([{ key: aMessage(event).key, value: text }, aMessage(event)]);
    }
    const fillBridge = await setup.start();
    await setup.everythingCommitted();
    for (const { name, reason, event, text } of sent) {
      const faults = await faultsOf(event.clientOrderId);
      expect({ name, faults }).toEqual({
        name,
        faults: [{ detail: expect.stringMatching(reason) as string, payload: text }],
      });
    }
    const valid = idsOf(sent.map(({ event }) => event));
    expect(setup.delivery.executionIds().toSorted()).toEqual(valid.toSorted());
    expect(await countOf(fillBridge.metrics.quarantinedEvents, { reason: 'malformed' })).toBe(sent.length);
  });

  test('are set aside if their batch is too large when it is decompressed', async () => {
    const { event } = aUniqueEvent();
    const producer = setup.topics.kafka.producer();
    await producer.connect();
    await producer.send({
      topic: setup.topics.names.executions,
      compression: CompressionTypes.GZIP,
      messages: [{ key: aMessage(event).key, value: Buffer.alloc(150_000_000) }],
    });
    await producer.disconnect();
    await setup.topics.publish([aMessage(event)]);
    const fillBridge = await setup.start();
    await setup.everythingCommitted();
    const { rows } = await setup.pool.query<{ detail: string }>(
      `select detail from quarantined_events where detail like 'the batch%'`,
    );
    expect(rows).toEqual([{ detail: expect.stringMatching(/^the batch .* can't be read: /) as string }]);
    expect(setup.delivery.executionIds()).toEqual([event.executionId]);
    expect(fillBridge.fatal).toEqual([]);
  });

  test('are set aside with any headers that Kafka allows', async () => {
    const sent = ['empty', 'constructor', '__proto__', 'toString'].map((header) => ({
      header,
      ...aUniqueEvent({ type: 'SUSPENDED' }),
    }));
    const spy = allowNullHeaders();
    await setup.topics.publish(
      sent.map(({ header, event, text }) => ({
        key: aMessage(event).key,
        value: text,
        headers: Object.fromEntries([[header, header === 'empty' ? (null as unknown as string) : 'x']]),
      })),
    );
    spy.mockRestore();
    const { event } = aUniqueEvent();
    await setup.topics.publish([aMessage(event)]);
    await setup.start();
    await setup.everythingCommitted();
    for (const { event: malformed } of sent) expect(await faultsOf(malformed.clientOrderId)).toHaveLength(1);
    expect(setup.delivery.executionIds()).toEqual([event.executionId]);
  });

  test(
    'are set aside even if a small compressed batch expands to more than a broker accepts in one request',
    async () => {
      const { event } = aUniqueEvent();
      const { key } = aMessage(event);
      const junk = Buffer.alloc(1_000_000, 'x');
      const producer = setup.topics.kafka.producer();
      await producer.connect();
      const messages = [...Array.from({ length: 110 }, () => ({ key, value: junk })), aMessage(event)];
      await producer.send({
        topic: setup.topics.names.executions,
        compression: CompressionTypes.GZIP,
        messages,
      });
      await producer.disconnect();
      const fillBridge = await setup.start();
      await setup.everythingCommitted(undefined, MANY_MEGABYTES_TIMEOUT_MS);
      expect(setup.delivery.executionIds()).toEqual([event.executionId]);
      expect(await countOf(fillBridge.metrics.quarantinedEvents, { reason: 'malformed' })).toBe(110);
    },
    2 * MANY_MEGABYTES_TIMEOUT_MS,
  );

  test('keep every digit of an id above 2^53 that was sent as a JSON number', async () => {
    const { event, text } = aUniqueEvent();
    const asNumber = text.replace(JSON.stringify(event.executionId), '9007199254740993');
    await setup.topics.publish([
      { key: aMessage(event).key, value: asNumber },
      aMessage({ ...event, executionId: '9007199254740993' }),
    ]);
    await setup.start();
    await setup.everythingCommitted();
    const [fault] = await faultsOf(event.clientOrderId);
    expect(fault?.detail).toBe(
      'executionId must be a string; a JSON number is refused because ids above 2^53 lose digits when parsed',
    );
    expect(fault?.payload).toContain('"executionId":9007199254740993,');
    expect(setup.delivery.executionIds()).toEqual(['9007199254740993']);
  });
});

// https://github.com/hugodemenez/deltalytix/pull/507
test('copies of a fill with three spellings of the side are one fill', async () => {
  const { event } = aUniqueEvent();
  const copies = (['buy', 'BUY', '1'] as const).map((side) => ({ ...event, side }));
  await setup.topics.publishEvents(copies);
  const fillBridge = await setup.start();
  await setup.everythingCommitted();
  expect(setup.delivery.accepted.flatMap(({ executions }) => executions.map(({ side }) => side))).toEqual([
    'buy',
  ]);
  expect(await countOf(fillBridge.metrics.duplicateExecutions, { type: 'FILL' })).toBe(2);
});

test.each([['1970-01-01T00:00:00Z'], ['9999-12-31T23:59:59.999999999Z']])(
  'an execution with the time %s is delivered unchanged',
  async (executedAt) => {
    const { event } = aUniqueEvent();
    await setup.topics.publishEvents([{ ...event, executedAt }]);
    await setup.start();
    await setup.everythingCommitted();
    const executions = setup.delivery.accepted.flatMap((batch) => batch.executions);
    expect(executions.map((execution) => execution.executedAt)).toEqual([executedAt]);
  },
);

test('record timestamps of 1970 or 9999 from a producer do not affect the retention of the topic', async () => {
  const { event } = aUniqueEvent();
  const startedAt = Date.now();
  const message = aMessage(event);
  await setup.topics.publish([
    { ...message, timestamp: '0' },
    { ...message, timestamp: '253402300799999' },
  ]);
  await setup.start();
  await setup.everythingCommitted();
  expect(setup.delivery.executionIds()).toEqual([event.executionId]);
  const records = await setup.topics.read(setup.topics.names.executions, 2);
  for (const { timestamp } of records) {
    expect(Number(timestamp)).toBeGreaterThan(startedAt - 60_000);
    expect(Number(timestamp)).toBeLessThan(startedAt + 60_000);
  }
});

test('partitions that are added while the fill-bridge is running are read from their beginning', async () => {
  const before = fillsOf(20, 5);
  await setup.topics.publishEvents(before);
  const fillBridge = await setup.start();
  await setup.everythingCommitted();
  await setup.topics.admin.createPartitions({
    topicPartitions: [{ topic: setup.topics.names.executions, count: 7 }],
  });
  const after = fillsOf(60, 3);
  await waitFor('the new partitions', async () => {
    const offsets = await setup.topics.admin.fetchTopicOffsets(setup.topics.names.executions);
    return offsets.length === 7;
  });
  await publishToAllPartitions(after);
  await waitFor(
    'every event to be delivered',
    () => setup.delivery.executionIds().length === before.length + after.length,
  );
  expect(setup.delivery.executionIds().toSorted()).toEqual(idsOf([...before, ...after]).toSorted());
  await setup.everythingCommitted();
  expect(fillBridge.fatal).toEqual([]);
});

/** Publishes with a new producer, which knows the new partitions, and spreads the orders over all of them. */
async function publishToAllPartitions(events: readonly ExecutionEvent[]): Promise<void> {
  const producer = createAcknowledgedProducer(setup.topics.kafka, 10_000);
  const messages = events.map((event) => ({
    ...aMessage(event),
    partition: Number(event.clientOrderId.replace('order-', '')) % 7,
  }));
  try {
    await producer.send(setup.topics.names.executions, messages);
  } finally {
    await producer.close();
  }
}
