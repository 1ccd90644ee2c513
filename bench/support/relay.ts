import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { Admin, Kafka } from 'kafkajs';
import { createKafka } from '../../src/kafka/client';
import { withAdmin } from '../../src/kafka/connections';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { countMessages } from '../../src/kafka/topic-reader';
import { ensureTopics, topicNames } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { pollUntil } from '../../src/platform/repeat';
import { aTrade } from '../../test/executions/firm-trades';
import { rateOf, runRounds, type Round } from './cases';
import { measureFills } from './order-lives';
import { startService } from './processes';
import type { Rig } from './rig';

const PARTITIONS = 6;
const FILLS_PER_ORDER = 50;
const LIMITS = { timeoutMs: 120_000, intervalMs: 100 };
const REQUEST_TIMEOUT_MS = 30_000;
const ORDERS_PER_REQUEST = 40;
/** The topics have names of their own, so that the running fill-bridge doesn't read them. */
const PREFIX = 'relay-';
const TOPIC = `${PREFIX}trades`;

/** Compares fill-relay on a backlog with the booking of fills, which gets fewer orders because it is slower. */
export async function compareRelay(rig: Rig, orders: number, rounds: number): Promise<void> {
  const servers = {
    brokers: rig.kafkaBrokers.split(','),
    clientId: 'bench',
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
  };
  const executionTopics = [topicNames(PREFIX).executions, TOPIC];
  await ensureTopics(
    { ...servers, prefix: PREFIX, executionTopics, partitions: PARTITIONS, replicationFactor: 1 },
    silentLogger(),
  );
  const kafka = createKafka(servers, silentLogger());
  await publishTrades(kafka, orders);
  const cases = [
    { name: 'relayed', run: () => withAdmin(kafka, (admin) => measureRelay(rig, admin)) },
    { name: 'booked, 1 an order', run: () => measureFills(rig, Math.ceil(orders / 10), 1) },
    {
      name: `booked, ${FILLS_PER_ORDER} an order`,
      run: () => measureFills(rig, Math.ceil(orders / 40), FILLS_PER_ORDER),
    },
  ];
  await runRounds('fills', cases, rounds);
}

async function publishTrades(kafka: Kafka, orders: number): Promise<void> {
  const producer = createAcknowledgedProducer(kafka, REQUEST_TIMEOUT_MS);
  const messages = Array.from({ length: orders * FILLS_PER_ORDER }, (_, number) => {
    const order = `order-${number % orders}`;
    return { key: order, value: aTrade(number, { order }) };
  });
  while (messages.length > 0)
    await producer.send(TOPIC, messages.splice(0, ORDERS_PER_REQUEST * FILLS_PER_ORDER));
  await producer.close();
}

/** Starts a new relay, and measures from its readiness until Kafka has all executions. */
async function measureRelay({ kafkaBrokers }: Rig, admin: Admin): Promise<Round> {
  const countRelayed = (): Promise<number> => countMessages(admin, topicNames(PREFIX).executions);
  const end = (await countRelayed()) + (await countMessages(admin, TOPIC));
  const relay = await startService('fill-relay', {
    KAFKA_BROKERS: kafkaBrokers,
    KAFKA_TOPIC_PREFIX: PREFIX,
    FILL_TOPIC: TOPIC,
    FILL_DECODER: join(packageRoot(), 'docs', 'examples', 'json-fills.mjs'),
    FILL_SOURCE: 'DESK',
    FILL_START: '2020-01-01T00:00:00Z',
    FILL_GROUP_ID: randomUUID(),
  });
  try {
    const startedAtMs = performance.now();
    const left = end - (await countRelayed());
    const isDone = await pollUntil(async () => (await countRelayed()) >= end || undefined, LIMITS);
    if (isDone === undefined) throw new Error(`fill-relay did not finish within ${LIMITS.timeoutMs} ms`);
    return rateOf(left, startedAtMs);
  } finally {
    await relay.stop();
  }
}
