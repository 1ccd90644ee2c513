// runs: system, waiting
import { randomUUID } from 'node:crypto';
import { ConfigResourceTypes } from 'kafkajs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { claimExecutions } from '../../src/db/executions/dedup';
import { parseExecution } from '../../src/kafka/parse-execution';
import { aMessage, anAcknowledgement, anEvent } from '../support/execution-events';
import { waitFor } from '../support/wait-for';
import { countOf, fillsOf, idsOf, newGroupId, useFillBridge } from './fill-bridge';

const Broker = jest.requireActual<{ prototype: Record<string, () => unknown> }>('kafkajs/src/broker');

const setup = useFillBridge();

/** Inserts dedup rows as applyExecutions does. */
async function markProcessed(events: readonly ExecutionEvent[]): Promise<void> {
  const executions = events.map((event) => {
    const parsed = parseExecution(aMessage(event));
    if (parsed.kind !== 'execution') throw new Error(JSON.stringify(parsed));
    return parsed;
  });
  const connection = await setup.pool.connect();
  await claimExecutions(connection, executions);
  connection.release();
}

async function quarantined() {
  const { rows } = await setup.pool.query<{
    detail: string;
    payload: string;
    execution_id: string | null;
    topic_offset: string;
    times_seen: number;
  }>('select * from quarantined_events where topic = $1 order by topic_partition, topic_offset', [
    setup.topics.names.executions,
  ]);
  return rows;
}

describe('deliveries', () => {
  test('executions reach their orders in sequence before the offsets are committed', async () => {
    const events = fillsOf(20, 15);
    await setup.topics.publishEvents(events);
    await setup.start();
    await setup.everythingCommitted();
    for (let order = 0; order < 20; order += 1) {
      const expected = idsOf(events, `order-${order}`);
      expect(setup.delivery.executionIds(`order-${order}`)).toEqual(expected);
    }
  });

  test('many executions of one order are split into signals and stay in sequence', async () => {
    const events = fillsOf(1, 2_500);
    await setup.topics.publishEvents(events);
    await setup.start();
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds('order-0')).toEqual(idsOf(events));
    expect(Math.max(...setup.delivery.accepted.map(({ executions }) => executions.length))).toBe(100);
  });

  test('duplicates within the topic are dropped and counted', async () => {
    const events = fillsOf(2, 3);
    await setup.topics.publishEvents([...events, ...events, ...events]);
    const fillBridge = await setup.start();
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds().toSorted()).toEqual(idsOf(events).toSorted());
    expect(await countOf(fillBridge.metrics.duplicateExecutions, { source: 'SIM', type: 'FILL' })).toBe(12);
  });

  test('a batch needs one request to see that the topic is still the same', async () => {
    const BATCHES = 10;
    await setup.start({ timings: { heartbeatIntervalMs: 9_000, offsetCheckMs: 600_000 } });
    const [first, ...events] = fillsOf(1, BATCHES + 1);
    const deliver = async (event: ExecutionEvent) => {
      await setup.topics.publishEvents([event]);
      await waitFor('the delivery', () => setup.delivery.executionIds().includes(event.executionId));
    };
    await deliver(first!);
    const names = ['findGroupCoordinator', 'offsetFetch'];
    const requests = names.map((name) => jest.spyOn(Broker.prototype, name));
    try {
      for (const event of events) await deliver(event);
      const [lookUps, fetches] = requests.map(({ mock }) => mock.calls.length);
      // Only the check at a heartbeat looks for the coordinator.
      expect(lookUps).toBeLessThan(BATCHES / 2);
      expect(Math.abs(fetches! - lookUps! - BATCHES)).toBeLessThanOrEqual(1);
    } finally {
      for (const request of requests) request.mockRestore();
    }
  });

  test('a known id with different content is delivered, so that the transaction can detect the conflict', async () => {
    const [event] = fillsOf(1, 1) as [ExecutionEvent];
    await markProcessed([event]);
    await setup.topics.publishEvents([event, { ...event, price: '99' }]);
    await setup.start();
    await setup.everythingCommitted();
    expect(setup.delivery.accepted.flatMap(({ executions }) => executions.map(({ price }) => price))).toEqual(
      ['99'],
    );
  });

  test('a replay of the whole topic by a new group delivers nothing and counts every event as a duplicate', async () => {
    const events = fillsOf(30, 40);
    await setup.topics.publishEvents(events);
    await setup.start();
    await setup.everythingCommitted();
    await markProcessed(events);
    const delivered = setup.delivery.accepted.length;

    const groupId = newGroupId();
    const fillBridge = await setup.start({ groupId });
    await setup.everythingCommitted(groupId);
    expect(setup.delivery.accepted.length).toBe(delivered);
    expect(await countOf(fillBridge.metrics.duplicateExecutions)).toBe(events.length);
    expect(await countOf(fillBridge.metrics.fillBridgeMessages, { verdict: 'duplicate' })).toBe(
      events.length,
    );
  });
});

describe('malformed messages', () => {
  test('go to the quarantine and to the dead-letter topic, and the next message is delivered', async () => {
    const [event] = fillsOf(1, 1) as [ExecutionEvent];
    const key = aMessage(event).key;
    await setup.topics.publish([
      { key, value: JSON.stringify({ ...event, quantity: 1 }), headers: { origin: 'adapter-7' } },
      aMessage(event),
    ]);
    const fillBridge = await setup.start();
    await setup.everythingCommitted();

    expect(setup.delivery.executionIds()).toEqual([event.executionId]);
    expect(await quarantined()).toEqual([
      expect.objectContaining({
        reason: 'malformed',
        detail: expect.stringContaining('quantity must be a decimal string') as string,
        payload: JSON.stringify({ ...event, quantity: 1 }),
        account_id: event.accountId,
        execution_id: event.executionId,
        times_seen: 1,
      }),
    ]);
    const [letter] = await setup.topics.read(setup.topics.names.deadLetters, 1);
    expect(letter?.key).toEqual(key);
    expect(letter?.value?.toString()).toBe(JSON.stringify({ ...event, quantity: 1 }));
    const headers = Object.entries(letter?.headers ?? {}).map(([name, value]) => [name, String(value)]);
    expect(Object.fromEntries(headers)).toEqual({
      origin: 'adapter-7',
      'tekil-reason': expect.stringContaining('quantity must be a decimal string') as string,
      'tekil-source-topic': setup.topics.names.executions,
      'tekil-source-partition': expect.stringMatching(/^[0-2]$/) as string,
      'tekil-source-offset': '0',
    });
    expect(await countOf(fillBridge.metrics.quarantinedEvents, { reason: 'malformed' })).toBe(1);
  });

  test('of every kind are set aside without delaying the next message', async () => {
    await setup.topics.admin.alterConfigs({
      validateOnly: false,
      resources: [
        {
          type: ConfigResourceTypes.TOPIC,
          name: setup.topics.names.executions,
          configEntries: [{ name: 'max.message.bytes', value: '20000000' }],
        },
      ],
    });
    const event = anEvent({ clientOrderId: `h-${randomUUID()}`, executionId: randomUUID() });
    const { key, value } = aMessage(event);
    const hostile = [
      { key, value: null },
      { key: null, value },
      { key: Buffer.alloc(0), value },
      { key, value: Buffer.alloc(0) },
      { key, value: Buffer.from([0xff, 0xfe, 0x00, 0x7b]) },
      { key, value: Buffer.from('{"a\0b":1}') },
      { key, value: Buffer.from(JSON.stringify({ ...event, 'x\0\ud800': 1, source: 'S\0\udc00' })) },
      { key, value: Buffer.from('['.repeat(200_000)) },
      { key, value: Buffer.from('[1,"two",null]') },
      { key: Buffer.from([0xff, 0x00]), value },
      { key, value: Buffer.from(JSON.stringify({ ...event, reason: 'x'.repeat(5_000_000) })) },
    ];
    for (const message of hostile) await setup.topics.publish([message]);
    await setup.topics.publish([aMessage(event)]);
    const fillBridge = await setup.start();
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds()).toEqual([event.executionId]);
    expect(fillBridge.fatal).toEqual([]);
    expect((await quarantined()).length).toBe(hostile.length);
    const letters = await setup.topics.read(setup.topics.names.deadLetters, hostile.length);
    expect(letters.map((letter) => letter.value?.length ?? 0).toSorted((a, b) => a - b)).toEqual(
      hostile.map((message) => message.value?.length ?? 0).toSorted((a, b) => a - b),
    );
  });

  test('are truncated if the dead-letter topic refuses them as too large', async () => {
    await setup.topics.admin.alterConfigs({
      validateOnly: false,
      resources: [
        {
          type: ConfigResourceTypes.TOPIC,
          name: setup.topics.names.deadLetters,
          configEntries: [{ name: 'max.message.bytes', value: '200000' }],
        },
      ],
    });
    const event = anEvent({ clientOrderId: `h-${randomUUID()}`, executionId: randomUUID() });
    const value = Buffer.from('x'.repeat(500_000));
    await setup.topics.publish([{ key: aMessage(event).key, value }, aMessage(event)]);
    await setup.start();
    await setup.everythingCommitted();
    const [letter] = await setup.topics.read(setup.topics.names.deadLetters, 1);
    expect(letter?.value?.length).toBe(65_536);
    expect(String(letter?.headers?.['tekil-original-bytes'])).toBe('500000');
    expect(setup.delivery.executionIds()).toEqual([event.executionId]);
  });

  test('are counted again if the same content arrives again, but not if the topic is read again', async () => {
    const event = anEvent({ executionId: randomUUID() });
    const message = { key: aMessage(event).key, value: JSON.stringify({ ...event, side: 'long' }) };
    await setup.topics.publish([message, message]);
    await setup.topics.publish([message]);
    await setup.start();
    await setup.everythingCommitted();
    expect(await quarantined()).toEqual([expect.objectContaining({ times_seen: 3, topic_offset: '2' })]);

    const groupId = newGroupId();
    await setup.start({ groupId });
    await setup.everythingCommitted(groupId);
    expect(await quarantined()).toEqual([expect.objectContaining({ times_seen: 3 })]);
  });
});

test('a NEW event and a fill with the same id are two executions', async () => {
  const [fill] = fillsOf(1, 1) as [ExecutionEvent];
  const { accountId, clientOrderId, executionId } = fill;
  await setup.topics.publishEvents([anAcknowledgement({ accountId, clientOrderId, executionId }), fill]);
  await setup.start();
  await setup.everythingCommitted();
  expect(setup.delivery.accepted.flatMap(({ executions }) => executions.map(({ type }) => type))).toEqual([
    'NEW',
    'FILL',
  ]);
});
