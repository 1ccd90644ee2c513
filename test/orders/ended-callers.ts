import { randomUUID } from 'node:crypto';
import { Client, type WorkflowHandle } from '@temporalio/client';
import { Worker } from '@temporalio/worker';
import { CALLER_NAMESPACE, DEMO_ENDPOINT } from '../../src/dev/nexus';
import { silentLogger } from '../../src/platform/logger';
import { ParentCancels } from '../../src/temporal/parent-cancels';
import { workflowBundlePath } from '../../src/temporal/worker';
import { wakeSignal } from '../../workflows/messages';
import { waitFor } from '../support/wait-for';
import type { Leaving } from './caller-workflows';
import { continueAsNew } from './cancelled-callers';
import { awaitEvent, bundleCallers, type NexusSystem } from './nexus-system';
import { ACCOUNT, anInput, type SubmissionSystem } from './submission-system';

type Setup = () => { tekil: SubmissionSystem; callers: NexusSystem };

const CANCELLED = { status: 201, order: { status: 'CANCELLED' } };

let tekil: SubmissionSystem;
let callers: NexusSystem;
let start: NexusSystem['start'];

const aRestingOrder = () => anInput({ waitUntil: 'ended', type: 'limit', limitPrice: '1.07' });
const atVenue = (id: string) => tekil.system.venue.awaitCommand(id, 'NEW_ORDER');

/** Tests trade-within.mjs of the manual. */
export function testTimeLimits(setup: Setup): void {
  let bundle: NexusSystem['workflowBundle'];
  beforeAll(async () => {
    ({ tekil, callers } = setup());
    bundle = await bundleCallers('../../docs/examples/temporal/trade-within.mjs');
  });

  describe.each([
    ['as a child', 'default', undefined],
    ['by an endpoint', CALLER_NAMESPACE, DEMO_ENDPOINT],
  ])('%s', (_, namespace, endpoint) => {
    beforeAll(async () => {
      start = await callers.serve({}, namespace, bundle);
    });

    test('is cancelled with its workflow', async () => {
      const input = aRestingOrder();
      const caller = await start('tradeWithin', '1 hour', input, endpoint);
      await atVenue(input.clientOrderId);
      await caller.cancel();
      await tekil.confirmCancel(input.clientOrderId);
      expect(await caller.result()).toMatchObject(CANCELLED);
    });

    test('is cancelled when its time is over', async () => {
      const input = aRestingOrder();
      // On a busy machine, the time could be over before the order is placed. So the step finds it at the venue.
      await tekil.start({ ...input, waitUntil: 'answered' });
      await atVenue(input.clientOrderId);
      const caller = await start('tradeWithin', '1 second', input, endpoint);
      await tekil.confirmCancel(input.clientOrderId);
      expect(await caller.result()).toMatchObject(CANCELLED);
    });
  });
}

/** Tests children whose parent doesn't wait for them. */
export function testEndedCallers(setup: Setup): void {
  beforeAll(async () => {
    ({ tekil, callers } = setup());
    start = await callers.serve({}, 'default');
  });
  describe('cancels', testCancels);
  describe('cancels nothing', testOtherEnds);
}

async function childOf(parent: WorkflowHandle, index = 0): Promise<WorkflowHandle> {
  const event = await awaitEvent(parent, 'childWorkflowExecutionStarted', index);
  const { workflowId } = event.childWorkflowExecutionStartedEventAttributes!.workflowExecution!;
  return tekil.client.workflow.getHandle(workflowId!);
}

async function aFamily(type: string, ...more: unknown[]) {
  const input = aRestingOrder();
  const parent = await start(type, input, ...more);
  await atVenue(input.clientOrderId);
  return { parent, child: await childOf(parent), id: input.clientOrderId };
}

async function cancel(parent: WorkflowHandle): Promise<void> {
  await parent.cancel();
  await expect(parent.result()).rejects.toMatchObject({ cause: { name: 'CancelledFailure' } });
}

async function leave(parent: WorkflowHandle, how: Leaving): Promise<void> {
  await parent.signal('leave', how);
  await parent.result();
}

async function resetToAfterStep(parent: WorkflowHandle): Promise<void> {
  const { eventId } = await awaitEvent(parent, 'workflowTaskCompleted', 1);
  await tekil.client.workflowService.resetWorkflowExecution({
    namespace: 'default',
    workflowExecution: { workflowId: parent.workflowId },
    workflowTaskFinishEventId: eventId!,
    requestId: randomUUID(),
  });
}

async function expectCancelled(child: WorkflowHandle, id: string, result: object = CANCELLED): Promise<void> {
  // Instead of waiting for its timer.
  await child.signal(wakeSignal);
  await tekil.confirmCancel(id);
  expect(await child.result()).toMatchObject(result);
}

async function expectKept(child: WorkflowHandle, id: string): Promise<void> {
  const countLooks = async (): Promise<number> =>
    (await child.fetchHistory()).events!.filter((each) => each.activityTaskCompletedEventAttributes != null)
      .length;
  const before = await countLooks();
  await waitFor('a whole look', async () => {
    await child.signal(wakeSignal);
    return (await countLooks()) >= before + 2;
  });
  const { json } = await tekil.http.request('GET', `/v1/orders/${id}`);
  expect(json).toMatchObject({ status: 'PENDING_NEW' });
  expect(json).not.toHaveProperty('cancelRequestedAt');
}

function testCancels(): void {
  test('if it is cancelled in a race, also after the child has continued as new', async () => {
    const { parent, child, id } = await aFamily('racing');
    await continueAsNew(child);
    await cancel(parent);
    await expectCancelled(child, id);
    const workflowBundle = { codePath: workflowBundlePath() };
    await Worker.runReplayHistory({ workflowBundle }, await child.fetchHistory(), child.workflowId);
  });

  test('after two resets', async () => {
    const { parent, child, id } = await aFamily('racing');
    await resetToAfterStep(parent);
    await resetToAfterStep(parent);
    await expectKept(child, id);
    await cancel(parent);
    await expectCancelled(child, id);
  });

  test.each([
    ['returns', {}],
    ['continues as new', { continues: true }],
    ['has a long history', { timers: 600 }],
  ])('if it cancels a scope and %s', async (_, how) => {
    const { parent, child, id } = await aFamily('leaving');
    await leave(parent, { cancels: true, ...how });
    await expectCancelled(child, id);
  });

  test.each(['group', 'entry'])('a group, with cancels: %s', async (cancels) => {
    const groupId = randomUUID();
    const parent = await start('racing', {
      accountId: ACCOUNT,
      groupId,
      symbol: 'GBPUSD',
      side: 'buy',
      quantity: '10',
      entry: { type: 'limit', limitPrice: '1.2', timeInForce: 'gtc' },
      takeProfit: { limitPrice: '1.4' },
      waitUntil: 'ended',
      cancels,
    });
    await atVenue(`${groupId}:entry:1`);
    const child = await childOf(parent);
    await cancel(parent);
    await expectCancelled(child, `${groupId}:entry:1`, { group: { orders: [{ status: 'CANCELLED' }] } });
  });

  test('an order that waits for order-api, which is then never placed', async () => {
    await tekil.processes.get('order-api')!.stop();
    const input = anInput();
    const parent = await start('racing', input);
    const child = await childOf(parent);
    await cancel(parent);
    await callers.restartApi();
    expect(await child.result()).toMatchObject({ status: 409, body: { code: 'EXPIRED' } });
    expect(tekil.ledger(input.clientOrderId)).toEqual([]);
  });
}

function testOtherEnds(): void {
  test.each<[string, (parent: WorkflowHandle) => Promise<unknown>]>([
    ['just returns', (parent) => leave(parent, { cancels: false })],
    ['just continues as new', (parent) => leave(parent, { cancels: false, continues: true })],
    ['is terminated', (parent) => parent.terminate()],
    ['is reset to before the step', (parent) => tekil.resetToFirstTask(parent.workflowId)],
  ])('if it %s', async (_, end) => {
    const { parent, child, id } = await aFamily('leaving');
    await end(parent);
    await expectKept(child, id);
  });

  test('but the step in the cancelled scope', async () => {
    const kept = aRestingOrder();
    const { parent, child } = await aFamily('leaving', kept);
    await atVenue(kept.clientOrderId);
    const children = [child, await childOf(parent, 1)];
    await leave(parent, { cancels: true });
    const other = children.find(({ workflowId }) => workflowId.includes(kept.clientOrderId));
    await expectKept(other!, kept.clientOrderId);
  });

  test('of a later child with the same workflow id', async () => {
    const kept = aRestingOrder();
    const { parent, child, id } = await aFamily('reusingId', kept);
    await parent.cancel();
    await tekil.confirmCancel(id);
    await parent.result();
    await atVenue(kept.clientOrderId);
    await expectKept(child, kept.clientOrderId);
  });

  test('while it cannot be read, which is logged, or once it is deleted', async () => {
    const { parent, child } = await aFamily('racing');
    await cancel(parent);
    const { workflowId, runId } = await parent.describe();
    const client = new Client({ connection: tekil.client.connection });
    const logger = silentLogger();
    const warn = jest.spyOn(logger, 'warn');
    const read = jest.spyOn(client.workflowService, 'getWorkflowExecutionHistoryReverse');
    read.mockRejectedValueOnce(new Error('permission denied'));
    const cancels = new ParentCancels(client, 60_000, logger);
    const ask = (run: string) => cancels.wasRequested({ workflowId, runId: run }, child.workflowId);
    expect([await ask(runId), await ask(runId), await ask(runId)]).toEqual([false, true, true]);
    expect(await ask(randomUUID())).toBe(false);
    expect(read).toHaveBeenCalledTimes(2);
    expect(warn).toHaveBeenCalledTimes(1);
    read.mockRestore();
  });
}
