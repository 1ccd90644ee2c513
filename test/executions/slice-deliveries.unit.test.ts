import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { orderWorkflowId } from '../../src/domain/order';
import { PartitionState } from '../../src/fill-bridge/assigned-partitions';
import { processSlice, type ExecutionPorts, type Slice } from '../../src/fill-bridge/execution-slice';
import { ReadReports } from '../../src/fill-bridge/read-reports';
import { createLimiter } from '../../src/platform/limiter';
import { createMetrics } from '../../src/platform/metrics';
import { aMessage, anAcknowledgement, anEvent } from '../support/execution-events';
import { countOf } from './fill-bridge';

const ACKNOWLEDGEMENT = anAcknowledgement({ executionId: 'N' });
const FILL = anEvent({ executionId: 'F' });
const UNCOUNTED_CANCEL = { ...ACKNOWLEDGEMENT, type: 'CANCELLED', executionId: 'C' } as const;
const CANCEL = { ...UNCOUNTED_CANCEL, cumulativeQuantity: '0.00' };

function setup(events: readonly ExecutionEvent[], change: Partial<ExecutionPorts> = {}) {
  const acknowledged: string[] = [];
  const delivered: string[] = [];
  const slice: Slice = {
    topic: 'executions',
    partition: 0,
    messages: events.map((event, offset) => ({
      ...aMessage(event),
      offset: String(offset),
      timestamp: '0',
      attributes: 0,
      headers: {},
    })),
    lastOffset: String(events.length - 1),
    done: new Set(),
    held: new Map(),
  };
  const ports: ExecutionPorts = {
    claimSources: () => Promise.reject(new Error('there is only one venue')),
    findAlreadyHandled: () => Promise.resolve(new Set()),
    acknowledge: (executions) => {
      acknowledged.push(...executions.map(({ execution }) => execution.executionId));
      return Promise.resolve(new Set(executions));
    },
    confirmCancels: (executions) => ports.acknowledge(executions),
    confirmMoves: (executions) => ports.acknowledge(executions),
    deliver: ({ executions }) => {
      delivered.push(...executions.map(({ executionId }) => executionId));
      return Promise.resolve('order');
    },
    recordDuplicate: () => undefined,
    quarantine: () => Promise.resolve(),
    storeCheckAnswers: () => Promise.resolve(),
    publishDeadLetters: () => Promise.resolve(),
    unavailableServer: () => undefined,
    ...change,
  };
  const [metrics, read] = [createMetrics(), new ReadReports()];
  const run = async (mayContinue = (): boolean => true) => {
    await processSlice(
      slice,
      ports,
      {
        metrics,
        limiter: createLimiter(1),
        maxHeldOrders: 9,
        slowOrderMs: Infinity,
        mayContinue,
        heartbeat: () => Promise.resolve(),
      },
      read,
    );
    return { acknowledged, delivered };
  };
  return { slice, run, metrics };
}

describe('a report counts as a duplicate', () => {
  function setupRetries() {
    const server = { isBooked: false, isAnswering: false, shown: 0 };
    const { slice, run, metrics } = setup([FILL], {
      findAlreadyHandled: (executions) => Promise.resolve(new Set(server.isBooked ? executions : [])),
      deliver: () => (server.isAnswering ? Promise.resolve('order') : Promise.reject(new Error('timeout'))),
      recordDuplicate: () => (server.shown += 1),
      unavailableServer: () => 'temporal',
    });
    const read = async (...offsets: string[]) => {
      slice.held.clear();
      slice.messages = offsets.map((offset) => ({ ...slice.messages[0], offset }));
      await run();
      expect(await countOf(metrics.duplicateExecutions)).toBe(server.shown);
      return server.shown;
    };
    return { server, slice, metrics, read };
  }

  test('never if its signal arrived without an answer, and its message is read again', async () => {
    const { server, slice, metrics, read } = setupRetries();
    await read('0');
    server.isBooked = true;
    expect([await read('0'), [...slice.done]]).toEqual([0, ['0']]);
    expect(await countOf(metrics.fillBridgeMessages, { verdict: 'duplicate' })).toBe(0);
    expect(await read('1')).toBe(1);
  });

  test('once for each further message, also while the first is not booked', async () => {
    const { server, read } = setupRetries();
    expect([await read('0'), await read('1'), await read('0', '1')]).toEqual([0, 1, 1]);
    server.isAnswering = true;
    expect(await read('0', '1', '2', '3')).toBe(3);
  });
});

describe('the executions of an order in a slice', () => {
  test.each([
    ['skip the workflow if there is only an acknowledgement', [ACKNOWLEDGEMENT], ['N'], []],
    ['skip it if there is only a cancel without fills', [CANCEL], ['C'], []],
    [
      'skip it if there is only a confirmed move',
      [{ ...ACKNOWLEDGEMENT, type: 'REPLACED', attempt: 1 }],
      ['N'],
      [],
    ],
    ['go to it if the cancel has no total', [UNCOUNTED_CANCEL], [], ['C']],
    ['all go to it if the cancel follows a fill', [FILL, CANCEL], [], ['F', 'C']],
    ['go to the workflow if there is only a fill', [FILL], [], ['F']],
    ['all go to the workflow if a fill follows the acknowledgement', [ACKNOWLEDGEMENT, FILL], [], ['N', 'F']],
  ])('%s', async (_, events, acknowledged, delivered) => {
    expect(await setup(events).run()).toEqual({ acknowledged, delivered });
  });

  test('wait while the order is held, and those of other orders do not', async () => {
    const { slice, run } = setup([FILL, anEvent({ executionId: 'G', clientOrderId: 'other' })]);
    slice.held.set(orderWorkflowId(FILL), { server: 'temporal' });
    expect(await run()).toMatchObject({ delivered: ['G'] });
    expect([...slice.done]).toEqual(['1']);
  });

  test('are not delivered after an error that a retry would not fix', async () => {
    const deliver = jest.fn(() => Promise.reject(new Error('a bug')));
    const { run } = setup([FILL, anEvent({ executionId: 'G', clientOrderId: 'other' })], { deliver });
    await expect(run()).rejects.toThrow('a bug');
    expect(deliver).toHaveBeenCalledTimes(1);
  });

  test('are left to the next owner if the partition is revoked during the search for duplicates', async () => {
    let isOwner = true;
    const findAlreadyHandled: ExecutionPorts['findAlreadyHandled'] = () => {
      isOwner = false;
      return Promise.resolve(new Set());
    };
    const { run } = setup([ACKNOWLEDGEMENT], { findAlreadyHandled });
    expect(await run(() => isOwner)).toEqual({ acknowledged: [], delivered: [] });
  });
});

describe('a partition whose offsets 10 to 19 are done', () => {
  test.each([
    ['keeps them as read if the next fetch follows them', 20, { from: 10, end: 20 }],
    ['does not count the offsets that a fetch has skipped as read', 30, { from: 30, end: 30 }],
    ['starts counting again if a fetch is before them', 5, { from: 5, end: 5 }],
  ])('%s', (_, offset, unstored) => {
    const state = new PartitionState();
    state.recordFetch(10);
    state.recordSlice('19');
    state.recordFetch(offset);
    expect(state.unstored).toEqual(unstored);
  });

  test.each([
    ['is read on without a held order', false, { end: 20n, accountIds: ['acme'] }],
    ['bypasses no order while it is paused', true, undefined],
  ])('%s', (_, isPaused, bypass) => {
    const state = new PartitionState();
    state.held.set(orderWorkflowId(FILL), { server: 'temporal' });
    state.recordBypass('19', isPaused);
    expect([String(state.bypass?.end), state.bypass?.accountIds]).toEqual([
      String(bypass?.end),
      bypass?.accountIds,
    ]);
  });
});
