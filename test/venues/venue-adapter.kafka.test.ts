// runs: system, waiting
import { randomUUID } from 'node:crypto';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { Execution } from '../../src/domain/execution';
import { readMovements } from '../../src/kafka/parse-movement';
import { createAcknowledgedProducer, type AcknowledgedProducer } from '../../src/kafka/producers';
import { silentLogger } from '../../src/platform/logger';
import {
  NotSentError,
  startVenueAdapter,
  type IdentifiedCommand,
  type VenueAdapter,
  type VenueAdapterOptions,
} from '../../src/venues/kit';
import { DEFAULT_ID_FORMAT, orderId } from '../../src/venues/kit/order-ids';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

let topics: TestTopics;
let database: TestDatabase;
let producer: AcknowledgedProducer;
let listener: Awaited<ReturnType<TestTopics['listen']>>;

beforeAll(async () => {
  [topics, database] = await Promise.all([createTestTopics(), createEmptyDatabase()]);
  producer = createAcknowledgedProducer(topics.kafka, 10_000);
  listener = await topics.listen(topics.names.executions);
});
afterAll(async () => {
  await listener.stop();
  await producer.close();
  await Promise.all([topics.drop(), database.drop()]);
});

type Send = VenueAdapterOptions['send'];
type Settings = Partial<VenueAdapterOptions> & { executionTopic?: string };

/** A venue whose answer "unknown order" can be acted on. */
const RELIABLE = { refusesRepeatedIds: true, remembersEndedOrders: true, maxEntryDelayMs: 0 };

const running: VenueAdapter[] = [];
afterEach(async () => {
  for (const adapter of running.splice(0)) await adapter.stop();
});

/** Starts an adapter whose venue answers each command with `send`. */
async function startAdapter(groupId: string, send: Send, { executionTopic, ...declared }: Settings = {}) {
  const sent: IdentifiedCommand[] = [];
  const adapter = await startVenueAdapter({
    ...declared,
    exclusive: false,
    source: 'TEST',
    groupId,
    databaseUrl: database.url,
    kafka: {
      brokers: topics.brokers,
      topicPrefix: topics.prefix,
      ...(executionTopic === undefined ? {} : { executionTopic }),
    },
    send: (command, report) => {
      // Adapters of other tests read the same commands.
      if (!command.clientOrderId.startsWith(groupId)) return Promise.resolve();
      sent.push(command);
      return send(command, report);
    },
    logger: silentLogger(),
    onFatal: fail,
  });
  const stop = async (): Promise<void> => {
    running.splice(running.indexOf(adapter), 1);
    await adapter.stop();
  };
  running.push(adapter);
  return { ...adapter, stop, sent, names: () => sent.map(({ command }) => command) };
}

function fail(error: unknown): void {
  throw new Error('the adapter could not continue', { cause: error });
}

/** A new consumer group, and an order that belongs to it. */
function setup(change: Partial<VenueCommand> = {}) {
  const groupId = `g${randomUUID().slice(0, 8)}`;
  const order = aCommand({ clientOrderId: `${groupId}-1`, ...change });
  const textsOf = ({ clientOrderId } = order) =>
    listener.messages.map(({ value }) => String(value)).filter((text) => text.includes(clientOrderId));
  const executionsOf = (of = order) => textsOf(of).map((text) => JSON.parse(text) as Execution);
  const awaitExecutions = (count: number, of = order) =>
    waitFor(`${count} executions of ${of.clientOrderId}`, () => {
      const executions = executionsOf(of);
      return executions.length >= count && executions;
    });
  return { groupId, order, textsOf, executionsOf, awaitExecutions };
}

const publish = (...commands: readonly VenueCommand[]) =>
  producer.send(
    topics.names.venueCommands,
    commands.map((command) => ({
      key: `order:${command.accountId}:${command.clientOrderId}`,
      value: JSON.stringify(command),
    })),
  );

/** Fills every order, and knows nothing when it is asked. */
const fillAll: Send = async ({ id, command, quantity }, report) => {
  if (command === 'NEW_ORDER') {
    const fill = { id, type: 'FILL', executionId: `F-${id}`, quantity, price: '1.0845' } as const;
    await report([{ id, type: 'NEW' }, fill]);
  }
  if (command === 'STATUS_REQUEST') await report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN' }]);
};

const typesOf = (executions: readonly Execution[]) => executions.map(({ type }) => type);

describe('a venue adapter on the kit', () => {
  test('sends an order once, also after a restart, and repeats everything when it is asked', async () => {
    const { groupId, order, textsOf, awaitExecutions } = setup();
    const first = await startAdapter(groupId, fillAll);
    await publish(order, order);
    await awaitExecutions(2);
    await first.stop();
    const second = await startAdapter(groupId, fillAll);
    // Operators ask with random numbers, and a lower one isn't older.
    await publish(
      order,
      { ...order, command: 'STATUS_REQUEST', attempt: 634_901_221 },
      { ...order, command: 'STATUS_REQUEST', attempt: 1 },
    );
    const executions = await awaitExecutions(6);
    expect(first.names()).toEqual(['NEW_ORDER']);
    expect(second.names()).toEqual(['STATUS_REQUEST', 'STATUS_REQUEST']);
    expect(new Set(textsOf()).size).toBe(4);
    const answers = executions.filter(({ type }) => type === 'STATUS');
    expect(answers.map(({ attempt, orderStatus }) => [attempt, orderStatus])).toEqual([
      [634_901_221, 'FILLED'],
      [1, 'FILLED'],
    ]);
  });

  test('does not send a command after its sendBy, and says so', async () => {
    const { groupId, order, awaitExecutions } = setup({ sendBy: '2026-03-14T09:26:53Z' });
    const adapter = await startAdapter(groupId, fillAll);
    await publish(order, { ...order, command: 'CANCEL' }, { ...order, command: 'REPLACE', attempt: 3 });
    const executions = await awaitExecutions(3);
    expect(adapter.sent).toEqual([]);
    expect(executions.map(({ type, attempt }) => [type, attempt])).toEqual([
      ['EXPIRED', undefined],
      ['CANCEL_REJECTED', 1],
      ['REPLACE_REJECTED', 3],
    ]);
  });

  test('leaves late commands from before its journal to the venue', async () => {
    const { groupId, order, executionsOf, awaitExecutions } = setup({ sendBy: '2026-03-14T09:26:53Z' });
    await publish(order);
    await startAdapter(groupId, fillAll);
    const later = { ...order, clientOrderId: `${groupId}-2` };
    await publish(later);
    await awaitExecutions(1, later);
    expect(executionsOf()).toEqual([]);
  });

  test('tries again if a command was not sent, but never if that is unknown', async () => {
    const { groupId, order, executionsOf, awaitExecutions } = setup();
    const lost = { ...order, clientOrderId: `${groupId}-lost` };
    const adapter = await startAdapter(groupId, (command, report) => {
      if (command.clientOrderId === lost.clientOrderId) throw new Error('the connection was lost');
      if (adapter.sent.filter(({ id }) => id === command.id).length < 3)
        throw new NotSentError('no connection');
      return fillAll(command, report);
    });
    await publish(lost, order);
    await awaitExecutions(2);
    expect(adapter.sent.filter(({ clientOrderId }) => clientOrderId === lost.clientOrderId)).toHaveLength(1);
    expect(executionsOf(lost)).toEqual([]);
  });

  test('asks after a restart about orders without a report, and sends those that a venue which refuses repeated ids does not know', async () => {
    const { groupId, order, awaitExecutions } = setup();
    const arrived = { ...order, clientOrderId: `${groupId}-arrived` };
    const silent = await startAdapter(groupId, () => Promise.resolve());
    await publish(order, arrived);
    // The short deadline begins only when the adapter has joined its group.
    await waitFor('two orders', () => silent.sent.length === 2);
    const late = {
      ...order,
      clientOrderId: `${groupId}-late`,
      sendBy: new Date(Date.now() + 3_000).toISOString(),
    };
    await publish(late);
    await waitFor('three orders', () => silent.sent.length === 3);
    await silent.stop();
    await waitFor('the end of the late order', () => Date.now() > Date.parse(late.sendBy));
    const adapter = await startAdapter(
      groupId,
      async (command, report) => {
        if (command.clientOrderId !== arrived.clientOrderId) return fillAll(command, report);
        await report([
          { id: command.orderId, type: 'NEW' },
          { id: command.id, type: 'STATUS', orderStatus: 'LIVE' },
        ]);
      },
      RELIABLE,
    );
    expect(typesOf(await awaitExecutions(2))).toEqual(['NEW', 'FILL']);
    expect(typesOf(await awaitExecutions(1, arrived))).toEqual(['NEW']);
    const sentAgain = adapter.sent.filter(({ command }) => command === 'NEW_ORDER');
    expect(sentAgain.map(({ clientOrderId }) => clientOrderId)).toEqual([order.clientOrderId]);
    expect(typesOf(await awaitExecutions(1, late))).toEqual(['EXPIRED']);
  });

  test('sends an order again whenever such a venue has lost it, but not because of an older answer', async () => {
    const { groupId, order } = setup();
    const adapter = await startAdapter(groupId, () => Promise.resolve(), RELIABLE);
    await publish(order);
    const awaitOrders = (count: number) =>
      waitFor(
        `the order for the ${count}. time`,
        () => adapter.names().filter((name) => name === 'NEW_ORDER').length === count,
      );
    await awaitOrders(1);
    const id = adapter.sent[0]!.orderId;
    const lose = (askedAtMs?: number) =>
      adapter.report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN', askedAtMs }]);
    const sentByMs = Date.now();
    await waitFor('a later time', () => Date.now() > sentByMs);
    const firstMs = Date.now();
    await lose(firstMs);
    await awaitOrders(2);
    await lose(firstMs);
    await lose();
    // The commands of an order are sent in sequence, so this one follows whatever the old answers have caused.
    await publish({ ...order, command: 'STATUS_REQUEST' });
    await waitFor('the status request', () => adapter.names().includes('STATUS_REQUEST'));
    expect(adapter.names()).toEqual(['NEW_ORDER', 'NEW_ORDER', 'STATUS_REQUEST']);
    await lose(Date.now() + 1);
    await awaitOrders(3);
  });

  test('publishes in sequence what happened while Kafka refused it, also after a restart', async () => {
    const { groupId, order } = setup();
    const topic = `${topics.prefix}${groupId}`;
    const first = await startAdapter(groupId, fillAll, { executionTopic: topic });
    await publish(order);
    await waitFor('the fill in the journal', async () => {
      const { executions } = await first.historyOf(first.sent[0]!.orderId);
      return executions.length === 2;
    });
    await first.stop();
    await topics.admin.createTopics({ topics: [{ topic }], waitForLeaders: true });
    const second = await startAdapter(groupId, fillAll, { executionTopic: topic });
    const messages = await topics.read(topic, 2);
    expect(messages.map(({ value }) => (JSON.parse(String(value)) as Execution).type)).toEqual([
      'NEW',
      'FILL',
    ]);
    await second.stop();
    await topics.admin.deleteTopics({ topics: [topic] });
  });

  test('stores a repeated report once, and sets aside what it cannot publish', async () => {
    const { groupId, order, textsOf, awaitExecutions } = setup();
    const adapter = await startAdapter(groupId, fillAll);
    await publish(order);
    await awaitExecutions(2);
    const { id } = adapter.sent[0]!;
    const fill = { id, type: 'FILL', executionId: `F-${id}`, quantity: '10.0', price: '1.0845' } as const;
    await adapter.report([fill, { ...fill, executedAt: '2026-03-14T09:26:53Z' }]);
    await adapter.report(
      [
        { ...fill, id: 'a stranger' },
        { ...fill, executionId: undefined },
        { id, raw: 'x' },
      ],
      '7',
    );
    // The same id with another quantity is for Tekil to decide.
    await adapter.report([{ ...fill, quantity: '9' }]);
    expect(typesOf(await awaitExecutions(4))).toEqual(['NEW', 'FILL', 'SET_ASIDE', 'FILL']);
    expect(textsOf()).toHaveLength(4);
    const { rows } = await database.pool.query(
      `select fault, raw from ${groupId}.reports where event is null and statement is null order by number`,
    );
    expect(rows).toEqual([
      { fault: 'no command has the id "a stranger"', raw: expect.stringContaining('"10.0"') as string },
      {
        fault: 'executionId must be a string of 1 to 256 printable characters',
        raw: expect.stringContaining('"10.0"') as string,
      },
      { fault: null, raw: 'x' },
    ]);
    await adapter.stop();
    const restarted = await startAdapter(groupId, fillAll);
    expect(restarted.position).toBe('7');
  });

  test('publishes what was reported about an order before a command named it, as after a restore', async () => {
    const { groupId, order, awaitExecutions } = setup();
    const adapter = await startAdapter(groupId, ({ id }, report) =>
      report([{ id, type: 'STATUS', orderStatus: 'FILLED' }]),
    );
    const id = orderId(order, DEFAULT_ID_FORMAT);
    await adapter.report([{ id, type: 'FILL', executionId: `F-${id}`, quantity: '10', price: '1.0845' }]);
    await publish({ ...order, command: 'STATUS_REQUEST' });
    // The answer repeats the fill.
    expect(typesOf(await awaitExecutions(3))).toEqual(['FILL', 'FILL', 'STATUS']);
  });

  test('says whether the venue has dated a movement, so that only then its day is compared', async () => {
    const adapter = await startAdapter(setup().groupId, () => Promise.resolve());
    const { messages, stop } = await topics.listen(topics.names.movements);
    const swap = {
      accountId: 'acme',
      kind: 'FINANCING',
      movementId: '9',
      currency: 'USD',
      amount: '-5',
    } as const;
    await adapter.reportMovements([{ ...swap, occurredAt: new Date().toISOString() }, swap]);
    await waitFor('both movements', () => messages.length === 2);
    await stop();
    // However long Kafka has kept them waiting.
    for (const delayMs of [0, 60_000]) {
      const late = messages.map((each) => ({ ...each, timestamp: String(Number(each.timestamp) + delayMs) }));
      const { valid } = await readMovements({ topic: 'movements', partition: 0 }, late, jest.fn());
      expect(valid.map(({ movement }) => movement.isUndated)).toEqual([false, true]);
    }
  });

  test('waits until an earlier process with the same journal has ended', async () => {
    const { groupId, order, awaitExecutions } = setup();
    const first = await startAdapter(groupId, fillAll);
    let second: VenueAdapter | undefined;
    const starting = startAdapter(groupId, fillAll).then((adapter) => (second = adapter));
    await publish(order);
    await awaitExecutions(2);
    expect(second).toBeUndefined();
    await first.stop();
    await (await starting).stop();
  });
});

test("an adapter probes its journal's database under the journal's name", async () => {
  const names: string[] = [];
  const { schema } = await startAdapter(`probed-${randomUUID().slice(0, 8)}`, () => Promise.resolve(), {
    onProbe: ({ clockOffsetSeconds }) => names.push(...Object.keys(clockOffsetSeconds)),
  });
  expect(await waitFor('a result', () => names[0])).toContain(`${schema}@`);
});
