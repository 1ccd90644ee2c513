import type { EachBatchPayload, Kafka } from 'kafkajs';
import { ExecutionConsumer } from '../../src/fill-bridge/execution-consumer';
import type { ExecutionPorts } from '../../src/fill-bridge/execution-slice';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { aMessage, anEvent } from '../support/execution-events';
import { waitFor } from '../support/wait-for';

jest.mock('../../src/kafka/client', () => ({ kafkaUntil: (kafka: Kafka) => kafka }));

type Listener = (event: { payload: unknown }) => void;

/** Replaces kafkajs to produce situations that a real broker can't be forced into, such as a batch from an earlier assignment. */
class FakeKafka {
  readonly listeners = new Map<string, Listener>();
  readonly seeks: string[] = [];
  readonly committed: string[] = [];
  readonly resolved: string[] = [];
  groupOffset = '-1';
  /** Called while the group's offset is fetched. */
  duringFetch: () => void = () => undefined;
  eachBatch: (payload: EachBatchPayload) => Promise<void> = () => Promise.reject(new Error('not running'));

  readonly kafka = {
    consumer: ({
      partitionAssigners: [createAssigner],
    }: {
      partitionAssigners: [(parts: object) => unknown];
    }) => ({
      assigner: createAssigner({
        cluster: { findGroupCoordinator: () => Promise.resolve(this.coordinator) },
      }),
      events: { GROUP_JOIN: 'join', HEARTBEAT: 'heartbeat', STOP: 'stop', CRASH: 'crash' },
      on: (event: string, listener: Listener) => this.listeners.set(event, listener),
      connect: () => Promise.resolve(),
      subscribe: () => Promise.resolve(),
      run: (options: { eachBatch: FakeKafka['eachBatch'] }) => {
        this.eachBatch = options.eachBatch;
        return Promise.resolve();
      },
      seek: ({ offset }: { offset: string }) => this.seeks.push(offset),
    }),
    admin: () => ({
      connect: () => Promise.resolve(),
      events: {},
      on: () => undefined,
      fetchOffsets: () => Promise.resolve(this.fetchOffsets()),
    }),
  } as unknown as Kafka;

  readonly coordinator = {
    isConnected: () => true,
    offsetFetch: () => Promise.resolve({ responses: this.fetchOffsets() }),
  };

  fetchOffsets() {
    this.duringFetch();
    return [{ topic: 'executions', partitions: [{ partition: 0, offset: this.groupOffset }] }];
  }

  join(): void {
    this.listeners.get('join')?.({ payload: { memberAssignment: { executions: [0] } } });
  }

  /** Sends a heartbeat event and waits until it has been handled. */
  async heartbeat(): Promise<void> {
    this.listeners.get('heartbeat')?.({ payload: {} });
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** Passes a batch to the consumer: messages of one order with these offsets. */
  deliver(...offsets: readonly string[]): Promise<void> {
    const messages = offsets.map((offset) => ({ ...aMessage(anEvent({ executionId: offset })), offset }));
    return this.eachBatch({
      batch: {
        topic: 'executions',
        partition: 0,
        messages,
        fetchedOffset: offsets[0],
        firstOffset: () => offsets[0],
        lastOffset: () => offsets.at(-1),
      },
      isRunning: () => true,
      isStale: () => false,
      heartbeat: () => Promise.resolve(),
      pause: () => () => undefined,
      resolveOffset: (offset: string) => this.resolved.push(offset),
      commitOffsetsIfNecessary: (offsets: {
        readonly topics: readonly { readonly partitions: readonly { readonly offset: string }[] }[];
      }) => {
        this.committed.push(
          ...offsets.topics.flatMap((topic) => topic.partitions).map(({ offset }) => offset),
        );
        return Promise.resolve();
      },
    } as unknown as EachBatchPayload);
  }
}

describe('the execution consumer', () => {
  const delivered: string[] = [];
  let deliver: ExecutionPorts['deliver'];
  let fake: FakeKafka;
  const fatal: unknown[] = [];

  beforeEach(async () => {
    delivered.length = 0;
    fatal.length = 0;
    deliver = ({ executions }) => {
      delivered.push(...executions.map(({ executionId }) => executionId));
      return Promise.resolve('order');
    };
    fake = new FakeKafka();
    const consumer = new ExecutionConsumer(
      fake.kafka,
      {
        claimSources: () => Promise.reject(new Error('there is only one venue')),
        findAlreadyHandled: () => Promise.resolve(new Set()),
        acknowledge: () => Promise.resolve(new Set()),
        confirmCancels: () => Promise.resolve(new Set()),
        confirmMoves: () => Promise.resolve(new Set()),
        deliver: (batch) => deliver(batch),
        recordDuplicate: () => undefined,
        quarantine: () => Promise.resolve(),
        storeCheckAnswers: () => Promise.resolve(),
        publishDeadLetters: () => Promise.resolve(),
        unavailableServer: () => 'temporal',
      },
      {
        topic: 'executions',
        groupId: 'fill-bridge',
        parallelOrders: 4,
        maxBackoffMs: 1_000,
        onFatal: (error) => fatal.push(error),
      },
      createMetrics(),
      silentLogger(),
    );
    await consumer.start();
    fake.join();
  });

  test('starts at the committed offset, even if kafkajs first returns a later batch', async () => {
    fake.groupOffset = '5';
    await fake.deliver('9', '10');
    expect([fake.seeks, delivered, fake.resolved]).toEqual([['5'], [], []]);
    await fake.deliver('5', '6');
    expect(delivered).toEqual(['5', '6']);
    // The same after a rebalance: another member may have had the partition in the meantime.
    fake.join();
    await fake.deliver('7', '8');
    expect([fake.seeks, delivered]).toEqual([
      ['5', '5'],
      ['5', '6'],
    ]);
    expect(fatal).toEqual([]);
  });

  test('commits past a waiting execution once compaction has removed it', async () => {
    fake.groupOffset = '5';
    const accept = deliver;
    deliver = () => Promise.reject(new Error('Temporal is down'));
    await fake.deliver('5', '6', '7');
    await waitFor('the retry', () => fake.seeks.length > 0);
    deliver = accept;
    await fake.deliver('5', '7');
    expect([delivered, fake.committed]).toEqual([['5', '7'], ['8']]);
  });

  test('continues after a gap in the offsets once it has seeked to the start of the gap', async () => {
    fake.groupOffset = '5';
    await fake.deliver('8');
    await fake.deliver('8');
    expect([fake.seeks, delivered]).toEqual([['5'], ['8']]);
  });

  test('reads the topic from the beginning if the committed offset disappears, even without a new batch', async () => {
    fake.groupOffset = '5';
    await fake.deliver('5', '6');
    fake.groupOffset = '7';
    await fake.heartbeat();
    expect([fake.committed, fake.seeks]).toEqual([['7'], []]);
    fake.groupOffset = '-1';
    await fake.heartbeat();
    await fake.heartbeat();
    expect(fake.seeks).toEqual(['-2']);
    // It commits offset 7 again, which belongs to the new topic.
    await fake.deliver('0');
    await fake.deliver('0', '6');
    expect([fake.committed, delivered]).toEqual([
      ['7', '7'],
      ['5', '6', '0', '6'],
    ]);
  });

  test('reads the topic from the beginning if the committed offset disappears before it has read anything', async () => {
    fake.groupOffset = '5';
    await fake.heartbeat();
    fake.groupOffset = '-1';
    await fake.heartbeat();
    expect(fake.seeks).toEqual(['-2']);
  });

  test('does not mistake a new group or a broker that does not answer for a new topic', async () => {
    await fake.heartbeat();
    await fake.deliver('0');
    await fake.deliver('0');
    fake.duringFetch = () => {
      throw new Error('no answer');
    };
    await fake.heartbeat();
    expect([fake.seeks, fake.committed, fatal]).toEqual([['-2'], ['1'], []]);
  });

  test('commits after each slice, up to the last delivered execution', async () => {
    fake.groupOffset = '5';
    const offsets = Array.from({ length: 1_500 }, (_, n) => String(n + 5));
    await fake.deliver(...offsets);
    expect(fake.committed).toEqual(['1005', '1505']);
  });

  test('neither delivers nor commits any more if its partitions are reassigned during a batch', async () => {
    fake.groupOffset = '5';
    deliver = ({ executions }) => {
      delivered.push(...executions.map(({ executionId }) => executionId));
      fake.join();
      return Promise.resolve('order');
    };
    const offsets = Array.from({ length: 1_500 }, (_, n) => String(n + 5));
    await fake.deliver(...offsets);
    expect(delivered).toHaveLength(100);
    expect([fake.committed, fake.resolved]).toEqual([[], []]);
    expect(fatal).toEqual([]);
  });

  test('delivers nothing of a batch if its partitions are reassigned before it starts', async () => {
    fake.groupOffset = '5';
    fake.duringFetch = () => {
      fake.duringFetch = () => undefined;
      fake.join();
    };
    await fake.deliver('5', '6');
    expect([delivered, fake.committed, fake.resolved]).toEqual([[], [], []]);
  });

  test('never commits past an execution that Temporal has not accepted', async () => {
    fake.groupOffset = '5';
    deliver = () => Promise.reject(new Error('not accepted'));
    await fake.deliver('5', '6', '7');
    await fake.deliver('8', '9');
    expect(fake.committed).toEqual([]);
    fake.join();
    deliver = () => Promise.resolve('order');
    await fake.deliver('5', '6');
    expect(fake.resolved).toEqual(['7', '9', '6']);
  });
});
