// runs: every-landing
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startTemporal, type TemporalServer } from '../../src/dev/temporal';
import type { OrderKey } from '../../src/domain/order';
import type { OrderWorkflows } from '../../src/temporal/interfaces';
import { createOrderWorkflows } from '../../src/temporal/order-workflows';
import { storeOverdueTask } from '../../src/temporal/run-tasks';
import { anOrderCommand, DEADLINE_RULES } from '../support/orders';
import { recordingActivities } from '../temporal/recording-activities';
import { connectHarness, startOrderWorkflow, type TemporalHarness } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';

const TASK_TIMEOUT_MS = 3_000;
/** This server never applies the time limit of an update's task. An overloaded one forgets it now and then. */
const SETTINGS = { 'history.memoryTimerProcessorSchedulerWorkerCount': 0 };

let dataDir: string;
let temporal: TemporalServer;
let harness: TemporalHarness;

beforeAll(async () => {
  dataDir = mkdtempSync(join(tmpdir(), 'tekil-lost-task-'));
  temporal = await startTemporal({ dataDir, ui: false, settings: SETTINGS });
  harness = await connectHarness({ address: temporal.address });
});
afterAll(async () => {
  await harness.close();
  await temporal.stop();
  rmSync(dataDir, { recursive: true });
});

type Request = (workflows: OrderWorkflows, key: OrderKey) => Promise<unknown>;

test.each<[string, Request]>([
  ['CANCEL', (workflows, key) => workflows.requestCancel(key, 1, undefined)],
  [
    'REPLACE',
    (workflows, key) => workflows.requestReplacement(key, { replaceId: 'r', quantity: '5' }, undefined),
  ],
])('a %s is sent although Temporal has lost the task of its update', async (command, request) => {
  const { client, taskQueue } = harness;
  const workflows = createOrderWorkflows(client, {
    ...{ taskQueue, rpcTimeoutMs: 3_000, workflowTaskTimeoutMs: TASK_TIMEOUT_MS, maxSignalsPerRun: 100 },
    ...{ eagerStart: false, findOrder: () => Promise.resolve(undefined), ...DEADLINE_RULES },
  });
  const { handle, stopWorker, ...order } = await harness.startOrder({ taskTimeoutMs: TASK_TIMEOUT_MS });
  const send = () => request(workflows, order.command.request).catch(() => undefined);
  const readEvents = async () => (await handle.fetchHistory()).events ?? [];
  await waitFor('the order to rest', async () =>
    (await readEvents()).some((event) => event.timerStartedEventAttributes),
  );
  await stopWorker();
  const { namespace } = client.options;
  await client.workflowService.resetStickyTaskQueue({
    namespace,
    execution: { workflowId: handle.workflowId },
  });
  // A worker takes the task, and is not heard of again.
  const taking = client.workflowService.pollWorkflowTaskQueue({ namespace, taskQueue: { name: taskQueue } });
  await send();
  expect((await taking).messages).toHaveLength(1);

  const { activities, recorded } = recordingActivities();
  const worker = await harness.startWorker(activities);
  const isSent = () => send().then(() => recorded.commands.includes(command as never));
  await waitFor(`the ${command}`, isSent, 40_000);
  await worker.stop();
  expect(recorded.sent[0]).toMatchObject({ command, clientOrderId: order.command.request.clientOrderId });
});

test('a task that only waits for a worker gets no signal', async () => {
  const handle = await startOrderWorkflow({ ...harness, taskQueue: 'idle' }, anOrderCommand());
  await storeOverdueTask({ temporal: harness.client, rpcTimeoutMs: 30_000 }, handle.workflowId, 0);
  const { events } = await handle.fetchHistory();
  expect(events?.filter((event) => event.workflowExecutionSignaledEventAttributes)).toEqual([]);
});
