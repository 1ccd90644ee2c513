// runs: system, waiting
import { randomUUID } from 'node:crypto';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { createAcknowledgedProducer, KafkaUnavailableError } from '../../src/kafka/producers';
import { createVenueCommandProducer } from '../../src/kafka/venue-commands';
import { createKafka } from '../../src/kafka/client';
import { keepAdmin, withAdmin } from '../../src/kafka/connections';
import type * as Sockets from '../../src/kafka/sockets';
import { ensureTopics } from '../../src/kafka/topics';
import { silentLogger, type Logger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { countOf } from '../executions/fill-bridge';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { aCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';

/** Changes the sockets that clients open. */
let mockSocket: (socket: Socket) => Socket = (socket) => socket;

jest.mock('../../src/kafka/sockets', () => {
  const actual = jest.requireActual<typeof Sockets>('../../src/kafka/sockets');
  const openSocket: typeof actual.openSocket = (...call) => mockSocket(actual.openSocket(...call));
  return { ...actual, openSocket };
});

afterEach(() => {
  mockSocket = (socket) => socket;
});

const command = aCommand();

let topics: TestTopics;

beforeAll(async () => {
  topics = await createTestTopics();
});

afterAll(async () => {
  await topics.drop();
});

interface FakeBroker {
  readonly address: string;
  close(): Promise<void>;
}

async function listen(server: Server, sockets: ReadonlySet<Socket>): Promise<FakeBroker> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** A broker that accepts connections and never answers. */
function silentBroker(): Promise<FakeBroker> {
  const sockets = new Set<Socket>();
  return listen(
    createServer((socket) => sockets.add(socket)),
    sockets,
  );
}

/** Forwards connections to the real broker, but only when it is released. */
async function frozenBroker(): Promise<FakeBroker & { release(): void }> {
  const [host = '', port] = topics.brokers[0]!.split(':');
  const sockets = new Set<Socket>();
  const release = new AbortController();
  const server = createServer((socket) => {
    const broker = connect(Number(port), host);
    for (const end of [socket, broker]) sockets.add(end.on('error', () => end.destroy()));
    const forward = (): void => {
      socket.pipe(broker).pipe(socket);
    };
    if (release.signal.aborted) forward();
    else release.signal.addEventListener('abort', forward);
  });
  return {
    ...(await listen(server, sockets)),
    release: () => {
      release.abort();
    },
  };
}

const PRODUCE = 0;
const NOT_LEADER_FOR_PARTITION = 6;

/**
 * Changes the broker's answers to messages: it has written them, and then says that it isn't the leader. Kafka answers like that if
 * a leader loses its role while it waits for the other replicas.
 */
function answerNotLeader(socket: Socket): Socket {
  const produced = new Set<number>();
  const write = socket.write.bind(socket) as (...args: unknown[]) => boolean;
  // A request begins with its size, the number of the API, its version and a correlation id.
  socket.write = (data: Buffer, ...rest: unknown[]) => {
    if (data.readInt16BE(4) === PRODUCE) produced.add(data.readInt32BE(8));
    return write(data, ...rest);
  };
  const emit = socket.emit.bind(socket) as (...args: unknown[]) => boolean;
  socket.emit = ((event: string, data: unknown, ...rest: unknown[]) => {
    if (event === 'data' && Buffer.isBuffer(data) && produced.has(data.readInt32BE(4))) {
      // Size, correlation id, number of topics, name of the topic, number of partitions, partition, error.
      data.writeInt16BE(NOT_LEADER_FOR_PARTITION, 14 + data.readInt16BE(12) + 8);
    }
    return emit(event, data, ...rest);
  }) as Socket['emit'];
  return socket;
}

/** Calls `onAnswer` instead of delivering the broker's answers to messages. */
function dropAcknowledgements(socket: Socket, onAnswer: () => void): Socket {
  const write = socket.write.bind(socket) as (...args: unknown[]) => boolean;
  socket.write = (data: Buffer, ...rest: unknown[]) => {
    if (data.readInt16BE(4) === PRODUCE) socket.removeAllListeners('data').on('data', onAnswer);
    return write(data, ...rest);
  };
  return socket;
}

describe('a client', () => {
  test('connects although the first brokers of its list are silent or down', async () => {
    const [silent, down] = [await silentBroker(), await silentBroker()];
    await down.close();
    const brokers = [silent.address, down.address, ...topics.brokers];
    const kafka = createKafka({ brokers, clientId: 'test', requestTimeoutMs: 600_000 }, silentLogger());
    expect(await withAdmin(kafka, (admin) => admin.listTopics())).toContain(topics.names.executions);
    await silent.close();
  });

  test('is replaced after its first request has timed out', async () => {
    const broker = await frozenBroker();
    const options = { brokers: [broker.address], clientId: 'test', requestTimeoutMs: 1_000 };
    const kept = keepAdmin(createKafka(options, silentLogger()));
    const list = () => kept.use((admin) => admin.listTopics());
    await expect(list()).rejects.toThrow();
    broker.release();
    await waitFor('the admin client to work', list);
    await kept.close();
    await broker.close();
  });

  test('has no socket after it was closed, and opens none', async () => {
    const sockets = new Set<Socket>();
    mockSocket = (socket) => {
      sockets.add(socket);
      return socket;
    };
    const kept = keepAdmin(topics.kafka);
    await kept.use((admin) => admin.listTopics());
    const closed = await kept.use((admin) => Promise.resolve(admin));
    await kept.close();
    await expect(kept.use((admin) => admin.listTopics())).rejects.toThrow('was closed');
    await expect(closed.listTopics()).rejects.toThrow();
    await expect(closed.connect()).rejects.toThrow();
    expect([...sockets].map(({ destroyed }) => destroyed)).toEqual([true]);
  });
});

describe('publishing a venue command', () => {
  test('resolves when the command is on the topic with the key of its order, and counts it', async () => {
    const metrics = createMetrics();
    const options = { topicOf: () => topics.names.venueCommands, timeoutMs: 5_000 };
    const producer = createVenueCommandProducer(topics.kafka, options, metrics);
    await Promise.all([producer.publish(command), producer.publish({ ...command, command: 'CANCEL' })]);
    await producer.close();
    const messages = await topics.read(topics.names.venueCommands, 2);
    expect(messages.map(({ key }) => String(key))).toEqual(['order:acme:order-1', 'order:acme:order-1']);
    expect(messages.map(({ value }) => JSON.parse(String(value)) as unknown)).toContainEqual(command);
    expect(await countOf(metrics.venueCommands, { command: 'NEW_ORDER' })).toBe(1);
  });

  test('fails within the time limit if the broker does not answer', async () => {
    const broker = await silentBroker();
    const metrics = createMetrics();
    const kafka = createKafka(
      { brokers: [broker.address], clientId: 'test', requestTimeoutMs: 60_000 },
      silentLogger(),
    );
    const producer = createVenueCommandProducer(
      kafka,
      { topicOf: () => 'venue-commands', timeoutMs: 400 },
      metrics,
    );
    const failure: unknown = await producer.publish(command).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(KafkaUnavailableError);
    // The request itself would take a minute to time out.
    expect(failure).toMatchObject({ message: expect.stringContaining('within 400 ms') as unknown });
    expect(await countOf(metrics.venueCommands)).toBe(0);
    await broker.close();
    await producer.close();
  });

  test('is in doubt if the leader has written the command and loses its role before the other replicas have it', async () => {
    mockSocket = answerNotLeader;
    // No other test writes to this topic.
    const options = { topicOf: () => topics.names.orderEvents, timeoutMs: 5_000 };
    const producer = createVenueCommandProducer(topics.kafka, options, createMetrics());
    await expect(producer.publish(command)).rejects.toMatchObject({ mayBePublished: true });
    await producer.close();
    const [written] = await topics.read(options.topicOf(), 1);
    expect(JSON.parse(String(written?.value))).toEqual(command);
  });

  test('is in doubt if its producer is replaced because another message has failed', async () => {
    const producer = createAcknowledgedProducer(topics.kafka, 60_000, { retries: 0 });
    const written = new Promise<void>((resolve) => {
      mockSocket = (socket) => dropAcknowledgements(socket, resolve);
    });
    const send = (topic: string) => producer.send(topic, [{ value: 'x' }]).catch((error: unknown) => error);
    await producer.check();
    const first = send(topics.names.deadLetters);
    await written;
    mockSocket = (socket) => socket;
    expect(await send('')).toBeInstanceOf(KafkaUnavailableError);
    expect(await first).toMatchObject({ mayBePublished: true });
    expect(await send(topics.names.deadLetters)).toBeUndefined();
    await expect(producer.check()).rejects.toThrow('Kafka did not accept');
    await producer.close();
  });

  test('is in doubt if a refused connection is reported after the command was written', async () => {
    const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
    mockSocket = (socket) => dropAcknowledgements(socket, () => socket.destroy(refused));
    const options = { topicOf: () => topics.names.deadLetters, timeoutMs: 60_000 };
    const producer = createVenueCommandProducer(topics.kafka, options, createMetrics());
    await expect(producer.publish(command)).rejects.toMatchObject({ mayBePublished: true });
    await producer.close();
  });

  test('is certain not to have happened if the topic does not exist', async () => {
    const options = { topicOf: () => `${topics.prefix}missing`, timeoutMs: 3_000 };
    const producer = createVenueCommandProducer(topics.kafka, options, createMetrics());
    await expect(producer.publish(command)).rejects.toMatchObject({ mayBePublished: false });
    await producer.close();
  });

  test('works again after a broker did not answer the first request', async () => {
    const broker = await frozenBroker();
    const kafka = createKafka(
      { brokers: [broker.address], clientId: 'test', requestTimeoutMs: 300 },
      silentLogger(),
    );
    const options = { topicOf: () => topics.names.venueCommands, timeoutMs: 1_500 };
    const producer = createVenueCommandProducer(kafka, options, createMetrics());
    const publish = () =>
      producer.publish(command).then(
        () => true,
        () => false,
      );
    try {
      expect([await publish(), await publish()]).toEqual([false, false]);
      broker.release();
      await waitFor('the producer to work', publish, 10_000);
    } finally {
      await producer.close();
      await broker.close();
    }
  });

  test('fails with the name of the topic if it does not exist', async () => {
    const options = { topicOf: () => `${topics.prefix}missing`, timeoutMs: 3_000 };
    const producer = createVenueCommandProducer(topics.kafka, options, createMetrics());
    await expect(producer.publish(command)).rejects.toThrow(`${topics.prefix}missing`);
    await producer.close();
  });
});

describe('creating the topics', () => {
  let prefix: string;
  beforeEach(() => {
    prefix = `${topics.prefix}${randomUUID()}.`;
  });
  afterEach(async () => {
    await topics.admin.deleteTopics({ topics: names() });
  });

  const names = () => ['executions', 'venue-commands', 'executions.dlq'].map((name) => `${prefix}${name}`);
  const options = (partitions: number) => ({
    brokers: topics.brokers,
    prefix,
    partitions,
    replicationFactor: 1,
  });
  const partitionsOf = async (topic: string) => {
    const { topics: found } = await topics.admin.fetchTopicMetadata({ topics: [topic] });
    return found[0]?.partitions.length;
  };

  test('works concurrently and repeatedly', async () => {
    await Promise.all([1, 2, 3, 4].map(() => ensureTopics(options(4), silentLogger())));
    await ensureTopics(options(4), silentLogger());
    expect(await Promise.all(names().map(partitionsOf))).toEqual([4, 4, 4]);
  });

  test('does not change a topic with a different number of partitions, but logs a warning', async () => {
    const warnings: object[] = [];
    const logger = Object.assign(Object.create(silentLogger()) as Logger, {
      warn: (fields: object) => warnings.push(fields),
    });
    await ensureTopics(options(2), silentLogger());
    await ensureTopics(options(4), logger);
    expect(await Promise.all(names().map(partitionsOf))).toEqual([2, 2, 2]);
    expect(warnings).toContainEqual(
      expect.objectContaining({ topic: `${prefix}executions`, partitions: 2, configured: 4 }),
    );
  });
});

test('an idle connection sets no timers', async () => {
  const admin = topics.kafka.admin();
  await admin.connect();
  const setTimer = jest.spyOn(globalThis, 'setTimeout');
  try {
    await admin.listTopics();
    const before = setTimer.mock.calls.length;
    await new Promise((resolve) => setTimeout(resolve, 200));
    // One is the pause itself.
    expect(setTimer.mock.calls.length - before).toBeLessThan(10);
  } finally {
    setTimer.mockRestore();
    await admin.disconnect();
  }
});
