import type { WorkflowHandle } from '@temporalio/client';
import { startOrder, startOrderGroup } from '../../src/client/temporal';
import { submitGroupResult, submitOrderResult } from '../../src/contracts/submissions';
import { orderWorkflowId } from '../../src/domain/order';
import { replayTaskQueue } from './replay-histories';
import { waitFor } from '../support/wait-for';
import { continueAsNew, testCancelledCallers } from './cancelled-callers';
import { ExampleProject, testExamples } from './submission-examples';
import {
  ACCOUNT,
  anInput,
  startSubmissionSystem,
  TASK_QUEUE,
  type SubmissionSystem,
} from './submission-system';

const project = new ExampleProject();
let tekil: SubmissionSystem;
let installed: Promise<void>;
beforeAll(async () => {
  installed = project.install();
  // The examples' tests report it.
  installed.catch(() => undefined);
  tekil = await startSubmissionSystem();
});
afterAll(async () => {
  await installed.catch(() => undefined);
  project.remove();
  await tekil.stop();
});

const eventsOf = async (run: WorkflowHandle) => (await run.fetchHistory()).events ?? [];
const resultOf = async (run: WorkflowHandle) => submitOrderResult.parse(await run.result());
const hasPaused = async (run: WorkflowHandle): Promise<boolean> =>
  (await eventsOf(run)).some((event) => event.timerStartedEventAttributes != null);

/** Runs the work while new orders wait for the quote gate. */
async function whileGateIsFrozen<T>(work: () => Promise<T>): Promise<T> {
  const gate = tekil.processes.get('quote-health')!;
  gate.freeze();
  return work().finally(() => {
    gate.thaw();
  });
}

describe('submitOrder', () => {
  test('trades once if Temporal and HTTP each send the order five times at once', async () => {
    const input = anInput();
    const { accountId, ...body } = input;
    const five = <T>(send: () => Promise<T>) => Array.from({ length: 5 }, send);
    const answers = await Promise.all([
      ...five(async () => {
        const result = (await (await tekil.start(input)).result()) as {
          status: number;
          body: object;
          replayed: boolean;
        };
        return { ...result, body: JSON.stringify(result.body) };
      }),
      ...five(() => tekil.http.submit(body)),
    ]);
    expect(answers.map(({ status }) => status)).toEqual(Array.from({ length: 10 }, () => 201));
    expect(new Set(answers.map((answer) => answer.body)).size).toBe(1);
    expect(answers.filter(({ replayed }) => replayed).length).toBeGreaterThanOrEqual(9);
    await tekil.fill(input.clientOrderId);
    expect(await tekil.client.workflow.getHandle(orderWorkflowId(input)).result()).toMatchObject({
      status: 'FILLED',
    });
    expect(tekil.ledger(input.clientOrderId)).toEqual(['#1 buy 10 EURUSD']);
  });

  test('refuses other content with its fields, also while the first submission is running', async () => {
    const input = anInput({ waitUntil: 'ended' });
    const first = await startOrder(tekil.client, input);
    await tekil.system.venue.awaitCommand(input.clientOrderId, 'NEW_ORDER');
    const other = await startOrder(tekil.client, { ...input, quantity: '11' });
    expect(await other.result()).toMatchObject({ status: 422, body: { fields: ['quantity'] } });
    const again = await startOrder(tekil.client, input);
    await tekil.fill(input.clientOrderId);
    expect(await first.result()).toMatchObject({
      status: 201,
      order: { status: 'FILLED', cumulativeQuantity: '10' },
    });
    expect(await again.result()).toEqual(await first.result());
  });

  test.each([
    [
      'a number as quantity',
      { ...anInput(), quantity: 10 },
      'INVALID_REQUEST',
      /^quantity must be a decimal string/,
    ],
    ['no input', undefined, 'INVALID_REQUEST', /must be a JSON object/],
    [
      'an account that is not listed',
      anInput({ accountId: 'acme' }),
      'NOT_PERMITTED',
      /TEMPORAL_SUBMISSION_ACCOUNTS/,
    ],
  ])('fails at once with %s', async (_, input, type, message) => {
    const run = await tekil.start(input);
    await expect(run.result()).rejects.toMatchObject({
      cause: {
        type,
        nonRetryable: true,
        message: expect.stringMatching(message) as string,
        details: [{ code: type }],
      },
    });
  });

  test("fails on the orders' own task queue, and names the right one", async () => {
    const run = await tekil.start(anInput(), 'submitOrder', tekil.system.taskQueue);
    await expect(run.result()).rejects.toMatchObject({
      cause: { message: expect.stringContaining(TASK_QUEUE) as string },
    });
  });

  test('gives the first answer after notAfter, also when it is reset', async () => {
    const input = anInput();
    const first = await resultOf(await tekil.start(input));
    const late = await tekil.start({ ...input, notAfter: '2020-01-01T00:00:00Z' });
    expect(await resultOf(late)).toEqual({ ...first, replayed: true });
    await tekil.resetToFirstTask(late.workflowId);
    expect(await resultOf(tekil.client.workflow.getHandle(late.workflowId))).toEqual({
      ...first,
      replayed: true,
    });
  });

  test('settles an order in flight when notAfter passes or the workflow is cancelled', async () => {
    const notAfter = new Date(Date.now() + 3_000).toISOString();
    const [late, unwanted] = [anInput({ notAfter }), anInput({ waitUntil: 'ended' })];
    const [lateRun, unwantedRun] = await whileGateIsFrozen(async () => {
      const runs = await Promise.all([tekil.start(late), tekil.start(unwanted)]);
      await waitFor('the order to be in flight', () =>
        tekil.client.workflow.getHandle(orderWorkflowId(unwanted)).describe(),
      );
      await runs[1].cancel();
      await waitFor(
        'a timer, and notAfter',
        async () => Date.now() > Date.parse(notAfter) && hasPaused(runs[1]),
      );
      return runs;
    });
    await tekil.confirmCancel(unwanted.clientOrderId);
    expect(await resultOf(unwantedRun)).toMatchObject({ status: 201, order: { status: 'CANCELLED' } });
    const refused = await resultOf(lateRun);
    expect(refused).toMatchObject({ status: 409, body: { code: 'EXPIRED', acceptBy: notAfter } });
    const { accountId, notAfter: _, ...body } = late;
    expect((await tekil.http.submit(body)).json).toEqual(refused.body);
    expect(tekil.ledger(late.clientOrderId)).toEqual([]);
  });

  test('continues as new while its order rests, and still cancels it', async () => {
    const input = anInput({ waitUntil: 'ended', type: 'limit', limitPrice: '1.07' });
    const run = tekil.client.workflow.getHandle((await startOrder(tekil.client, input)).workflowId);
    await continueAsNew(run);
    // As after a restart of the caller.
    await (await startOrder(tekil.client, input)).cancel();
    await tekil.confirmCancel(input.clientOrderId);
    expect(await resultOf(run)).toMatchObject({
      body: { status: 'PENDING_NEW' },
      order: { status: 'CANCELLED' },
    });
    const { json } = await tekil.http.request('GET', `/v1/orders/${input.clientOrderId}/events`);
    expect(json['events']).toContainEqual(
      expect.objectContaining({
        type: 'CANCEL_REQUESTED',
        detail: expect.objectContaining({ workflowId: run.workflowId }) as object,
      }),
    );
  });

  test('is signalled when its order has ended, so that it need not wait for its timer', async () => {
    // A timer can be first, and then there is nothing left to signal.
    await waitFor('a submission that was signalled', async () => {
      const input = anInput({ waitUntil: 'ended' });
      const run = await tekil.start(input);
      await waitFor('its timer', () => hasPaused(run));
      await tekil.fill(input.clientOrderId);
      await run.result();
      return (await eventsOf(run)).some((event) => event.workflowExecutionSignaledEventAttributes != null);
    });
  });

  test('names PostgreSQL while that is away, and trades when it is back', async () => {
    const input = anInput();
    tekil.database.turn('off');
    const run = await tekil.start(input);
    const failure = await waitFor('a failed attempt', async () =>
      (await eventsOf(run))
        .map((event) => event.activityTaskFailedEventAttributes?.failure?.message ?? undefined)
        .find(Boolean),
    ).finally(() => {
      tekil.database.turn('on');
    });
    expect(failure).toMatch(/^submitting the order: PostgreSQL: /);
    expect(await resultOf(run)).toMatchObject({ status: 201 });
  });
});

describe('submitOrderGroup', () => {
  const aGroup = (groupId: string) =>
    ({
      accountId: ACCOUNT,
      groupId,
      symbol: 'GBPUSD',
      side: 'buy',
      quantity: '10',
      entry: { type: 'limit', limitPrice: '1.2', timeInForce: 'gtc' },
      takeProfit: { limitPrice: '1.4' },
    }) as const;

  test('has the answer of HTTP, and cancelling it cancels the group', async () => {
    const { accountId, ...body } = aGroup('bracket');
    const run = await startOrderGroup(tekil.client, { accountId, ...body, waitUntil: 'ended' });
    await tekil.system.venue.awaitCommand('bracket:entry:1', 'NEW_ORDER');
    await run.cancel();
    await tekil.confirmCancel('bracket:entry:1');
    const result = submitGroupResult.parse(await run.result());
    expect(result).toMatchObject({
      status: 201,
      group: { status: 'CANCELLED', orders: [{ status: 'CANCELLED' }] },
    });
    expect((await tekil.http.request('POST', '/v1/order-groups', body)).json).toEqual(result.body);
  });
});

describe('the examples', () => {
  beforeAll(() => installed);
  testExamples(() => ({ tekil, project }), 2_000);
});

describe('with a workflow of the user', () => {
  beforeAll(() => installed);
  testCancelledCallers(() => ({ tekil, project }));
});

test('the histories of the submissions replay', async () => {
  const { count, errors } = await replayTaskQueue(TASK_QUEUE, 200);
  expect(errors).toEqual([]);
  expect(count).toBeGreaterThan(20);
});
