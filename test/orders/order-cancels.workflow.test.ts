// runs: system, waiting
import { ApplicationFailure } from '@temporalio/common';
import { orderWorkflowId } from '../../src/domain/order';
import type { Routed } from '../../src/domain/venue';
import { MAY_BE_PUBLISHED } from '../../src/domain/venue-command';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { createOrderWorkflows } from '../../src/temporal/order-workflows';
import { orderRunQuery } from '../../workflows/messages';
import { DEADLINE_RULES, keyOf } from '../support/orders';
import { ACCEPTED_UNSENT } from '../temporal/recording-activities';
import { temporalClient } from '../support/temporal-client';
import {
  connectHarness,
  untilContinuedAsNew,
  type RunningOrder,
  type StartOrderOptions,
  type TemporalHarness,
} from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

const SENDER = { keyId: 'a-key', requestId: 'a-request' };

const statusRequests = ({ recorded }: RunningOrder) =>
  recorded.sent.filter(({ command }) => command === 'STATUS_REQUEST');

const cancelsSent = ({ recorded }: RunningOrder, count: number) =>
  waitFor(`${count} cancels`, () => recorded.cancelAttempts.length === count);

/** The venue rejects a cancel, and then answers the status request that follows. */
async function rejectCancel(order: RunningOrder, attempt: number): Promise<void> {
  const before = statusRequests(order).length;
  await order.report('CANCEL_REJECTED', { attempt });
  await waitFor('the status request', () => statusRequests(order).length === before + 1);
  await order.report('STATUS', { attempt: statusRequests(order).at(-1)!.attempt });
}

async function fill({ report, handle }: RunningOrder): Promise<void> {
  await report('FILL');
  expect(await handle.result()).toMatchObject({ status: 'FILLED' });
}

/** Makes the run continue as new by sending it `signals` acknowledgements. */
const continueAsNew = ({ handle, report }: RunningOrder, signals = 1) =>
  untilContinuedAsNew(handle, async () => {
    for (let signal = 0; signal < signals; signal += 1) await report('NEW', { executionId: 'acknowledged' });
  });

async function resetToFirstTask({ handle }: RunningOrder): Promise<void> {
  const operator = await temporalClient();
  await operator.resetToFirstTask(handle.workflowId);
  await operator.close();
}

describe('cancelling an order', () => {
  let harness: TemporalHarness;
  beforeAll(async () => {
    harness = await connectHarness();
  });
  afterAll(async () => {
    await harness.close();
  });

  const startOrder = (options: StartOrderOptions = {}): Promise<RunningOrder> =>
    harness.startOrder({ request: { quantity: '1' }, ...options });

  const workflowsOf = (rpcTimeoutMs: number) =>
    createOrderWorkflows(harness.client, {
      taskQueue: harness.taskQueue,
      rpcTimeoutMs,
      workflowTaskTimeoutMs: 3_000,
      maxSignalsPerRun: 100,
      eagerStart: false,
      findOrder: () => Promise.resolve(undefined),
      ...DEADLINE_RULES,
    });

  const failure = (type: string) => Promise.reject(ApplicationFailure.create({ type, message: 'no broker' }));

  test.each([
    ['is not acknowledged', () => failure(MAY_BE_PUBLISHED)],
    [
      'times out',
      (retried: () => Promise<unknown>) => retried().then(() => failure('KafkaUnavailableError')),
    ],
  ])(
    'an order whose first publication %s is cancelled at the venue, although later ones certainly fail',
    async (_, first) => {
      let attempts = 0;
      const retried = () => waitFor('the second attempt', () => attempts > 1);
      const order = await startOrder({
        override: ({ sendToVenue }) => ({
          acceptOrder: () => Promise.resolve(ACCEPTED_UNSENT),
          sendToVenue: (command) => {
            if (command.command !== 'NEW_ORDER') return sendToVenue(command);
            attempts += 1;
            return attempts === 1 ? first(retried) : failure('KafkaUnavailableError');
          },
        }),
      });
      await retried();
      await order.cancel(1);
      // Nothing follows an order in doubt before the venue has it.
      await waitFor(
        'the cancel to be recorded',
        async () => (await order.handle.query(orderRunQuery)).commands.CANCEL.state === 'wanted',
      );
      expect(order.recorded.cancelAttempts).toEqual([]);
      await order.report('NEW');
      await cancelsSent(order, 1);
      await fill(order);
    },
  );

  test('a second cancel waits until the workflow has received the rejection of the first', async () => {
    const order = await startOrder();
    await order.cancel(1);
    await cancelsSent(order, 1);
    await order.cancel(2);
    expect(order.recorded.cancelAttempts).toEqual([1]);
    await rejectCancel(order, 1);
    await cancelsSent(order, 2);
    await fill(order);
    expect(order.recorded.cancelAttempts).toEqual([1, 2]);
  });

  test.each([undefined, { venue: 'b', routedBy: 'failover' } as const])(
    'the route %j goes with the cancel, and costs no history event',
    async (route) => {
      const order = await startOrder({
        override: (real) => ({
          acceptOrder: async (command) => ({ ...(await real.acceptOrder(command)), route }),
        }),
      });
      await order.cancel(1);
      await cancelsSent(order, 1);
      await fill(order);
      expect((order.recorded.sent.at(-1) as Routed<object>).route).toEqual(route);
      const events = (await order.handle.fetchHistory()).events ?? [];
      const steps = events.flatMap(
        (event) =>
          event.markerRecordedEventAttributes?.markerName ??
          event.activityTaskScheduledEventAttributes?.activityType?.name ??
          [],
      );
      // On a busy machine, a local activity is repeated as a normal one.
      const local = ['acceptOrder', 'requestCancel', 'applyExecutions'];
      expect(steps.filter((name) => !local.includes(name)).toSorted()).toEqual([
        ...local.map(() => 'core_local_activity'),
        'sendToVenue',
      ]);
      expect(events.filter((event) => event.upsertWorkflowSearchAttributesEventAttributes != null)).toEqual(
        [],
      );
    },
  );

  test('a rejection from another venue does not answer a cancel', async () => {
    const order = await startOrder({
      override: () => ({
        applyExecutions: () => Promise.resolve({ orderExists: true, status: 'NEW', foreignSources: ['B'] }),
      }),
    });
    await order.cancel(1);
    await cancelsSent(order, 1);
    await order.report('CANCEL_REJECTED', { source: 'B' });
    await waitFor('the report', async () => (await order.handle.query(orderRunQuery)).status === 'NEW');
    expect((await order.handle.query(orderRunQuery)).commands.CANCEL.state).not.toBe('closed');
    await order.handle.terminate();
  });

  test('a cancel that reached the adapter too late is sent again', async () => {
    const order = await startOrder({
      answerTimeoutMs: 1_000,
      override: () => ({
        giveUpCommand: ({ command, attempt }) =>
          Promise.resolve({
            status: 'NEW',
            ...(command === 'CANCEL' && attempt === 1 ? { nextCancel: 2 } : {}),
          }),
      }),
    });
    await order.cancel(1);
    const reason = 'the command arrived after its sendBy, so the venue adapter did not act on it';
    await order.report('CANCEL_REJECTED', { reason });
    await waitFor('the second cancel', () => order.recorded.cancelAttempts.includes(2));
    await fill(order);
  });

  test('the refusal of a cancel that has left without the workflow causes a status request', async () => {
    const order = await startOrder({
      override: ({ applyExecutions }) => ({
        applyExecutions: async (command) => ({
          ...(await applyExecutions(command)),
          ...(command.executions[0]?.type === 'CANCEL_REJECTED' ? { refusedCancel: 1 } : {}),
        }),
      }),
    });
    await rejectCancel(order, 1);
    await fill(order);
    expect(order.recorded.commands).toEqual(['NEW_ORDER', 'STATUS_REQUEST']);
  });

  test('a workflow that is told about a published cancel sends only the next attempt', async () => {
    const answerBy = new Date().toISOString();
    const order = await startOrder({
      override: () => ({
        requestCancel: () => Promise.resolve({ status: 'NEW', attempt: 1, isPending: true, answerBy }),
        giveUpCommand: () => Promise.resolve({ status: 'NEW', nextCancel: 2 }),
      }),
    });
    await order.cancel(1);
    await waitFor('the status request', () => statusRequests(order).length === 1);
    await fill(order);
    expect(order.recorded.cancelAttempts).toEqual([2]);
  });

  test('is asked to be repeated while the tasks of the workflow fail', async () => {
    const { command } = await startOrder();
    const key = { ...keyOf(command), clientOrderId: 'failing' };
    const workflowId = orderWorkflowId(key);
    // The worker doesn't know this type, so each of its tasks fails.
    await harness.client.workflow.start('unknownWorkflow', { workflowId, taskQueue: harness.taskQueue });
    const run = harness.client.workflow.getHandle(workflowId);
    await waitFor('a failed task', async () => {
      const { events } = await run.fetchHistory();
      return events?.some(
        ({ workflowTaskFailedEventAttributes }) => workflowTaskFailedEventAttributes != null,
      );
    });
    await expect(workflowsOf(1_000).requestCancel(key, 1, SENDER)).rejects.toThrow(TemporalUnavailableError);
    await run.terminate('the test is over');
  });

  describe.each([
    ['reset', resetToFirstTask],
    ['terminated', ({ handle }: RunningOrder) => handle.terminate('by a test')],
  ])('a request in progress when the workflow is %s', (_how, endRun) => {
    test.each(['cancel', 'replacement'])('is asked to be repeated if it is a %s', async (kind) => {
      const failing = () => Promise.reject(new Error('the database is away'));
      const order = await startOrder({
        override: () => ({ requestCancel: failing, requestReplacement: failing }),
      });
      await waitFor('the order to be accepted', () => order.recorded.accepted.length > 0);
      const [key, workflows] = [keyOf(order.command), workflowsOf(60_000)];
      const outcome = (
        kind === 'cancel'
          ? workflows.requestCancel(key, 1, SENDER)
          : workflows.requestReplacement(key, { replaceId: 'r-1', quantity: '2' }, SENDER)
      ).catch((error: unknown) => error);
      await waitFor('the request to be accepted', async () => {
        const { events } = await order.handle.fetchHistory();
        return events?.some((event) => event.workflowExecutionUpdateAcceptedEventAttributes != null);
      });
      await endRun(order);
      expect(await outcome).toBeInstanceOf(TemporalUnavailableError);
      await order.handle.terminate('the test is over').catch(() => undefined);
    });
  });

  test('a second cancel that waits is sent by the next run if that receives the rejection', async () => {
    const order = await startOrder({ maxSignalsPerRun: 1 });
    await order.cancel(1);
    await cancelsSent(order, 1);
    await order.cancel(2);
    await continueAsNew(order);
    await rejectCancel(order, 1);
    await cancelsSent(order, 2);
    await fill(order);
    expect(order.recorded.cancelAttempts).toEqual([1, 2]);
  });

  test('a reset workflow sends neither the rejected cancel again nor a new one', async () => {
    const order = await startOrder();
    await order.cancel(1);
    await cancelsSent(order, 1);
    await rejectCancel(order, 1);
    const applied = order.recorded.batches.length;
    await resetToFirstTask(order);
    await waitFor('the rejection to be applied again', () => order.recorded.batches.length > applied);
    await fill(order);
    expect(order.recorded.cancelAttempts).toEqual([1]);
    expect(order.recorded.accepted).toHaveLength(2);
  });

  test('a reset workflow sends the latest cancel again, with the same attempt number', async () => {
    const order = await startOrder();
    await order.cancel(1);
    await cancelsSent(order, 1);
    await rejectCancel(order, 1);
    await order.cancel(2);
    await cancelsSent(order, 2);
    await resetToFirstTask(order);
    // The workflow can't know that this cancel was sent. Venue adapters ignore an attempt that they have seen.
    await cancelsSent(order, 3);
    await fill(order);
    expect(order.recorded.cancelAttempts).toEqual([1, 2, 2]);
  });

  test('a reset workflow asks the venue under a number that it has not used', async () => {
    const order = await startOrder();
    // The venue may not work the quantity of a busted fill again, so it is asked.
    await order.report('BUST');
    await waitFor('the status request', () => statusRequests(order).length === 1);
    const { attempt } = statusRequests(order)[0]!;
    await waitFor(
      'the next number',
      () => Date.now() > Date.parse(order.command.receivedAt!) + (attempt + 1) * 1_000,
    );
    await resetToFirstTask(order);
    await waitFor('the second status request', () => statusRequests(order).length === 2);
    expect(statusRequests(order)[1]!.attempt).toBeGreaterThan(attempt);
    await fill(order);
  });

  test('the venue is asked again if a doubt came up while its answer was on its way', async () => {
    const order = await startOrder();
    await order.report('BUST');
    await waitFor('the status request', () => statusRequests(order).length === 1);
    await order.cancel(1);
    await cancelsSent(order, 1);
    await order.report('CANCEL_REJECTED', { attempt: 1 });
    await order.report('STATUS', { attempt: statusRequests(order)[0]!.attempt });
    await waitFor('the second status request', () => statusRequests(order).length === 2);
    await fill(order);
  });
});
