import type { Socket } from 'node:net';
import type * as Timers from 'node:timers/promises';
import type { Admin } from 'kafkajs';
import { createKafka } from '../../src/kafka/client';
import { withAdmin } from '../../src/kafka/connections';
import { isKafkaAway, protocolErrorType } from '../../src/kafka/errors';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import type * as Sockets from '../../src/kafka/sockets';
import { countMessages } from '../../src/kafka/topic-reader';
import { readTopicSettings } from '../../src/kafka/topic-safety';
import { TopicWriter } from '../../src/kafka/topic-writer';
import { createMissingTopics } from '../../src/kafka/topics';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { waitFor } from '../support/wait-for';

let mockSocket: (socket: Socket) => Socket = (socket) => socket;

jest.mock('../../src/kafka/sockets', () => {
  const actual = jest.requireActual<typeof Sockets>('../../src/kafka/sockets');
  const openSocket: typeof actual.openSocket = (...call) => mockSocket(actual.openSocket(...call));
  return { ...actual, openSocket };
});

const API = { produce: 0, listOffsets: 2, metadata: 3, createTopics: 19 };
const PATIENT_MS = 60_000;

const logger = silentLogger();
const lifecycle = new Lifecycle(logger);
let topics: TestTopics;
beforeAll(async () => {
  topics = await createTestTopics(1);
  lifecycle.started('topics', () => topics.drop());
  await waitFor('the leader', () => topics.admin.fetchTopicOffsets(topics.names.venueCommands));
});
afterEach(() => {
  mockSocket = (socket) => socket;
  jest.restoreAllMocks();
});
afterAll(() => lifecycle.stop());

/** Shows each request to `onRequest`, which may return a function that changes the answer. Collects the sockets. */
function setup(
  onRequest: (api: number, request: Buffer, socket: Socket) => ((answer: Buffer) => void) | undefined,
) {
  const sockets: Socket[] = [];
  mockSocket = (socket) => {
    sockets.push(socket);
    const write = socket.write.bind(socket) as (...args: unknown[]) => boolean;
    socket.write = (request: Buffer, ...rest: unknown[]) => {
      const change = onRequest(request.readInt16BE(4), request, socket);
      if (change !== undefined) socket.prependOnceListener('data', change);
      return write(request, ...rest);
    };
    return socket;
  };
  const kafka = createKafka(
    { brokers: topics.brokers, clientId: 'test', requestTimeoutMs: PATIENT_MS },
    logger,
  );
  const topic = topics.names.venueCommands;
  const writer = new TopicWriter(kafka, topic, PATIENT_MS);
  lifecycle.started('writer', () => writer.close());
  return { sockets, kafka, topic, write: () => writer.send({ value: '' }) };
}

/** Sets the error of the first partition. After the topic's name come the number of partitions and the partition's id. */
function withError(code: number): (answer: Buffer) => void {
  const topic = topics.names.venueCommands;
  return (answer) => void answer.writeInt16BE(code, answer.indexOf(topic) + topic.length + 8);
}

/** A clock that only the test and pauses advance. */
function stopClock(): { nowMs: number } {
  const clock = { nowMs: 0 };
  jest.spyOn(performance, 'now').mockImplementation(() => clock.nowMs);
  jest
    .spyOn(jest.requireActual<typeof Timers>('node:timers/promises'), 'setTimeout')
    .mockImplementation((ms = 0) => {
      clock.nowMs += ms;
      return Promise.resolve();
    });
  return clock;
}

test.each([
  ['NOT_ENOUGH_REPLICAS', 19],
  ['NOT_LEADER_FOR_PARTITION', 6],
  ['TOPIC_AUTHORIZATION_FAILED', 29],
])('commands that get %s keep their connections, but not forever', async (type, code) => {
  const { sockets, write } = setup((api) => (api === API.produce ? withError(code) : undefined));
  const clock = stopClock();
  for (; clock.nowMs < 4_000; clock.nowMs += 250) expect(await write().catch(protocolErrorType)).toBe(type);
  // One is for the metadata.
  expect(sockets).toHaveLength(2);
  clock.nowMs = 30_000;
  await expect(write()).rejects.toThrow();
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true, false, false]);
});

test.each(['metadata', 'produce'] as const)(
  'a broker that drops each %s request gets two a second',
  async (name) => {
    const clock = stopClock();
    const timesMs: number[] = [];
    const { write } = setup((api, _, socket) => {
      if (api !== API[name]) return;
      timesMs.push(clock.nowMs);
      socket.destroy(new Error('read ECONNRESET'));
    });
    for (let count = 0; count < 3; count += 1) await expect(write()).rejects.toThrow('ECONNRESET');
    expect(timesMs).toEqual([0, 500, 1_000]);
  },
);

test.each([
  ['NOT_ENOUGH_REPLICAS', 19],
  ['MESSAGE_TOO_LARGE', 10],
])('a producer that gets %s keeps its connection', async (type, code) => {
  const { sockets, kafka, topic } = setup((api) => (api === API.produce ? withError(code) : undefined));
  const producer = createAcknowledgedProducer(kafka, PATIENT_MS, { retries: 0 });
  lifecycle.started('producer', () => producer.close());
  const send = () => producer.send(topic, [{ value: '' }]).catch(protocolErrorType);
  expect([await send(), await send()]).toEqual([type, type]);
  expect(sockets).toHaveLength(1);
});

test.each([
  ['UNKNOWN_TOPIC_OR_PARTITION', 3],
  ['NOT_LEADER_FOR_PARTITION', 6],
])(
  'a reader waits for a leader that answers %s, and takes only a missing topic for empty',
  async (_, code) => {
    const refusals = [withError(code)];
    const { kafka, topic, write } = setup((api) => (api === API.listOffsets ? refusals.pop() : undefined));
    const count = (name: string) =>
      withAdmin(kafka, (admin) => countMessages(admin, name), { retry: { retries: 0 } });
    await write();
    expect(await count(topic)).toBeGreaterThan(0);
    expect(await count(`${topic}.missing`)).toBe(0);
  },
);

test.each([1, 2])('a broker that is lost during request %i for metadata counts as away', async (fatal) => {
  let count = 0;
  const { kafka } = setup((api, _, socket) => {
    if (api === API.metadata) count += 1;
    if (count === fatal) socket.destroy(new Error('read ECONNRESET'));
    return undefined;
  });
  expect(await withAdmin(kafka, (admin) => admin.describeCluster()).catch(isKafkaAway)).toBe(true);
});

describe.each([
  ['POLICY_VIOLATION', 44],
  ['INVALID_CONFIG', 40],
])('a broker that answers a setting with %s', (type, code) => {
  /** The broker really refuses the setting, because its name is garbled on the way. */
  function createDespite(setting: string) {
    const prefix = `${topics.prefix}${code}.${setting}.`;
    const topic = `${prefix}executions.dlq`;
    const { kafka } = setup((api, request) => {
      const at = request.indexOf(setting, request.indexOf(topic) + topic.length);
      if (api !== API.createTopics || !request.includes(topic) || at < 0) return undefined;
      request.write('x', at);
      return (answer) => void answer.writeInt16BE(code, answer.indexOf(topic) + topic.length);
    });
    const create = (admin: Admin) =>
      createMissingTopics(admin, { brokers: [], prefix, partitions: 1, replicationFactor: 1 }, logger);
    // A broker may not know a topic at once that it has just created.
    const outcome = waitFor('the topics', () =>
      withAdmin(kafka, create).then(
        () => 'created',
        (error: unknown) => protocolErrorType(error) === type && String(error),
      ),
    );
    return { topic, outcome };
  }

  test('gets the topic of dead letters without their size', async () => {
    const { topic, outcome } = createDespite('max.message.bytes');
    expect(await outcome).toBe('created');
    const settings = await readTopicSettings(topics.admin, [topic]);
    expect(settings.get(topic)).toMatchObject({ 'max.message.bytes': '1048588' });
  });

  test('gets no topic without another setting, and the error names the topic', async () => {
    const { topic, outcome } = createDespite('retention.ms');
    expect(await outcome).toContain(`${type} to the creation of the topic ${topic}`);
  });
});
