import { activityInfo } from '@temporalio/activity';
import type { WorkflowHandle } from '@temporalio/client';
import type { Activities, GroupActivities } from '../../activities';
import type { GroupRound } from '../../src/contracts/order-messages';
import { lateExecutionsWorkflowId, orderWorkflowId } from '../../src/domain/order';
import { createExecutionDelivery } from '../../src/temporal/execution-delivery';
import { startGroupWorkflow, wakeGroupWorkflow } from '../../src/temporal/group-workflows';
import { executionsSignal, replaceUpdate } from '../../workflows/messages';
import { anExecutionOf, anOrderCommand, keyOf } from '../support/orders';
import { recordingActivities } from './recording-activities';
import { connectHarness, startOrderWorkflow, type TemporalHarness } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

/** The Temporal UI shows summaries and details as Markdown, so an id that a client has typed could put a link before an operator. */

const TYPED = '`[link](/typed)**bold**`';
const CALLS = { rpcTimeoutMs: 30_000 };

let harness: TemporalHarness;

const anOrder = () => anOrderCommand({ clientOrderId: TYPED, type: 'limit', limitPrice: '1' });

beforeAll(async () => {
  harness = await connectHarness();
  const order = keyOf(anOrder());
  const deliveries = [
    { do: 'ask', order },
    { do: 'replace', order, request: { replaceId: TYPED, quantity: '4' } },
  ] as const;
  const orderRuns = {
    workflowTaskTimeoutMs: 5_000,
    sendWindowMs: 1,
    answerTimeoutMs: 1,
    maxSignalsPerRun: 9,
  };
  const round: GroupRound = { deliveries, details: 'done', isOver: true };
  const waiting: GroupRound = {
    deliveries: [],
    details: 'open',
    nextStep: 'wait for an exit',
    isOver: false,
  };
  const ofGroups: GroupActivities = {
    advanceGroup: ({ groupId }) => Promise.resolve({ ...(groupId === TYPED ? round : waiting), orderRuns }),
    deliverToChild: () => Promise.resolve(),
  };
  // Each step then has a summary as a local activity, and as a regular one.
  const regular = Object.entries(recordingActivities().activities).map(
    ([name, activity]: [string, (argument: unknown) => Promise<unknown>]) => [
      name,
      (argument: unknown) =>
        activityInfo().isLocal ? Promise.reject(new Error('busy')) : activity(argument),
    ],
  );
  await harness.startWorker({ ...(Object.fromEntries(regular) as Activities), ...ofGroups });
});
afterAll(() => harness.close());

/** The lines of all summaries and of the present details, without blocks of code. */
async function markdownOf(handle: WorkflowHandle): Promise<string[]> {
  const { events } = await handle.fetchHistory();
  const payloads = (events ?? []).flatMap(({ userMetadata }) => [
    userMetadata?.summary,
    userMetadata?.details,
  ]);
  const texts = payloads.flatMap((each) =>
    each?.data ? (JSON.parse(Buffer.from(each.data).toString()) as string) : [],
  );
  const { currentDetails = '' } = await handle.query<{ currentDetails?: string }>(
    '__temporal_workflow_metadata',
  );
  return [...texts, ...currentDetails.split('\n\n')].filter((text) => !/^ {4}\S+$/.test(text));
}

/** Waits for the texts that show that each step has been taken. */
async function expectNoId(workflowId: string, ...expected: string[]): Promise<void> {
  const texts = await waitFor('the summaries', async () => {
    const found = await markdownOf(harness.client.workflow.getHandle(workflowId));
    return expected.every((part) => found.some((text) => text.includes(part))) && found;
  });
  expect(texts.filter((text) => text.includes('typed'))).toEqual([]);
}

test('the ids of an order, its replacement and its fill are no Markdown', async () => {
  const order = anOrder();
  const handle = await startOrderWorkflow(harness, order);
  await handle.signal(executionsSignal, [anExecutionOf(order, 'NEW')]);
  await handle.executeUpdate(replaceUpdate, { args: [{ replaceId: TYPED, limitPrice: '2' }] });
  await handle.signal(executionsSignal, [
    anExecutionOf(order, 'FILL', { executionId: TYPED, quantity: '4' }),
  ]);
  await expectNoId(handle.workflowId, 'check buy', 'replacement', 'filled 4');
});

test('the id of an order with late executions is no Markdown', async () => {
  const order = anOrder();
  const { client, taskQueue } = harness;
  const delivery = createExecutionDelivery(client, {
    ...CALLS,
    taskQueue,
    resume: () => Promise.resolve('unknown'),
  });
  await delivery.deliver({ key: keyOf(order), executions: [anExecutionOf(order, 'NEW')] });
  await expectNoId(lateExecutionsWorkflowId(order.request), 'late executions', "the order's workflow is");
});

test("the id in an operator's status request is no Markdown", async () => {
  const { request, sendBy } = anOrder();
  const workflowId = `ask-venue:${orderWorkflowId(request)}`;
  const args = [{ command: 'STATUS_REQUEST', attempt: 1_000_000, sendBy, ...request }];
  await harness.client.workflow.start('askVenueWorkflow', { taskQueue: harness.taskQueue, workflowId, args });
  await expectNoId(workflowId, 'ask about');
});

test("the ids of a group's orders are no Markdown", async () => {
  const key = { accountId: anOrder().request.accountId, groupId: TYPED };
  const workflowId = `group:${key.accountId}:${TYPED}`;
  await harness.client.workflow.start('orderGroupWorkflow', {
    taskQueue: harness.taskQueue,
    workflowId,
    args: [key],
  });
  await expectNoId(workflowId, 'ask about', 'replace');
});

test("a group's workflow shows its terms and steps, and says where its orders are", async () => {
  const { client, taskQueue } = harness;
  const queue = { ...CALLS, taskQueue, workflowTaskTimeoutMs: 30_000 };
  const group = {
    accountId: taskQueue,
    groupId: 'typed',
    symbol: 'ACME',
    side: 'buy',
    quantity: '100',
  } as const;
  const request = { ...group, stopLoss: { stopPrice: '47' } };
  const workflowId = `group:${taskQueue}:typed`;
  await startGroupWorkflow(client, queue, request);
  await expectNoId(workflowId, 'plan long 100 ACME, stop loss 47', 'not children of this workflow');
  await wakeGroupWorkflow(client, queue, request);
  await expectNoId(workflowId, 'after "wait for an exit": plan long 100 ACME, stop loss 47');
  await client.workflow.getHandle(workflowId).terminate();
});

test('a misspelt public type fails its workflow, and any other unknown type only its task', async () => {
  const { client, taskQueue } = harness;
  const start = (type: string) =>
    client.workflow.start(type, { taskQueue, workflowId: `${taskQueue}:${type}` });
  await expect((await start('SubmitOrder')).result()).rejects.toMatchObject({
    cause: { type: 'INVALID_REQUEST', message: 'the workflow type must be "submitOrder", not "SubmitOrder"' },
  });
  const later = await start('replaceOrder');
  const failure = await waitFor('the task to fail', async () => {
    const { events } = await later.fetchHistory();
    return (
      events?.find((event) => event.workflowTaskFailedEventAttributes)?.workflowTaskFailedEventAttributes
        ?.failure?.message ?? undefined
    );
  });
  expect(failure).toContain('no workflow of the type "replaceOrder"');
  expect((await later.describe()).status.name).toBe('RUNNING');
  await later.terminate();
});
