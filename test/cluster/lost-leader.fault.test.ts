// runs: every-landing
import { randomUUID } from 'node:crypto';
import type { Kafka } from 'kafkajs';
import { z } from 'zod';
import { loadConfig } from '../../src/config/config';
import { createKafka } from '../../src/kafka/client';
import { withAdmin } from '../../src/kafka/connections';
import { readConsumerLag } from '../../src/kafka/consumer-lag';
import { isKafkaAway } from '../../src/kafka/errors';
import { GroupMember } from '../../src/kafka/group-member';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { countDeleted, countMessages, readLast, readSince, readTail } from '../../src/kafka/topic-reader';
import { TopicWriter } from '../../src/kafka/topic-writer';
import { ensureTopics } from '../../src/kafka/topics';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { readStatus } from '../../src/services/shared/status';
import { freeTestPort } from '../support/ports';
import { waitFor } from '../support/wait-for';
import { startTwoBrokers, unsignedToken } from './two-brokers';

/** In these topics, only broker 1 has partition 0, and only broker 2, which is stopped, has partition 1. */
const [READ, WRITTEN, OFFSETS] = ['executions', 'venue-commands', '__consumer_offsets'];
/** These ids have even hashes, so broker 1 coordinates their groups. */
const GROUPS = { token: 'b', leader: 'd', earlier: 'f' };
const PATIENT_MS = 60_000;
/** The default of kafkajs, which a consumer of an adapter's author has. */
const METADATA_MAX_AGE_MS = 300_000;

const logger = silentLogger();
const lifecycle = new Lifecycle(logger, PATIENT_MS);
let cluster: Awaited<ReturnType<typeof startTwoBrokers>>;
let kafka: Kafka;
let readByEarlierGroup: Set<string>;

beforeAll(async () => {
  cluster = await startTwoBrokers(lifecycle);
  kafka = createKafka(
    { brokers: [cluster.first.brokers], clientId: 'test', requestTimeoutMs: PATIENT_MS },
    logger,
  );
  const replicaAssignment = [0, 1].map((partition) => ({ partition, replicas: [partition + 1] }));
  const topics = [READ, WRITTEN, OFFSETS].map((topic) => ({ topic, replicaAssignment }));
  await withAdmin(kafka, (admin) =>
    admin.createTopics({ topics, waitForLeaders: false, timeout: PATIENT_MS }),
  );
  await waitFor('the leaders', () => withAdmin(kafka, (admin) => admin.fetchTopicOffsets(READ)));
  await aProducer().send(
    READ,
    [0, 1].map((partition) => ({ partition, value: `on ${partition}` })),
  );
  readByEarlierGroup = await consume(kafka, GROUPS.earlier);
  await cluster.second.stop();
  await waitFor('the loss of broker 2', async () => {
    const { brokers } = await withAdmin(kafka, (admin) => admin.describeCluster());
    return brokers.length === 1;
  });
});
afterAll(() => lifecycle.stop());

function aProducer(client = kafka, retries = 5) {
  const producer = createAcknowledgedProducer(client, PATIENT_MS, { retries });
  lifecycle.started('producer', () => producer.close());
  return producer;
}

function aWriter(client = kafka): (partition: number) => Promise<void> {
  const writer = new TopicWriter(client, WRITTEN, PATIENT_MS);
  lifecycle.started('writer', () => writer.close());
  return (partition) => writer.send({ partition, value: randomUUID() });
}

/** Starts a new group, and waits for its first message. Returns the growing set of values. */
async function consume(client: Kafka, groupId: string): Promise<Set<string>> {
  const values = new Set<string>();
  const member = new GroupMember(
    client,
    {
      topic: READ,
      consumer: {
        groupId,
        sessionTimeout: PATIENT_MS,
        maxWaitTimeInMs: 100,
        metadataMaxAge: METADATA_MAX_AGE_MS,
      },
      eachBatch: (payload) => {
        for (const { value } of payload.batch.messages) values.add(String(value));
        payload.resolveOffset(payload.batch.lastOffset());
        return Promise.resolve();
      },
      onFatal: () => undefined,
    },
    logger,
  );
  lifecycle.started('member', () => member.stop());
  await member.start();
  await waitFor('a message', () => values.size > 0);
  return values;
}

/** A client that logs in with tokens. The call with this number, counted from 1, is never answered. */
function withHangingToken(hangingCall: number): Kafka {
  let calls = 0;
  const oauthBearerProvider = () =>
    new Promise<{ value: string }>((resolve) => {
      calls += 1;
      if (calls !== hangingCall) resolve({ value: unsignedToken() });
    });
  const login = { mechanism: 'oauthbearer', oauthBearerProvider } as const;
  const brokers = [cluster.first.tokenAddress];
  return createKafka({ brokers, login, clientId: 'test', requestTimeoutMs: PATIENT_MS }, logger);
}

test('every kind of client works although a call for a token is never answered', async () => {
  const [names, values] = await Promise.all([
    withAdmin(withHangingToken(1), (admin) => admin.listTopics()),
    // The second login is that of the connection that fetches, or that writes.
    consume(withHangingToken(2), GROUPS.token),
    aWriter(withHangingToken(2))(0),
    aWriter(withHangingToken(1))(0),
    aProducer(withHangingToken(1)).send(WRITTEN, [{ partition: 0, value: '' }]),
  ]);
  expect(names).toContain(READ);
  expect([...values]).toEqual(['on 0']);
});

describe('while a partition has no leader', () => {
  test('commands reach the others, and its own are certainly not written', async () => {
    const write = aWriter();
    await expect(write(1)).rejects.toMatchObject({ mayBePublished: false });
    await write(0);
  });

  test('a producer writes to the others, and names the partition that it cannot write', async () => {
    const producer = aProducer(kafka, 0);
    const send = (partition: number) => producer.send(WRITTEN, [{ partition, value: '' }]);
    await expect(send(1)).rejects.toThrow(`partition 1 of ${WRITTEN} has no leader`);
    await send(0);
  });

  test('a process can create its topics, and tekil status fails with its name', async () => {
    await ensureTopics(
      { brokers: [cluster.first.brokers], prefix: '', partitions: 2, replicationFactor: 1 },
      logger,
    );
    const config = loadConfig({
      ...process.env,
      KAFKA_BROKERS: cluster.first.brokers,
      QUOTE_GATE_URL: `http://127.0.0.1:${await freeTestPort()}`,
    });
    const line = await waitFor('the status', async () =>
      (await readStatus(config, 0)).find(
        ({ name, detail }) => name === 'Kafka' && !detail.includes('no answer'),
      ),
    );
    expect(line.state).toBe('FAILED');
    expect(line.detail).toContain('no leader for partition 1');
  });

  test('no reader takes it for empty or absent', async () => {
    const onMessages = jest.fn();
    const readings = [
      readSince(kafka, READ, '2000-01-01T00:00:00Z', onMessages),
      readTail(kafka, READ, 10, onMessages),
      readLast(kafka, READ, z.unknown()),
      withAdmin(kafka, (admin) => countMessages(admin, READ)),
      withAdmin(kafka, (admin) => countDeleted(admin, READ)),
      withAdmin(kafka, (admin) => readConsumerLag(admin, READ, GROUPS.leader)),
    ];
    for (const failure of await Promise.all(readings.map((each) => each.catch((error: unknown) => error)))) {
      expect(String(failure)).toContain(`partition 1 of ${READ} has no leader`);
      expect(isKafkaAway(failure)).toBe(true);
    }
    expect(onMessages).not.toHaveBeenCalled();
  });

  test('the groups that it stores are not taken for absent', async () => {
    const listing = withAdmin(kafka, (admin) => admin.listGroups());
    await expect(listing).rejects.toThrow(`partition 1 of ${OFFSETS} has no leader`);
  });

  test('a group that has seen the loss goes on reading the others', async () => {
    await aProducer().send(READ, [{ partition: 0, value: 'meanwhile' }]);
    await waitFor('the message', () => readByEarlierGroup.has('meanwhile'));
    expect(readByEarlierGroup).toContain('on 0');
  });

  test('a new group reads the others, and the same clients use it when its broker is back', async () => {
    const values = await consume(kafka, GROUPS.leader);
    const write = aWriter();
    await expect(write(1)).rejects.toThrow('has no leader');
    await cluster.restartSecond();
    await waitFor('the command', () => write(1).then(() => true));
    await aProducer().send(READ, [{ partition: 1, value: 'afterwards' }]);
    await waitFor('the new group', () => values.has('afterwards'));
    expect([...values]).toEqual(expect.arrayContaining(['on 0', 'on 1']));
    await waitFor('the earlier group', () => readByEarlierGroup.has('afterwards'));
  });
});
