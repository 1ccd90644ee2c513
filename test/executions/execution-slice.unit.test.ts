import { SIGNAL_LIMITS } from '../../src/domain/execution';
import { createLimiter } from '../../src/platform/limiter';
import type { KafkaMessage } from 'kafkajs';
import { executionEvent, executionOf, type ExecutionEvent } from '../../src/contracts/execution-event';
import { hashExecution } from '../../src/domain/content-hash';
import {
  MAX_SET_ASIDE_BYTES,
  MAX_SET_ASIDE_MESSAGES,
  processSlice,
  splitDuplicates,
  type ExecutionPorts,
  type Slice,
  type SliceControl,
} from '../../src/fill-bridge/execution-slice';
import { groupByOrder, type ConsumedExecution } from '../../src/kafka/consumed-executions';
import { createMetrics } from '../../src/platform/metrics';
import { aMessage, anEvent } from '../support/execution-events';

function consumed(offset: number, overrides: Partial<ExecutionEvent> = {}): ConsumedExecution {
  const event = executionEvent.parse(anEvent({ executionId: `E-${offset}`, ...overrides }));
  return { offset: String(offset), ...hashExecution(executionOf(event)) };
}

const offsets = (executions: readonly ConsumedExecution[]) => executions.map(({ offset }) => offset);

describe('duplicates', () => {
  test('an execution that was already handled is a duplicate', () => {
    const [first, second] = [consumed(1), consumed(2)];
    const { duplicates, fresh } = splitDuplicates([first, second], new Set([first]));
    expect([offsets(duplicates), offsets(fresh)]).toEqual([['1'], ['2']]);
  });

  test('each content of an identity is delivered once', () => {
    const executions = [
      consumed(1, { executionId: 'E' }),
      consumed(2, { executionId: 'E' }),
      consumed(3, { executionId: 'E', price: '2' }),
      consumed(4, { executionId: 'E', price: '2' }),
      consumed(5, { executionId: 'E' }),
    ];
    const { duplicates, fresh } = splitDuplicates(executions, new Set());
    expect([offsets(duplicates), offsets(fresh)]).toEqual([
      ['2', '4', '5'],
      ['1', '3'],
    ]);
  });

  test('the same id with two types or two sources identifies two executions', () => {
    const bust = { type: 'BUST', refExecutionId: 'F', quantity: undefined, price: undefined } as const;
    const executions = [
      consumed(1, { executionId: 'E' }),
      consumed(2, { executionId: 'E', source: 'OTHER' }),
      consumed(3, { executionId: 'E', ...bust }),
    ];
    expect(splitDuplicates(executions, new Set()).duplicates).toEqual([]);
  });
});

describe('deliveries', () => {
  test('keep the sequence within each order', () => {
    const executions = [1, 2, 3, 4, 5].map((n) =>
      consumed(n, { clientOrderId: n % 2 === 0 ? 'even' : 'odd' }),
    );
    const deliveries = groupByOrder(executions);
    expect(deliveries.map(({ key }) => key.clientOrderId)).toEqual(['odd', 'even']);
    expect(deliveries.map(({ signals }) => signals.map(offsets))).toEqual([[['1', '3', '5']], [['2', '4']]]);
  });

  test('separate orders of two accounts with the same client order id', () => {
    const deliveries = groupByOrder([consumed(1), consumed(2, { accountId: 'other' })]);
    expect(deliveries.map(({ key }) => key.accountId)).toEqual(['acme', 'other']);
  });

  test('limit the number of executions per signal', () => {
    const executions = Array.from({ length: SIGNAL_LIMITS.maxItems * 2 + 1 }, (_, n) => consumed(n));
    const [delivery] = groupByOrder(executions);
    expect(delivery?.signals.map((signal) => signal.length)).toEqual([100, 100, 1]);
    expect(delivery?.signals.flatMap(offsets)).toEqual(offsets(executions));
  });

  test('limit the size of a signal', () => {
    const executions = Array.from({ length: 99 }, (_, n) => consumed(n, { reason: '€'.repeat(1_000) }));
    const signals = groupByOrder(executions)[0]?.signals ?? [];
    expect(signals.length).toBe(2);
    for (const signal of signals) {
      const bytes = Buffer.byteLength(JSON.stringify(signal.map(({ execution }) => execution)));
      expect(bytes).toBeLessThan(SIGNAL_LIMITS.maxBytes * 1.01);
    }
    expect(signals.flatMap(offsets)).toEqual(offsets(executions));
  });
});

const LARGE = Buffer.alloc(1_000_000, 'x');
const MESSAGES = 30;
const PER_BATCH = Math.floor(MAX_SET_ASIDE_BYTES / LARGE.length);

type MessageParts = Partial<Pick<KafkaMessage, 'key' | 'value' | 'headers'>>;

const malformed = (count: number, parts: MessageParts): KafkaMessage[] =>
  Array.from({ length: count }, (_, offset) => ({
    ...aMessage(anEvent(), { value: Buffer.from('x') }),
    offset: String(offset),
    timestamp: '0',
    attributes: 0,
    headers: {},
    ...parts,
  }));

describe('malformed messages that are too large for one request', () => {
  const published: number[] = [];
  let heartbeats = 0;
  let fails = false;
  let mayContinue = (): boolean => true;
  const ports: ExecutionPorts = {
    claimSources: () => Promise.reject(new Error('there is only one venue')),
    findAlreadyHandled: () => Promise.resolve(new Set()),
    acknowledge: () => Promise.resolve(new Set()),
    confirmCancels: () => Promise.resolve(new Set()),
    confirmMoves: () => Promise.resolve(new Set()),
    deliver: () => Promise.resolve('order'),
    recordDuplicate: () => undefined,
    quarantine: () => Promise.resolve(),
    storeCheckAnswers: () => Promise.resolve(),
    publishDeadLetters: (letters) => {
      if (fails && published.length === 2) return Promise.reject(new Error('the broker is gone'));
      published.push(letters.length);
      return Promise.resolve();
    },
    unavailableServer: () => 'kafka',
  };
  const control: SliceControl = {
    metrics: createMetrics(),
    limiter: createLimiter(1),
    maxHeldOrders: 1,
    slowOrderMs: 1_000,
    mayContinue: () => mayContinue(),
    heartbeat: () => {
      heartbeats += 1;
      return Promise.resolve();
    },
  };
  const aSlice = (messages: KafkaMessage[]): Slice => ({
    topic: 'executions',
    partition: 0,
    messages,
    lastOffset: messages.at(-1)?.offset ?? '0',
    done: new Set(),
    held: new Map(),
  });
  beforeEach(() => {
    published.length = 0;
    heartbeats = 0;
    fails = false;
    mayContinue = () => true;
  });

  test.each<[string, MessageParts]>([
    ['values', { value: LARGE }],
    ['keys', { key: LARGE }],
    ['headers', { headers: { trace: LARGE } }],
    [
      'headers with several values',
      { headers: { trace: [LARGE.subarray(0, 500_000), 'x'.repeat(500_000)] } },
    ],
    ['header names', { headers: { ['x'.repeat(1_000_000)]: '' } }],
  ])('are set aside in batches with a heartbeat after each if they have large %s', async (_, parts) => {
    const slice = aSlice(malformed(MESSAGES, parts));
    await processSlice(slice, ports, control);
    expect(published).toEqual([PER_BATCH, PER_BATCH, PER_BATCH, MESSAGES - 3 * PER_BATCH]);
    expect(heartbeats).toBe(published.length);
    expect(slice.done.size).toBe(MESSAGES);
  });

  test('are set aside in batches if there are many small ones', async () => {
    await processSlice(aSlice(malformed(2 * MAX_SET_ASIDE_MESSAGES + 1, {})), ports, control);
    expect(published).toEqual([MAX_SET_ASIDE_MESSAGES, MAX_SET_ASIDE_MESSAGES, 1]);
    expect(heartbeats).toBe(published.length);
  });

  test('are done as far as they were set aside before an error', async () => {
    const slice = aSlice(malformed(MESSAGES, { value: LARGE }));
    fails = true;
    await expect(processSlice(slice, ports, control)).rejects.toThrow('the broker is gone');
    expect(slice.done.size).toBe(2 * PER_BATCH);
  });

  test('are left to the next owner of the partition after the current batch', async () => {
    const slice = aSlice(malformed(MESSAGES, { value: LARGE }));
    mayContinue = () => published.length === 0;
    await processSlice(slice, ports, control);
    expect(published).toEqual([PER_BATCH]);
    expect(slice.done.size).toBe(PER_BATCH);
  });
});
