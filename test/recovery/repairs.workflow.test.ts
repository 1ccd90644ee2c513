// runs: system
import { randomBytes } from 'node:crypto';
import { registerOrder } from '../../src/cli/order';
import { recordCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import { listHeldRuns } from '../../src/db/orders/failing-runs';
import { REASONS } from '../../src/domain/attention';
import { lateExecutionsWorkflowId } from '../../src/domain/order';
import { repairOnRequest } from '../../src/recovery/repair-on-request';
import { repairStoppedRuns } from '../../src/recovery/repair-round';
import { listRuns } from '../../src/temporal/list-runs';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import { runTekil } from '../support/run-tekil';
import { waitFor } from '../support/wait-for';
import { aLimitOrder, scenario, startStoppedOrders, type StoppedOrders } from './stopped-orders';

const SENDER = { keyId: '0123456789abcdef', requestId: 'a-request' };

/** A resting order whose history the present worker can't replay. */
async function aDamagedOrder({ deploy, aRestingOrder }: StoppedOrders) {
  await deploy('other');
  const order = await aRestingOrder();
  await deploy('own');
  return order;
}

const isDone = async ({ states }: StoppedOrders) => (await states()).includes('done');

scenario('an order whose history does not replay gets its waiting fills once', async (orders) => {
  const order = await aDamagedOrder(orders);
  const { runId } = await orders.runOf(order);
  const fill = await orders.fill(order, { quantity: '3' });
  await orders.fill(order, fill);
  await orders.fill(order, { quantity: '4' });
  await orders.repairUntil('the fills', async () => (await orders.filledOf(order)) === '7');
  expect(await orders.timelineOf(order)).toEqual(['ACCEPTED', 'NEW', 'REPAIRED', 'FILL', 'FILL']);
  expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1']);
  expect([await orders.attentionOf(order), orders.wasAsked(order)]).toEqual([[], false]);
  const { rows } = await orders.pool.query('select run_id, state, cause from order_repairs');
  expect(rows).toEqual([
    { run_id: runId, state: 'done', cause: expect.stringMatching(/nondeterminis/i) as string },
  ]);
  expect((await orders.parts.metrics.workflowRepairs.get()).values).toMatchObject([{ value: 1 }]);
});

scenario('a repair asks about an order whose stopped run has booked a doubtful report', async (orders) => {
  const order = await aDamagedOrder(orders);
  await applyTo(orders.pool, order, anExecutionOf(order, 'CANCEL_REJECTED', { attempt: 1 }));
  await orders.handleOf(order).signal('executions', []);
  await orders.repairUntil('the question', () => orders.wasAsked(order));
  expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1']);
});

scenario('a cancel that a stopped workflow cannot take is pursued by its next run', async (orders) => {
  const order = await aDamagedOrder(orders);
  await recordCancels(orders.pool, [(await findOrder(orders.pool, keyOf(order)))!.id], { sentBy: SENDER });
  const told = orders.parts.workflows.requestCancel(keyOf(order), 1, undefined).catch(() => undefined);
  await orders.repairUntil('the cancel', async () => (await orders.commandsOf(order)).length > 1);
  await told;
  expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1', 'CANCEL 1']);
  expect(await orders.timelineOf(order)).toEqual(['ACCEPTED', 'NEW', 'CANCEL_REQUESTED', 'REPAIRED']);
});

scenario(
  'a signal that the workflow cannot handle is left behind, and the real ones go on',
  async (orders) => {
    await orders.deploy('own');
    const [order, unknown] = [await orders.aRestingOrder(), aLimitOrder()];
    await orders.handleOf(order).signal('executions', [42]);
    await orders.fill(order);
    const { temporal, taskQueue } = orders.parts;
    await temporal.workflow.signalWithStart('lateExecutionsWorkflow', {
      ...{ taskQueue, workflowId: lateExecutionsWorkflowId(unknown.request), workflowTaskTimeout: 2_000 },
      ...{ args: [keyOf(unknown)], signal: 'executions', signalArgs: [[null]] },
    });
    await orders.fill(unknown);
    const isParked = async () => (await orders.pool.query('select from parked_executions')).rowCount === 1;
    await orders.repairUntil('both fills', async () => (await orders.filledOf(order)) === '1' && isParked());
    expect(await orders.states()).toEqual(['done', 'done']);
  },
);

scenario(
  'a run that has stopped before the acceptance is decided once: accepted, or refused if late',
  async (orders) => {
    await orders.deploy('own');
    await orders.stopWorkers();
    const [order, late] = [aLimitOrder(), aLimitOrder(-1)];
    for (const each of [order, late]) {
      await orders.parts.workflows.start(each);
      await orders.handleOf(each).signal('executions', 42);
    }
    await applyTo(orders.pool, order, anExecutionOf(order, 'FILL'));
    await orders.deploy('own');
    await orders.repairUntil('both repairs', async () => (await orders.states()).join() === 'done,done');
    await waitFor('the early fill', async () => (await orders.filledOf(order)) === '1');
    expect((await orders.timelineOf(order)).toSorted()).toEqual(['ACCEPTED', 'FILL', 'REPAIRED']);
    expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1']);
    expect(await findOrder(orders.pool, keyOf(late))).toMatchObject({
      status: 'REFUSED',
      refusalCode: 'EXPIRED',
    });
    expect(await orders.commandsOf(late)).toEqual([]);
  },
);

scenario(
  'an order that has stopped while it was being sent is asked about, and not sent again',
  async (orders) => {
    const asked: string[] = [];
    await orders.deploy('other', {
      override: { publishCommand: () => Promise.reject(new Error('no answer')) },
    });
    const order = aLimitOrder();
    await orders.parts.workflows.start(order);
    const isSending = async () =>
      ((await orders.handleOf(order).describe()).raw.pendingActivities ?? []).length > 0;
    await waitFor('another attempt to send it', isSending);
    await orders.deploy('own', {
      override: {
        publishCommand: ({ command }) =>
          command === 'NEW_ORDER'
            ? Promise.reject(new Error('no answer'))
            : Promise.resolve(void asked.push(command)),
      },
    });
    await orders.handleOf(order).signal('executions', []);
    await orders.repairUntil('the question', () => asked.length > 0);
    expect(asked).toEqual(['STATUS_REQUEST']);
    expect(await orders.timelineOf(order)).toEqual(['ACCEPTED', 'REPAIRED', 'UNACKNOWLEDGED']);
    expect((await orders.handleOf(order).query<{ commands: object }>('order')).commands).toMatchObject({
      NEW_ORDER: { state: 'closed' },
    });
  },
);

scenario('a repair that crashes after the termination is taken over', async (orders) => {
  const order = await aDamagedOrder(orders);
  await orders.fill(order);
  const crash = () => Promise.reject(new Error('the process has died'));
  const dying = { ...orders.parts, workflows: { ...orders.parts.workflows, resume: crash } };
  const isEnded = async () => (await orders.handleOf(order).describe()).status.name === 'TERMINATED';
  await orders.repairUntil('the termination', isEnded, dying);
  expect([await orders.states(), await orders.filledOf(order)]).toEqual([['begun'], '0']);
  // The next run exists before the repair goes on, and must not be terminated in place of the first.
  await orders.fill(order);
  const { runId } = await orders.runOf(order);
  await orders.pool.query(`update order_repairs set begun_at = begun_at - interval '1 minute'`);
  await Promise.all([repairStoppedRuns(orders.parts), repairStoppedRuns(orders.parts)]);
  await orders.repairUntil(
    'both fills',
    async () => (await orders.filledOf(order)) === '2' && isDone(orders),
  );
  expect((await orders.runOf(order)).runId).toBe(runId);
  expect(await orders.timelineOf(order)).toEqual(['ACCEPTED', 'NEW', 'REPAIRED', 'FILL', 'FILL']);
});

scenario('after three repairs the order gets attention, until a deployment lets it go on', async (orders) => {
  await orders.deploy('own');
  const order = await orders.aRestingOrder();
  await orders.deploy('broken');
  await orders.fill(order);
  await orders.repairUntil('attention', async () => (await orders.attentionOf(order)).length > 0);
  expect(await orders.attentionOf(order)).toEqual([REASONS.stopped]);
  expect(await orders.states()).toEqual(['done', 'done', 'done', 'exhausted']);
  expect(await listHeldRuns(orders.pool, 5)).toEqual([
    { workflowId: orders.handleOf(order).workflowId, state: 'exhausted' },
  ]);
  await orders.deploy('own');
  await orders.repairUntil(
    'the end of the attention',
    async () => (await orders.attentionOf(order)).length === 0,
  );
  await waitFor('the fill', async () => (await orders.filledOf(order)) === '1');
  expect(await orders.states()).toEqual(['done', 'done', 'done']);
  expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1']);
});

scenario('a run whose history cannot be decoded is not terminated, and gets attention', async (orders) => {
  await orders.deploy('own');
  const order = await orders.aRestingOrder();
  const { workflowId, runId } = await orders.runOf(order);
  const encrypted = { metadata: { encoding: Buffer.from('binary/encrypted') }, data: randomBytes(64) };
  await orders.parts.temporal.workflowService.signalWorkflowExecution({
    ...{ namespace: 'default', workflowExecution: { workflowId } },
    ...{ signalName: 'executions', input: { payloads: [encrypted] } },
  });
  await orders.repairUntil('attention', async () => (await orders.attentionOf(order)).length > 0);
  expect(await orders.states()).toEqual(['unreadable']);
  expect(await orders.handleOf(order).describe()).toMatchObject({ runId, status: { name: 'RUNNING' } });
});

/** Acts as a worker that takes a task and then hangs. */
const takeTask = ({ parts: { temporal, taskQueue } }: StoppedOrders) =>
  temporal.workflowService.pollWorkflowTaskQueue({
    namespace: 'default',
    taskQueue: { name: taskQueue },
  });

scenario('a run with the marker of a patch is repaired after one failure', async (orders) => {
  await orders.deploy('patched');
  const order = await orders.aRestingOrder();
  await orders.deploy('own');
  await orders.fill(order);
  await waitFor('a failure', async () => (await orders.states()).length > 0);
  await orders.stopWorkers();
  await orders.repairUntil('the repair', () => isDone(orders));
  await orders.deploy('own');
  await waitFor('the fill', async () => (await orders.filledOf(order)) === '1');
});

scenario("tekil order repair finds an open order's run that Temporal's list lacks", async (orders) => {
  const order = await aDamagedOrder(orders);
  const outcomes: string[] = [];
  const onOutcome = (_run: unknown, outcome: string): void => void outcomes.push(outcome);
  const blind = { ...orders.parts, taskQueue: 'one-without-runs' };
  await repairOnRequest(blind, { author: { by: 'ann', reason: 'a test' }, patienceMs: 60_000, onOutcome });
  expect([outcomes, await orders.timelineOf(order)]).toEqual([['repaired'], ['ACCEPTED', 'NEW', 'REPAIRED']]);
});

scenario('tasks that time out cause no repair, whatever a worker has recorded', async (orders) => {
  await orders.deploy('own');
  const order = await orders.aRestingOrder();
  const { runId } = await orders.runOf(order);
  await orders.stopWorkers();
  await orders.fill(order);
  for (let taken = 0; taken < 3; taken += 1) await takeTask(orders);
  await orders.awaitAttempt(order, 4);
  await orders.pool.query(
    `insert into order_repairs (run_id, failures, cause) values ($1, 3, 'no connection')`,
    [runId],
  );
  await orders.repairUntil('the verdict', async () => (await orders.states()).length === 0);
  await orders.deploy('own');
  await waitFor('the fill', async () => (await orders.filledOf(order)) === '1');
  expect((await orders.runOf(order)).runId).toBe(runId);
});

scenario(
  'failures after a first attempt that has timed out are repaired, although Temporal records none',
  async (orders) => {
    await orders.deploy('other');
    const order = await orders.aRestingOrder();
    await orders.stopWorkers();
    await orders.fill(order);
    await takeTask(orders);
    await orders.deploy('own');
    await orders.repairUntil('the fill', async () => (await orders.filledOf(order)) === '1');
    expect(await orders.states()).toEqual(['done']);
  },
);

for (const cause of ['history', 'signal'])
  scenario(
    `three failures at a ${cause} after a timeout are repaired without a further attempt`,
    async (orders) => {
      await orders.deploy(cause === 'history' ? 'other' : 'own');
      const order = await orders.aRestingOrder();
      await orders.stopWorkers();
      if (cause === 'signal') await orders.handleOf(order).signal('executions', 42);
      await orders.fill(order);
      await takeTask(orders);
      await orders.deploy('own');
      const hasStopped = async () =>
        (await orders.pool.query('select from order_repairs where failures >= 3')).rowCount === 1;
      await waitFor('three failures', hasStopped);
      await orders.stopWorkers();
      const isJudged = async () => ['', 'done'].includes((await orders.states()).join());
      await orders.repairUntil('the verdict', isJudged);
      expect(await orders.states()).toEqual(['done']);
    },
  );

test('tekil order repair finds the resting orders that the code cannot continue', async () => {
  const orders = await startStoppedOrders();
  const tekil = async (...words: string[]) => {
    const restore = jest.replaceProperty(process, 'env', { ...process.env, ...orders.env });
    return runTekil(registerOrder, ['order', 'repair', '--by', 'ann', ...words]).finally(() => {
      restore.restore();
    });
  };
  try {
    await orders.deploy('other');
    const [resting, filled] = [await orders.aRestingOrder(), await orders.aRestingOrder()];
    await orders.deploy('own');
    const healthy = await orders.aRestingOrder();
    await orders.fill(filled);
    const isListed = async () =>
      (await listRuns(orders.parts.temporal, orders.parts, `ExecutionStatus = 'Running'`, 9)).length === 3;
    await waitFor('the list of runs', isListed);
    const { out, exitCode } = await tekil();
    expect([out.split('\n').toSorted(), exitCode]).toEqual([
      [
        ...[resting, filled].map((each) => `${orders.handleOf(each).workflowId}: repaired`).toSorted(),
        'workflows: 3, repaired: 2, left: 0',
      ],
      0,
    ]);
    await waitFor('the fill', async () => (await orders.filledOf(filled)) === '1');
    await orders.parts.workflows.requestCancel(keyOf(resting), 1, SENDER);
    await waitFor('the cancel', async () => (await orders.commandsOf(resting)).includes('CANCEL 1'));
    expect(await orders.timelineOf(healthy)).toEqual(['ACCEPTED', 'NEW']);
    const { rows } = await orders.pool.query(`select done_by from audit_log where action = 'repair order'`);
    expect(rows).toEqual([{ done_by: 'ann' }, { done_by: 'ann' }]);
    await waitFor('the list of runs', isListed);
    await orders.stopWorkers();
    const unanswered = await tekil('--json');
    expect([JSON.parse(unanswered.out), unanswered.exitCode]).toEqual([
      {
        workflows: 3,
        repaired: [],
        unreadable: [],
        overdue: [],
        unanswered: expect.arrayContaining([orders.handleOf(healthy).workflowId]) as string[],
      },
      1,
    ]);
  } finally {
    await orders.stop();
  }
});
