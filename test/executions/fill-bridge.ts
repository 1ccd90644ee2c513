import { randomUUID } from 'node:crypto';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { DuplicateLog } from '../../src/db/orders/duplicates';
import type { Pool } from '../../src/db/pool';
import { readOffsetsOf, type ReadOffsets } from '../../src/db/recovery/read-offsets';
import type { ExecutionBatch } from '../../src/domain/execution';
import { createDeadLetterProducer } from '../../src/fill-bridge/dead-letter';
import { ExecutionConsumer } from '../../src/fill-bridge/execution-consumer';
import type { ConsumerTimings } from '../../src/fill-bridge/feed-consumer';
import type { ExecutionPorts } from '../../src/fill-bridge/execution-slice';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics, type Metrics } from '../../src/platform/metrics';
import { connectExecutionPorts } from '../../src/services/fill-bridge';
import type { WatchedDelivery } from '../../src/services/tasks/waiting-executions';
import { TemporalUnavailableError, type ExecutionDelivery } from '../../src/temporal/interfaces';
import { anEvent } from '../support/execution-events';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

/** Replaces Temporal: records accepted executions, and can fail. */
export class RecordingDelivery implements ExecutionDelivery {
  readonly accepted: ExecutionBatch[] = [];
  attempts = 0;
  /** Called before each delivery is accepted. It may throw or take its time. */
  before: (batch: ExecutionBatch) => Promise<void> | void = () => undefined;

  async deliver(batch: ExecutionBatch): Promise<'order'> {
    this.attempts += 1;
    await this.before(batch);
    this.accepted.push(batch);
    return 'order';
  }

  /** The ids of the accepted executions, in order; of one order if it is given. */
  executionIds(clientOrderId?: string): string[] {
    return this.accepted
      .filter(({ key }) => clientOrderId === undefined || key.clientOrderId === clientOrderId)
      .flatMap(({ executions }) => executions.map(({ executionId }) => executionId));
  }
}

export function temporalIsDown(): never {
  throw new TemporalUnavailableError('no answer');
}

export interface RunningFillBridge {
  readonly consumer: ExecutionConsumer;
  readonly metrics: Metrics;
  readonly fatal: unknown[];
  stop(): Promise<void>;
}

export interface FillBridgeParts {
  readonly topics: TestTopics;
  readonly pool: Pool;
  readonly delivery: ExecutionDelivery;
  readonly groupId: string;
  readonly offsets?: ReadOffsets;
  readonly parallelOrders?: number;
  readonly maxBackoffMs?: number;
  readonly timings?: Partial<ConsumerTimings>;
  readonly wrapPorts?: (ports: ExecutionPorts) => ExecutionPorts;
}

/** Rebalances and stops are noticed sooner than in production, so that tests wait less. */
const SHORT_TIMINGS: Partial<ConsumerTimings> = {
  heartbeatIntervalMs: 300,
  fetchWaitMs: 100,
  offsetCheckMs: 300,
};

/** Starts the consumer of the fill-bridge in this process, with the given delivery instead of Temporal. */
export async function startFillBridge(parts: FillBridgeParts): Promise<RunningFillBridge> {
  const {
    topics,
    pool,
    delivery,
    groupId,
    maxBackoffMs = 400,
    parallelOrders = 16,
    timings,
    wrapPorts,
  } = parts;
  const metrics = createMetrics();
  const deadLetters = createDeadLetterProducer(topics.kafka, {
    topic: topics.names.deadLetters,
    timeoutMs: 5_000,
  });
  const duplicates = new DuplicateLog(pool, silentLogger());
  const watched: WatchedDelivery = {
    deliver: (batch) => delivery.deliver(batch),
    withoutRecent: (reports) => [...reports],
  };
  const ports = connectExecutionPorts(pool, watched, deadLetters, duplicates, silentLogger());
  const fatal: unknown[] = [];
  const consumer = new ExecutionConsumer(
    topics.kafka,
    wrapPorts?.(ports) ?? ports,
    {
      topic: topics.names.executions,
      groupId,
      parallelOrders,
      maxBackoffMs,
      onFatal: (error) => fatal.push(error),
      offsets: parts.offsets ?? readOffsetsOf(pool, 'complete'),
      timings: { ...SHORT_TIMINGS, ...timings },
    },
    metrics,
    silentLogger(),
  );
  await consumer.start();
  let stopping: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    await consumer.stop();
    await duplicates.close();
    await deadLetters.close();
  };
  return { consumer, metrics, fatal, stop: () => (stopping ??= stop()) };
}

/** The sum of a counter over all series that have the given labels. */
export async function countOf(
  counter: { get(): Promise<{ values: { value: number; labels: object }[] }> },
  labels: Readonly<Record<string, string>> = {},
): Promise<number> {
  const { values } = await counter.get();
  return values
    .filter((series) =>
      Object.entries(labels).every(([name, value]) => Reflect.get(series.labels, name) === value),
    )
    .reduce((sum, { value }) => sum + value, 0);
}

/** The surroundings of one test: its own topics, consumer group and delivery. */
export interface FillBridgeSetup {
  readonly topics: TestTopics;
  readonly delivery: RecordingDelivery;
  readonly groupId: string;
  /** Starts a fill-bridge. It is stopped after the test. */
  start(overrides?: Partial<FillBridgeParts>): Promise<RunningFillBridge>;
  /** Waits until the group has committed the end of `executions`. */
  everythingCommitted(groupId?: string, timeoutMs?: number): Promise<void>;
  close(): Promise<void>;
}

/** Creates a database for the calling test file and new surroundings for each test. Use the result inside the tests. */
export function useFillBridge(): Omit<FillBridgeSetup, 'close'> & { readonly pool: Pool } {
  let database: TestDatabase;
  let setup: FillBridgeSetup;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });
  beforeEach(async () => {
    setup = await createSetup(database.pool);
  });
  afterEach(async () => {
    await setup.close();
  });
  return {
    get pool() {
      return database.pool;
    },
    get topics() {
      return setup.topics;
    },
    get delivery() {
      return setup.delivery;
    },
    get groupId() {
      return setup.groupId;
    },
    start: (overrides) => setup.start(overrides),
    everythingCommitted: (...args) => setup.everythingCommitted(...args),
  };
}

async function createSetup(pool: Pool): Promise<FillBridgeSetup> {
  const topics = await createTestTopics();
  const delivery = new RecordingDelivery();
  const groupId = newGroupId();
  const running: RunningFillBridge[] = [];
  return {
    topics,
    delivery,
    groupId,
    start: async (overrides = {}) => {
      const fillBridge = await startFillBridge({ topics, pool, delivery, groupId, ...overrides });
      running.push(fillBridge);
      return fillBridge;
    },
    everythingCommitted: async (group = groupId, timeoutMs) => {
      const committed = async (): Promise<boolean> => (await topics.lagOf(group)) === 0;
      await waitFor('all offsets to be committed', committed, timeoutMs);
    },
    close: async () => {
      await Promise.all(running.map((fillBridge) => fillBridge.stop()));
      await topics.drop();
    },
  };
}

export function newGroupId(): string {
  return `test-${randomUUID()}`;
}

/** Fills of several orders in turn. The execution ids contain the order's number and the fill's number. */
export function fillsOf(
  orders: number,
  fillsEach: number,
  accountId = `a-${randomUUID()}`,
): ExecutionEvent[] {
  const run = randomUUID().slice(0, 8);
  return Array.from({ length: orders * fillsEach }, (_, n) => {
    const order = n % orders;
    const executionId = `${run}-${order}-${Math.floor(n / orders)}`;
    return anEvent({ accountId, clientOrderId: `order-${order}`, executionId });
  });
}

/** The execution ids of events; of one order if it is given. */
export function idsOf(events: readonly ExecutionEvent[], clientOrderId?: string): string[] {
  return events
    .filter((event) => clientOrderId === undefined || event.clientOrderId === clientOrderId)
    .map(({ executionId }) => executionId);
}
