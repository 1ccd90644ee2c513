import { randomUUID } from 'node:crypto';
import { DuplicateLog } from '../../src/db/orders/duplicates';
import type { Pool } from '../../src/db/pool';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { createKafka } from '../../src/kafka/client';
import { ExecutionConsumer } from '../../src/fill-bridge/execution-consumer';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { benchPool } from './bench-postgres';

/**
 * Reads a topic of processed executions in a new consumer group and prints the time and memory it took. The mode `tekil`
 * uses the consumer of fill-bridge; `minimal` parses JSON and runs one select per batch. Arguments: mode, brokers,
 * database URL, topic, number of messages.
 */
interface Outcome {
  /** From joining the group to the last message. */
  readonly seconds: number;
  readonly residentMb: number;
  readonly cpuSeconds: number;
}

const TIMEOUT_MS = 300_000;
const POLL_MS = 5;

const [mode, brokers = '', databaseUrl = '', topic = '', count = '0'] = process.argv.slice(2);

const kafka = createKafka(
  { brokers: brokers.split(','), clientId: 'bench', requestTimeoutMs: 30_000 },
  silentLogger(),
);
const pool = benchPool(databaseUrl, 8, mode === 'tekil');

interface Reader {
  /** Returns the number of messages that were read. */
  readonly countRead: () => number | Promise<number>;
  readonly stop: () => Promise<void>;
}

async function startTekil(): Promise<Reader> {
  const duplicates = new DuplicateLog(pool, silentLogger());
  const metrics = createMetrics();
  const never = (): Promise<never> => Promise.reject(new Error('an event was not recognised as a duplicate'));
  const consumer = new ExecutionConsumer(
    kafka,
    {
      claimSources: () => Promise.reject(new Error('there is only one venue')),
      findAlreadyHandled: (executions) => findAlreadyHandled(pool, executions),
      acknowledge: never,
      confirmCancels: never,
      confirmMoves: never,
      deliver: never,
      recordDuplicate: (execution) => {
        duplicates.add(execution);
      },
      quarantine: never,
      storeCheckAnswers: () => Promise.resolve(),
      publishDeadLetters: never,
      unavailableServer: () => undefined,
    },
    {
      topic,
      groupId: randomUUID(),
      parallelOrders: 16,
      maxBackoffMs: 10_000,
      onFatal: (error) => {
        throw error;
      },
    },
    metrics,
    silentLogger(),
  );
  await consumer.start();
  return {
    countRead: async () => {
      const { values } = await metrics.fillBridgeMessages.get();
      return values.reduce(
        (sum, { labels, value }) => (labels.verdict === 'duplicate' ? sum + value : sum),
        0,
      );
    },
    stop: async () => {
      await consumer.stop();
      await duplicates.close();
    },
  };
}

async function startMinimal(): Promise<Reader> {
  let read = 0;
  const consumer = kafka.consumer({ groupId: randomUUID(), maxWaitTimeInMs: 1_000 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    partitionsConsumedConcurrently: 4,
    eachBatch: async ({ batch }) => {
      const events = batch.messages.map(
        ({ value }) => JSON.parse(String(value)) as Record<'source' | 'type' | 'executionId', string>,
      );
      // Two steps, because batches of several partitions are processed at the same time.
      const processed = await countProcessed(pool, events);
      read += processed;
      await consumer.commitOffsets([
        { topic, partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) },
      ]);
    },
  });
  return { countRead: () => read, stop: () => consumer.disconnect() };
}

async function countProcessed(
  database: Pool,
  events: readonly Readonly<Record<'source' | 'type' | 'executionId', string>>[],
): Promise<number> {
  const { rows } = await database.query<{ event_id: string }>({
    name: 'count-processed',
    text: `
      select p.event_id from unnest($1::text[], $2::text[], $3::text[]) as e (source, event_type, event_id)
      join processed_events p using (source, event_type, event_id)`,
    values: [
      events.map(({ source }) => source),
      events.map(({ type }) => type),
      events.map(({ executionId }) => executionId),
    ],
  });
  return rows.length;
}

async function main(): Promise<Outcome> {
  const reader = await (mode === 'tekil' ? startTekil() : startMinimal());
  const startedAt = performance.now();
  while ((await reader.countRead()) < Number(count)) {
    if (performance.now() - startedAt > TIMEOUT_MS) throw new Error('the topic was not read in time');
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  const seconds = (performance.now() - startedAt) / 1_000;
  const residentMb = Math.round(process.memoryUsage.rss() / 2 ** 20);
  const { user, system } = process.cpuUsage();
  await reader.stop();
  await pool.end();
  return { seconds, residentMb, cpuSeconds: (user + system) / 1e6 };
}

void main().then((outcome) => {
  console.log(JSON.stringify(outcome));
});
