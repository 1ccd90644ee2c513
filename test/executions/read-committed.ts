import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ConfigResourceTypes, type KafkaMessage } from 'kafkajs';
import Broker from 'kafkajs/src/broker';
import { provide } from '../../src/dev/programs/program';
import { FeedConsumer, type SliceProcessor } from '../../src/fill-bridge/feed-consumer';
import { readConsumerLag } from '../../src/kafka/consumer-lag';
import { fetchRanges, readRanges } from '../../src/kafka/topic-reader';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createCommandConsumer } from '../../src/venues/kit/command-consumer';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { confluentKafka, readWithKcat } from '../support/programs/librdkafka';
import { describeWith } from '../support/outside';
import { seeded } from '../support/seeded';
import { aCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';

const PARTITIONS = 2;
/** Limits of a fetch in bytes. A broker always returns its first batch, even one that compaction has emptied. */
const ONE_BATCH = [1];
const ANY_SIZE = [1, 1, 700, 3_000, 1_048_576];
const MESSAGES_BETWEEN_RESTARTS = 60;

interface Stage {
  readonly topics: TestTopics;
  readonly topic: string;
  readonly random: () => number;
}

type OnMessage = (partition: number, message: Pick<KafkaMessage, 'offset'>) => void;
type CreateMember = (
  stage: Stage,
  groupId: string,
  onMessage: OnMessage,
) => Pick<FeedConsumer, 'start' | 'stop'>;

/** The consumer of executions and movements. Now and then, it leaves a message for a retry. */
const feedConsumer: CreateMember = ({ topics, topic, random }, groupId, onMessage) => {
  const processor: SliceProcessor = {
    unavailableServer: () => undefined,
    process: ({ partition, messages, done, held }) => {
      for (const message of messages.filter(({ offset }) => !done.has(offset))) {
        if (random() < 0.03) {
          held.set(message.offset, { server: 'temporal' });
          continue;
        }
        onMessage(partition, message);
        done.add(message.offset);
      }
      return Promise.resolve();
    },
  };
  const timings = { fetchWaitMs: 50 };
  const options = { topic, groupId, parallelOrders: 16, maxBackoffMs: 200, onFatal: rethrow, timings };
  return new FeedConsumer(topics.kafka, processor, options, createMetrics(), silentLogger());
};

const commandConsumer: CreateMember = ({ topics, topic }, groupId, onMessage) =>
  createCommandConsumer(
    topics.kafka,
    {
      source: 'ACME',
      topic,
      groupId,
      store: (commands) => {
        for (const command of commands) onMessage(command.partition, command);
        return Promise.resolve();
      },
      isBusy: () => false,
      onFatal: rethrow,
    },
    silentLogger(),
  );

function rethrow(error: unknown): never {
  throw error;
}

/** Reads with one member after the other, until the topic is complete and the group has no lag. */
async function readInGroup(stage: Stage, create: CreateMember, isComplete = () => true) {
  const groupId = `test-${randomUUID()}`;
  const read = new Set<string>();
  const isAtEnd = async () =>
    isComplete() &&
    (await readConsumerLag(stage.topics.admin, stage.topic, groupId)).every(({ lag }) => lag === 0n);
  while (!(await isAtEnd())) {
    const member = create(stage, groupId, (partition, { offset }) => read.add(`${partition} ${offset}`));
    const enough = read.size + MESSAGES_BETWEEN_RESTARTS;
    await member.start();
    try {
      await waitFor('more messages, or a lag of 0', () => read.size >= enough || isAtEnd());
    } finally {
      await member.stop();
    }
  }
  return [...read].toSorted();
}

/** Reads as a recovery does, in two parts that meet anywhere. */
async function readInRanges({ topics, topic, random }: Stage) {
  const read: string[] = [];
  const whole = await fetchRanges(topics.admin, topic);
  const heads = whole.map((range) => ({ ...range, end: Math.floor(random() * range.end) }));
  const tails = whole.map((range, index) => ({ ...range, from: heads[index]!.end }));
  for (const ranges of [heads, tails]) {
    await readRanges(topics.kafka, topic, ranges, (messages, partition) => {
      read.push(...messages.map(({ offset }) => `${partition} ${offset}`));
    });
  }
  return read.toSorted();
}

/** Resolves when no transaction is open any more. */
async function produce({ topics: { brokers }, topic }: Stage, seed: number, steps: number) {
  const args = [brokers.join(), topic, PARTITIONS, seed, steps, JSON.stringify(aCommand())].map(String);
  await promisify(execFile)('python3', [join(__dirname, 'random_producers.py'), ...args], {
    env: { ...process.env, PYTHONPATH: await provide(confluentKafka) },
    timeout: 240_000,
  });
  await waitFor('the silent transaction to time out', async () => {
    const lines = await readWithKcat(brokers, topic);
    return lines.filter((line) => line.endsWith(' last')).length === PARTITIONS;
  });
}

async function compact({ topics: { admin, brokers }, topic }: Stage) {
  const configEntries = [
    { name: 'cleanup.policy', value: 'compact' },
    { name: 'min.cleanable.dirty.ratio', value: '0' },
    { name: 'delete.retention.ms', value: '0' },
  ];
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: ConfigResourceTypes.TOPIC, name: topic, configEntries }],
  });
  await waitFor('the compaction', async () => {
    const keys = (await readWithKcat(brokers, topic)).map((line) => line.replace(/ \d+/, ''));
    return new Set(keys).size === keys.length;
  });
}

async function offsetsByKcat({ topics, topic }: Stage, isolation?: string) {
  const lines = await readWithKcat(topics.brokers, topic, isolation);
  return lines.map((line) => line.split(' ', 2).join(' ')).toSorted();
}

/** No setting of Tekil limits a fetch, but a broker's settings and its segments do. */
function limitFetches({ random }: Stage, limits: readonly number[]) {
  const { fetch } = Broker.prototype;
  jest.spyOn(Broker.prototype, 'fetch').mockImplementation(function (this: Broker, request) {
    return fetch.call(this, { ...request, maxBytes: limits[Math.floor(random() * limits.length)] });
  });
}

/** Compares each of Tekil's readers with librdkafka's consumer. */
export function compareWithKcat(seed: number, steps: number) {
  describeWith('kcat')(`a topic with random transactions (seed ${seed})`, () => {
    let stage: Stage;

    beforeAll(async () => {
      const topics = await createTestTopics(1);
      stage = { topics, topic: `${topics.prefix}random`, random: seeded(seed) };
      const configEntries = [{ name: 'segment.ms', value: '800' }];
      await topics.admin.createTopics({
        topics: [{ topic: stage.topic, numPartitions: PARTITIONS, configEntries }],
        waitForLeaders: false,
      });
      await waitFor('the topic', async () => (await fetchRanges(topics.admin, stage.topic)).length > 0);
    });

    afterEach(() => jest.restoreAllMocks());
    afterAll(() => stage.topics.drop());

    test("fill-bridge gets kcat's messages while they are written, and its lag reaches 0", async () => {
      limitFetches(stage, ANY_SIZE);
      let isWritten = false;
      const [read] = await Promise.all([
        readInGroup(stage, feedConsumer, () => isWritten),
        produce(stage, seed, steps).then(() => (isWritten = true)),
      ]);
      expect(read).toEqual(await offsetsByKcat(stage));
      expect(read.length).toBeGreaterThan(steps / 2);
      expect((await offsetsByKcat(stage, 'read_uncommitted')).length).toBeGreaterThan(
        read.length + steps / 2,
      );
    });

    describe.each([
      ['as it was written', () => Promise.resolve(), ANY_SIZE],
      ['after compaction', compact, ANY_SIZE],
      ['after compaction, one batch at a time', compact, ONE_BATCH],
    ])('%s', (_state, prepare, limits) => {
      beforeAll(() => prepare(stage));
      beforeEach(() => {
        limitFetches(stage, limits);
      });

      test.each([
        ['fill-bridge', feedConsumer],
        ['a venue adapter', commandConsumer],
      ])("%s gets kcat's messages, and its lag reaches 0", async (_reader, create) => {
        expect(await readInGroup(stage, create)).toEqual(await offsetsByKcat(stage));
      });

      test("a recovery gets kcat's messages", async () => {
        expect(await readInRanges(stage)).toEqual(await offsetsByKcat(stage));
      });
    });
  });
}
