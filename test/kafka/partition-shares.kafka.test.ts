import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { Partitioners, type PartitionMetadata } from 'kafkajs';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { orderWorkflowId } from '../../src/domain/order';
import { createKafka } from '../../src/kafka/client';
import {
  createAcknowledgedProducer,
  halvingBatches,
  isCertainlyUnpublished,
} from '../../src/kafka/producers';
import type * as Sockets from '../../src/kafka/sockets';
import { readSince } from '../../src/kafka/topic-reader';
import { createVenueCommandProducer } from '../../src/kafka/venue-commands';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { aCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';

let mockSocket: (socket: Socket) => Socket = (socket) => socket;

jest.mock('../../src/kafka/sockets', () => {
  const actual = jest.requireActual<typeof Sockets>('../../src/kafka/sockets');
  const openSocket: typeof actual.openSocket = (...call) => mockSocket(actual.openSocket(...call));
  return { ...actual, openSocket };
});

const PARTITIONS = 3;
const MAX_BYTES = 4_096;
const NEVER_MS = 600_000;
const METADATA_REQUEST = 3;

const lifecycle = new Lifecycle(silentLogger());
let topics: TestTopics;
beforeAll(async () => {
  topics = await createTestTopics(1);
  lifecycle.started('topics', () => topics.drop());
});
afterEach(() => {
  mockSocket = (socket) => socket;
  jest.restoreAllMocks();
});
afterAll(() => lifecycle.stop());

/** Returns a command whose id begins with `name`, and which belongs to this partition. */
function commandFor(partition: number, name: string): VenueCommand {
  const partitionMetadata = Array.from({ length: PARTITIONS }, () => ({}) as PartitionMetadata);
  const partitionOf = (key: string) =>
    Partitioners.DefaultPartitioner()({ topic: '', partitionMetadata, message: { key, value: '' } });
  const candidates = Array.from({ length: 50 }, (_, n) => ({ ...aCommand(), clientOrderId: `${name}.${n}` }));
  return candidates.find((command) => partitionOf(orderWorkflowId(command)) === partition)!;
}

/** Holds back each request with a command named `held`, and all behind it on its connection, as a frozen leader does. */
function holdRequests(): Set<Socket> {
  const held = new Set<Socket>();
  mockSocket = (socket) => {
    const write = socket.write.bind(socket) as (...args: unknown[]) => boolean;
    socket.write = (data: Buffer, ...rest: unknown[]) => {
      if (data.includes('held.')) held.add(socket);
      return held.has(socket) || write(data, ...rest);
    };
    return socket;
  };
  return held;
}

const swapNames = (text: string): string =>
  text.replaceAll(/127\.0\.0\.1|localhost/g, (name) => (name === 'localhost' ? '127.0.0.1' : 'localhost'));

const realNow = performance.now.bind(performance);
function skipTime(ms: number): void {
  const aheadMs = performance.now() - realNow() + ms;
  jest.spyOn(performance, 'now').mockImplementation(() => realNow() + aheadMs);
}

const outcomeOf = (sending: Promise<void>) =>
  sending.then(
    () => 'written',
    (error: unknown) => (isCertainlyUnpublished(error) ? 'not written' : 'in doubt'),
  );

async function setup(timeoutMs = NEVER_MS) {
  const onAcknowledged = jest.fn();
  const topic = `${topics.prefix}${randomUUID()}`;
  const configEntries = [{ name: 'max.message.bytes', value: String(MAX_BYTES) }];
  await topics.admin.createTopics({
    waitForLeaders: false,
    topics: [{ topic, numPartitions: PARTITIONS, configEntries }],
  });
  await waitFor('the leaders', () => topics.admin.fetchTopicOffsets(topic));
  const kafka = createKafka(
    { brokers: topics.brokers, clientId: 'test', requestTimeoutMs: NEVER_MS },
    silentLogger(),
  );
  const producer = createVenueCommandProducer(
    kafka,
    { topicOf: () => topic, timeoutMs, onAcknowledged },
    createMetrics(),
  );
  lifecycle.started('producer', () => producer.close());
  return {
    topic,
    producer,
    onAcknowledged,
    publish: (partition: number, name: string, symbol = 'EURUSD') =>
      outcomeOf(producer.publish({ ...commandFor(partition, name), symbol })),
    /** The names on each partition. */
    read: async () => {
      const names = Array.from({ length: PARTITIONS }, (): string[] => []);
      await readSince(kafka, topic, '2000-01-01T00:00:00Z', (messages, partition) => {
        names[partition]!.push(...messages.map(({ key }) => String(key).replaceAll(/^.*:|\..*$/g, '')));
      });
      return names;
    },
  };
}

test('a partition that hangs and then fails neither holds up nor fails the commands of the others', async () => {
  const { publish, read } = await setup();
  const held = holdRequests();
  const [lost, ...others] = [publish(0, 'held'), publish(1, 'a'), publish(2, 'b')];
  const socket = await waitFor('the request', () => [...held][0]);
  const behind = publish(0, 'behind');
  expect(await Promise.all([...others, publish(1, 'next')])).toEqual(['written', 'written', 'written']);
  const meanwhile = publish(2, 'meanwhile');
  socket.destroy(new Error('read ECONNRESET'));
  expect(await Promise.all([lost, behind, meanwhile])).toEqual(['in doubt', 'written', 'written']);
  expect(await read()).toEqual([['behind'], ['a', 'next'], ['b', 'meanwhile']]);
}, 60_000);

test('a command whose time ends behind a silent request is not written, then or later', async () => {
  const { publish, read } = await setup(500);
  const held = holdRequests();
  await waitFor('the request', async () => (await publish(0, 'held')) === 'in doubt');
  expect(await publish(0, 'late')).toBe('not written');
  for (const socket of held) socket.destroy(new Error('read ECONNRESET'));
  await waitFor('the partition', async () => (await publish(0, 'next')) === 'written');
  expect(new Set((await read())[0])).toEqual(new Set(['next']));
});

test('an acknowledgement that comes after the time limit is still noted', async () => {
  const { publish, onAcknowledged } = await setup(500);
  const held: (() => void)[] = [];
  mockSocket = (socket) => {
    const write = socket.write.bind(socket) as (...args: unknown[]) => boolean;
    socket.write = (data: Buffer, ...rest: unknown[]) =>
      data.includes('held.') ? held.push(() => write(data, ...rest)) > 0 : write(data, ...rest);
    return socket;
  };
  await waitFor('the request', async () => (await publish(0, 'held')) === 'in doubt');
  expect(onAcknowledged).not.toHaveBeenCalled();
  held[0]!();
  await waitFor('the acknowledgement', () => onAcknowledged.mock.calls.length > 0);
  expect(onAcknowledged.mock.calls).toEqual([[commandFor(0, 'held')]]);
});

test('a command whose leader refuses the connection is not written, and a topic is down when all its partitions are', async () => {
  const { publish, producer } = await setup();
  const held = holdRequests();
  await publish(0, 'first');
  mockSocket = (socket) => socket.destroy(new Error('connect ECONNREFUSED'));
  const batch = [publish(0, 'a'), publish(1, 'b'), publish(2, 'c')];
  expect(await Promise.all(batch)).toEqual(['written', 'not written', 'not written']);
  expect(producer.isTopicDown('main')).toBe(false);
  const last = publish(0, 'held');
  (await waitFor('the request', () => [...held][0])).destroy(new Error('read ECONNRESET'));
  expect([await last, producer.isTopicDown('main')]).toEqual(['in doubt', true]);
  mockSocket = (socket) => socket;
  expect([await publish(1, 'd'), producer.isTopicDown('main')]).toEqual(['written', false]);
});

test('a partition that has failed goes to its known new leader, although no broker answers questions for leaders', async () => {
  const { publish } = await setup(10_000);
  const leader = { hasMoved: false, isSecret: false };
  const held = holdRequests();
  const hold = mockSocket;
  mockSocket = (socket) => {
    const [write, emit] = [hold(socket).write.bind(socket), socket.emit.bind(socket)];
    socket.write = (data: Buffer, ...rest: never[]) =>
      (leader.isSecret && data.readInt16BE(4) === METADATA_REQUEST) || write(data, ...rest);
    socket.emit = (event: string, data?: unknown) => {
      // Under its other name, a broker is another leader.
      if (event === 'data' && data instanceof Buffer && leader.hasMoved)
        data.write(swapNames(data.toString('latin1')), 'latin1');
      return emit(event, data);
    };
    return socket;
  };
  const failing = [publish(0, 'held'), publish(1, 'held')];
  await waitFor('the requests', () => held.size === 2);
  for (const socket of held) socket.destroy(new Error('read ECONNRESET'));
  expect(await Promise.all(failing)).toEqual(['in doubt', 'in doubt']);

  leader.hasMoved = true;
  skipTime(1_000);
  expect(await publish(1, 'asks')).toBe('written');
  leader.isSecret = true;
  skipTime(1_000);
  expect(await publish(0, 'knows')).toBe('written');
});

const NAMES = Array.from({ length: 60 }, (_, n) => `n${n}`);

test('a share that is too large is written once and in order, except for a command that is too large by itself', async () => {
  const { publish, read } = await setup();
  const batch = NAMES.map((name) => publish(0, name, name === 'n7' ? 'X'.repeat(MAX_BYTES) : 'X'));
  expect(await publish(1, 'other')).toBe('written');
  expect(await Promise.all(batch)).toEqual(NAMES.map((name) => (name === 'n7' ? 'not written' : 'written')));
  expect(await read()).toEqual([NAMES.toSpliced(7, 1), ['other'], []]);
});

test('a batch of events that is too large for one partition is in doubt, and gets through in halves', async () => {
  const { topic, read } = await setup();
  const producer = createAcknowledgedProducer(topics.kafka, 60_000);
  lifecycle.started('producer', () => producer.close());
  const events = NAMES.map((key) => ({ partition: 0, key, value: 'x'.repeat(200) }));
  expect(await outcomeOf(producer.send(topic, [...events, { partition: 1, key: 'other', value: '' }]))).toBe(
    'in doubt',
  );
  await halvingBatches(producer).send(topic, events);
  expect(await read()).toEqual([NAMES, ['other'], []]);
});
