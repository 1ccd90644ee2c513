// runs: system, waiting
import { Worker } from '@temporalio/worker';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import type { Execution } from '../../src/domain/execution';
import { orderSummary, orderWorkflowId } from '../../src/domain/order';
import { workflowBundlePath } from '../../src/temporal/worker';
import { MAX_BATCH_BYTES } from '../../workflows/execution-queue';
import { executionsSignal, orderRunQuery, replaceUpdate } from '../../workflows/messages';
import { ACCEPTED_UNSENT, recordingActivities, REFUSED } from '../temporal/recording-activities';
import { anExecutionOf, anOrderCommand } from '../support/orders';
import {
  connectHarness,
  startOrderWorkflow,
  untilContinuedAsNew,
  type RunningOrder,
  type TemporalHarness,
} from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

/** Together 4 MB: twice the maximum size of a run's input. */
const BACKLOG_SIGNALS = 40;
const BACKLOG_PER_SIGNAL = 50;

function backlogOf(command: AcceptOrderCommand, signal: number): Execution[] {
  return Array.from({ length: BACKLOG_PER_SIGNAL }, (_, number) =>
    anExecutionOf(command, 'FILL', {
      executionId: `${signal}-${number}`,
      reason: 'long'.repeat(450),
    }),
  );
}

const numbers = (length: number): string[] => Array.from({ length }, (_, number) => String(number));

const awaitCommand = ({ recorded }: RunningOrder, command: 'NEW_ORDER' | 'CANCEL' | 'STATUS_REQUEST') =>
  waitFor(`the command ${command}`, () => recorded.commands.includes(command));

describe('an order workflow', () => {
  let harness: TemporalHarness;
  beforeAll(async () => {
    harness = await connectHarness();
  });
  afterAll(async () => {
    await harness.close();
  });

  test('sends the order, applies its executions and ends when the order is filled', async () => {
    const order = await harness.startOrder({ request: { quantity: '3' } });
    const { command, handle, recorded, report } = order;
    await report('NEW');
    await handle.signal(executionsSignal, [anExecutionOf(command, 'FILL'), anExecutionOf(command, 'FILL')]);
    await report('FILL');
    expect(await handle.result()).toEqual({ outcome: 'accepted', status: 'FILLED', cumulativeQuantity: '3' });
    expect(recorded.accepted).toEqual([command.requestId]);
    expect(recorded.commands).toEqual(['NEW_ORDER']);
    expect(recorded.executionIds).toHaveLength(4);
  });

  test('sends the order in a separate step if it was not sent when it was accepted', async () => {
    const order = await harness.startOrder({
      request: { quantity: '1' },
      override: () => ({ acceptOrder: () => Promise.resolve(ACCEPTED_UNSENT) }),
    });
    await awaitCommand(order, 'NEW_ORDER');
    await order.report('FILL');
    await order.handle.result();
    expect(order.recorded.commands).toEqual(['NEW_ORDER']);
  });

  test('ends without sending a refused order', async () => {
    const { handle, recorded } = await harness.startOrder({
      override: () => ({ acceptOrder: () => Promise.resolve(REFUSED) }),
    });
    expect(await handle.result()).toEqual({
      outcome: 'refused',
      status: 'REFUSED',
      code: 'STALE_QUOTE',
      cumulativeQuantity: '0',
    });
    expect(recorded.commands).toEqual([]);
  });

  test('ends without sending the order if its key belongs to another request', async () => {
    const { handle, recorded } = await harness.startOrder({
      override: () => ({
        acceptOrder: () => Promise.resolve({ ...ACCEPTED_UNSENT, outcome: 'superseded', status: 'NEW' }),
      }),
    });
    expect((await handle.result()).outcome).toBe('superseded');
    expect(recorded.commands).toEqual([]);
  });

  test('applies executions that arrive while the order is being refused', async () => {
    const { handle, recorded } = await harness.startOrder({
      override: () => ({
        acceptOrder: async (command) => {
          await harness.client.workflow
            .getHandle(orderWorkflowId(command.request))
            .signal(executionsSignal, [anExecutionOf(command, 'FILL')]);
          return REFUSED;
        },
      }),
    });
    await handle.result();
    await waitFor('the fill to be applied', () => recorded.batches.length > 0);
    expect(recorded.batches).toHaveLength(1);
  });

  test('shows a failing activity with its attempts and message, and continues when the activity succeeds', async () => {
    let failing = true;
    const { handle, report } = await harness.startOrder({
      request: { quantity: '1' },
      override: () => ({
        acceptOrder: () =>
          failing
            ? Promise.reject(new Error('the quote gate did not answer within 250 ms'))
            : Promise.resolve(ACCEPTED_UNSENT),
      }),
    });
    const pending = await waitFor('a third attempt', async () => {
      const { raw } = await handle.describe();
      const [activity] = raw.pendingActivities ?? [];
      return activity !== undefined && (activity.attempt ?? 0) >= 3 ? activity : undefined;
    });
    expect(pending.lastFailure?.message).toContain('the quote gate did not answer within 250 ms');
    failing = false;
    await report('FILL');
    expect((await handle.result()).status).toBe('FILLED');
  });

  test('sends one cancel for repeated cancel requests', async () => {
    const order = await harness.startOrder();
    for (let request = 0; request < 3; request += 1) await order.cancel();
    await awaitCommand(order, 'CANCEL');
    // The order is cancelled only when the venue reports it.
    expect((await order.handle.query(orderRunQuery)).status).toBe('PENDING_NEW');
    await order.report('FILL');
    await order.report('CANCELLED');
    expect(await order.handle.result()).toMatchObject({ status: 'CANCELLED', cumulativeQuantity: '1' });
    expect(order.recorded.commands).toEqual(['NEW_ORDER', 'CANCEL']);
  });

  test('requests the order status once after a rejected cancel, and can then send another cancel', async () => {
    const order = await harness.startOrder();
    const { recorded, report, cancel } = order;
    await cancel(1);
    await awaitCommand(order, 'CANCEL');
    await report('CANCEL_REJECTED', { executionId: 'rejected' });
    await awaitCommand(order, 'STATUS_REQUEST');
    await report('STATUS');
    // A duplicate or unexpected rejection causes no status request: the venue might answer it with another rejection.
    await report('CANCEL_REJECTED', { executionId: 'rejected' });
    await report('CANCEL_REJECTED', { executionId: 'unexpected', attempt: 7 });
    await waitFor('the rejections to be applied', () => recorded.executionIds.includes('unexpected'));
    await cancel(1);
    await cancel(2);
    await waitFor('the second cancel', () => recorded.commands.length === 4);
    await report('CANCELLED');
    expect(await order.handle.result()).toMatchObject({ status: 'CANCELLED' });
    expect(recorded.commands).toEqual(['NEW_ORDER', 'CANCEL', 'STATUS_REQUEST', 'CANCEL']);
    expect(recorded.cancelAttempts).toEqual([1, 2]);
  });

  test('does not treat a rejected cancel as an acknowledgement of the order', async () => {
    const { handle, recorded, report } = await harness.startOrder({
      request: { quantity: '1' },
      answerTimeoutMs: 1_500,
    });
    await report('CANCEL_REJECTED');
    await waitFor('the order to be unacknowledged', () => recorded.givenUp.length === 1);
    await report('FILL');
    await handle.result();
  });

  test('requests the status of an unacknowledged order and never sends the order again', async () => {
    const order = await harness.startOrder({ request: { quantity: '1' }, answerTimeoutMs: 200 });
    await awaitCommand(order, 'STATUS_REQUEST');
    expect(order.recorded.givenUp).toMatchObject([{ command: 'NEW_ORDER', attempt: 1, sent: true }]);
    await order.report('FILL');
    await order.handle.result();
    expect(order.recorded.commands).toEqual(['NEW_ORDER', 'STATUS_REQUEST']);
  });

  test('asks the venue about a day order after the end of the trading day, until the order has ended', async () => {
    const order = await harness.startOrder({
      request: { quantity: '1', timeInForce: 'day', type: 'limit', limitPrice: '1.08' },
      expireAfterMs: 1_500,
      answerTimeoutMs: 500,
    });
    await order.report('NEW');
    await awaitCommand(order, 'STATUS_REQUEST');
    expect(Date.now()).toBeGreaterThanOrEqual(Date.parse(order.command.expiresAt!));
    await waitFor('the missing answer to be recorded', () =>
      order.recorded.givenUp.some(({ command }) => command === 'STATUS_REQUEST'),
    );
    await waitFor('the next status request', () => order.recorded.sent.length === 2);
    await order.report('EXPIRED');
    expect((await order.handle.result()).status).toBe('EXPIRED');
    expect(order.recorded.commands).toEqual(['NEW_ORDER', 'STATUS_REQUEST', 'STATUS_REQUEST']);
    const [first, second] = order.recorded.sent.map(({ attempt }) => attempt);
    expect(second).toBeGreaterThan(first!);
  });

  test('applies one batch at a time, in the order in which executions arrived', async () => {
    const total = 60;
    let busy = 0;
    const { handle, recorded, report } = await harness.startOrder({
      request: { quantity: String(total) },
      override: ({ applyExecutions }) => ({
        applyExecutions: async (command) => {
          busy += 1;
          expect(busy).toBe(1);
          await new Promise((resolve) => setTimeout(resolve, 5));
          busy -= 1;
          return applyExecutions(command);
        },
      }),
    });
    for (const executionId of numbers(total)) await report('FILL', { executionId });
    await handle.result();
    expect(recorded.executionIds).toEqual(numbers(total));
  });

  test('continues as new after many signals and loses none of them', async () => {
    const total = 40;
    const { handle, recorded, report, cancel } = await harness.startOrder({
      request: { quantity: String(total) },
      maxSignalsPerRun: 7,
    });
    await cancel();
    const executionIds = numbers(total);
    // Wait after one half: a slow worker could receive all fills in one task, and the first run would end the workflow.
    await untilContinuedAsNew(handle, async () => {
      for (const executionId of executionIds.slice(0, total / 2)) await report('FILL', { executionId });
    });
    for (const executionId of executionIds.slice(total / 2)) await report('FILL', { executionId });
    expect(await handle.result()).toEqual({
      outcome: 'accepted',
      status: 'FILLED',
      cumulativeQuantity: '40',
    });
    expect(recorded.executionIds).toEqual(executionIds);
    // The next runs send neither the order nor the cancel again.
    expect(recorded.commands).toEqual(['NEW_ORDER', 'CANCEL']);
    expect(recorded.accepted).toHaveLength(1);
  });

  test('continues as new after some hundred events without a signal, and still shows its order', async () => {
    const { handle, command } = await harness.startOrder();
    const { runId } = await handle.describe();
    for (let sent = 0; sent < 100 && (await handle.describe()).runId === runId; sent += 1)
      await handle.executeUpdate(replaceUpdate, { args: [{ replaceId: `r${sent}`, quantity: '11' }] });
    const first = harness.client.workflow.getHandle(handle.workflowId, runId);
    const { status, historyLength } = await first.describe();
    expect([status.name, Math.floor(historyLength / 100)]).toEqual(['CONTINUED_AS_NEW', 5]);
    const { currentDetails } = await handle.query<{ currentDetails: string }>('__temporal_workflow_metadata');
    expect(currentDetails).toContain(orderSummary(command.request));
    await Worker.runReplayHistory(
      { workflowBundle: { codePath: workflowBundlePath() } },
      await first.fetchHistory(),
      handle.workflowId,
    );
  });

  test('applies executions again if a restored database opens the order while its run is ending', async () => {
    let isStalled = true;
    const { handle, recorded, report, cancel } = await harness.startOrder({
      answerTimeoutMs: 3_600_000,
      override: ({ applyExecutions }) => ({
        applyExecutions: (batch) =>
          isStalled ? Promise.reject(new Error('the database stalls')) : applyExecutions(batch),
        requestCancel: ({ attempt }) => Promise.resolve({ status: 'NEW', attempt, isPending: true }),
      }),
    });
    await report('FILL', { executionId: 'lost', quantity: '10' });
    await waitFor('a regular activity', async () => (await handle.describe()).raw.pendingActivities?.[0]);
    const told = cancel().catch(() => undefined);
    await waitFor('the cancel', async () =>
      (await handle.fetchHistory()).events?.some(
        (event) => event.workflowExecutionUpdateAcceptedEventAttributes,
      ),
    );
    const { runId } = await handle.describe();
    isStalled = false;
    await told;
    await waitFor('the cancel to be sent', () => recorded.commands.includes('CANCEL'));
    expect((await handle.describe()).runId).not.toBe(runId);
    await report('FILL', { executionId: 'again', quantity: '10' });
    await waitFor('the second fill', () => recorded.executionIds.includes('again'));
    expect((await handle.result()).status).toBe('FILLED');
  });

  test('applies a backlog that is too large for the input of the next run before it continues as new', async () => {
    const command = anOrderCommand({ quantity: String(BACKLOG_SIGNALS * BACKLOG_PER_SIGNAL + 1) });
    const { activities, recorded } = recordingActivities({ quantity: command.request.quantity });
    // Nobody works the backlog before it is complete.
    const idle = await connectHarness();
    const handle = await startOrderWorkflow(idle, command, { maxSignalsPerRun: BACKLOG_SIGNALS });
    for (let signal = 0; signal < BACKLOG_SIGNALS; signal += 1) {
      await handle.signal(executionsSignal, backlogOf(command, signal));
    }
    await untilContinuedAsNew(handle, () => idle.startWorker(activities), 60_000);
    await handle.signal(executionsSignal, [anExecutionOf(command, 'FILL', { executionId: 'last' })]);
    expect((await handle.result()).status).toBe('FILLED');
    const backlog = Array.from({ length: BACKLOG_SIGNALS }, (_, signal) => backlogOf(command, signal)).flat();
    expect(recorded.executionIds).toEqual([...backlog.map(({ executionId }) => executionId), 'last']);
    for (const { executions } of recorded.batches) {
      expect(Buffer.byteLength(JSON.stringify(executions))).toBeLessThan(MAX_BATCH_BYTES + 1_000);
    }
    await idle.close();
  });

  test('loses no execution when somebody cancels the workflow, whatever it is doing', async () => {
    let failing = true;
    const { handle, recorded, report, cancel } = await harness.startOrder({
      request: { quantity: '4', timeInForce: 'gtd', expireAt: '2100-01-01T00:00:00Z' },
      maxSignalsPerRun: 2,
      // The local attempt fails, and the regular activity is still being retried when the workflow is cancelled.
      override: ({ applyExecutions }) => ({
        applyExecutions: (batch) =>
          failing ? Promise.reject(new Error('the database is down')) : applyExecutions(batch),
      }),
    });
    await report('FILL', { executionId: '1' });
    await waitFor('a pending activity', async () => (await handle.describe()).raw.pendingActivities?.[0]);
    await untilContinuedAsNew(handle, async () => {
      await handle.cancel();
      await report('FILL', { executionId: '2' });
      failing = false;
    });
    // The next run is cancelled while it waits for signals.
    await handle.cancel();
    await report('FILL', { executionId: '3' });
    await cancel();
    await report('FILL', { executionId: '4' });
    expect(await handle.result()).toMatchObject({ status: 'FILLED', cumulativeQuantity: '4' });
    expect(recorded.executionIds).toEqual(['1', '2', '3', '4']);
  });

  test('ends when parked executions have filled the order, even if nothing more arrives', async () => {
    const { handle } = await harness.startOrder({
      override: () => ({
        acceptOrder: () =>
          Promise.resolve({ ...ACCEPTED_UNSENT, publication: 'PUBLISHED', parkedExecutions: true }),
        applyExecutions: () =>
          Promise.resolve({ orderExists: true, status: 'FILLED', cumulativeQuantity: '10' }),
      }),
    });
    expect(await handle.result()).toMatchObject({ status: 'FILLED', cumulativeQuantity: '10' });
  });

  test('applies parked executions as soon as the order is accepted', async () => {
    const { handle, recorded, report } = await harness.startOrder({
      request: { quantity: '1' },
      override: () => ({
        acceptOrder: () => Promise.resolve({ ...ACCEPTED_UNSENT, parkedExecutions: true }),
      }),
    });
    await waitFor('the parked executions to be applied', () => recorded.batches.length > 0);
    expect(recorded.batches[0]).toMatchObject({ includeParked: true, executions: [] });
    await report('FILL');
    await handle.result();
  });
});
