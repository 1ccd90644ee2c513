import { randomUUID } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { WorkflowHandle } from '@temporalio/client';
import { importInstruments } from '../../src/db/trading/instruments';
import { wakeSignal } from '../../workflows/messages';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anEvent } from '../support/execution-events';
import { waitFor } from '../support/wait-for';
import type { ExampleProject } from './submission-examples';
import { ACCOUNT, anInput, type SubmissionSystem } from './submission-system';

const WORKFLOWS = `
  import * as workflow from '@temporalio/workflow';
  import { submitOrder } from 'tekil/temporal';
  export * from './workflows.mjs';
  export const resting = (order) => submitOrder(workflow, 'rest', order);
  export const shielded = (order) => workflow.CancellationScope.nonCancellable(() => resting(order));
  export async function repeating(order) {
    for (const step of ['one', 'two', 'one']) await submitOrder(workflow, step, order);
  }`;

/** Replays a caller that was recorded with the client of 0.5.0, and then serves the workflows and keeps their warnings. */
const WORKER = `
  import { appendFileSync, readFileSync } from 'node:fs';
  import { bundleWorkflowCode, DefaultLogger, NativeConnection, Runtime, Worker } from '@temporalio/worker';
  const keep = ({ meta }) => appendFileSync('warnings', meta?.step === undefined ? '' : meta.workflowId + ' ' + meta.step + ';');
  Runtime.install({ logger: new DefaultLogger('WARN', keep) });
  const workflowBundle = await bundleWorkflowCode({ workflowsPath: process.cwd() + '/callers.mjs' });
  await Worker.runReplayHistory({ workflowBundle }, JSON.parse(readFileSync('history.json', 'utf8')), 'cancelled');
  const connection = await NativeConnection.connect({ address: process.env.TEMPORAL_ADDRESS });
  const worker = await Worker.create({ connection, taskQueue: process.env.QUEUE, workflowBundle });
  console.log('serving');
  await worker.run();`;

/** Wakes a submission until it has continued as new. */
export async function continueAsNew(submission: WorkflowHandle): Promise<void> {
  const { runId } = await submission.describe();
  await waitFor('the next run', async () => {
    await submission.signal(wakeSignal);
    return (await submission.describe()).runId !== runId;
  });
}

/** Tests what a cancel of a user's workflow does, with the SDK that the project has installed. */
export function testCancelledCallers(
  setup: () => { tekil: SubmissionSystem; project: ExampleProject },
): void {
  const taskQueue = `callers-${randomUUID()}`;
  let tekil: SubmissionSystem;
  let project: ExampleProject;
  beforeAll(async () => {
    ({ tekil, project } = setup());
    writeFileSync(join(project.path, 'callers.mjs'), WORKFLOWS);
    writeFileSync(join(project.path, 'callers-worker.mjs'), WORKER);
    cpSync(join(__dirname, 'cancelled-caller-0.5.0.json'), join(project.path, 'history.json'));
    const { TEMPORAL_ADDRESS } = tekil.system.env;
    await project.serve('callers-worker.mjs', 'serving', { TEMPORAL_ADDRESS, QUEUE: taskQueue });
  });

  const start = (type: string, input: object) =>
    tekil.client.workflow.start(type, { workflowId: randomUUID(), taskQueue, args: [input] });
  /** Starts a caller, and waits until it knows its submission and the venue has the order. */
  const aRestingOrder = async (type = 'resting') => {
    const input = anInput({ waitUntil: 'ended', type: 'limit', limitPrice: '1.08' });
    const caller = tekil.client.workflow.getHandle((await start(type, input)).workflowId);
    await tekil.system.venue.awaitCommand(input.clientOrderId, 'NEW_ORDER');
    const events = await waitFor('the task after the start of the child', async () => {
      const found = (await caller.fetchHistory()).events ?? [];
      return found.filter((each) => each.workflowTaskCompletedEventAttributes != null).length > 1 && found;
    });
    const child = events.find((each) => each.startChildWorkflowExecutionInitiatedEventAttributes != null);
    const submission = tekil.client.workflow.getHandle(
      child!.startChildWorkflowExecutionInitiatedEventAttributes!.workflowId!,
    );
    return { caller, submission, events, id: input.clientOrderId };
  };
  const expectCancelled = async ({ caller, id }: { caller: WorkflowHandle; id: string }): Promise<void> => {
    await caller.cancel();
    await tekil.confirmCancel(id);
    expect(await caller.result()).toMatchObject({ order: { status: 'CANCELLED' } });
  };

  test('a caller that was reset to its last task cancels its order', async () => {
    const resting = await aRestingOrder();
    await tekil.client.workflowService.resetWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId: resting.caller.workflowId },
      reason: 'reset by a test',
      workflowTaskFinishEventId: resting.events.at(-1)!.eventId!,
      requestId: randomUUID(),
    });
    await expectCancelled(resting);
  });

  test('a caller cancels its order after the submission has continued as new', async () => {
    const resting = await aRestingOrder();
    await continueAsNew(resting.submission);
    await expectCancelled(resting);
  });

  test('a caller does not cancel an order in a scope that cannot be cancelled', async () => {
    const { caller, id } = await aRestingOrder('shielded');
    await caller.cancel();
    await tekil.fill(id);
    expect(await caller.result()).toMatchObject({ order: { status: 'FILLED' } });
    const { events } = await caller.fetchHistory();
    expect(
      events!.filter((each) => each.requestCancelExternalWorkflowExecutionInitiatedEventAttributes != null),
    ).toEqual([]);
  });

  test('a step name that one run uses twice gets a warning', async () => {
    const { clientOrderId, ...order } = anInput();
    const runs = [await start('repeating', order), await start('repeating', order)];
    for (const run of runs) await run.result();
    const warnings = await waitFor('the warnings', () => {
      const lines = readFileSync(join(project.path, 'warnings'), 'utf8').split(';').filter(Boolean);
      return lines.length >= runs.length && lines;
    });
    expect(warnings.toSorted()).toEqual(runs.map(({ workflowId }) => `${workflowId} one`).toSorted());
  });

  test('cancelling the example with a bracket cancels its entry, and keeps the stop for what is filled', async () => {
    const { pool } = tekil.system.database;
    const instruments = ['EURUSD', 'GBPUSD'].map((symbol) => anInstrument(symbol, { stopOrders: 'stop' }));
    await importInstruments(pool, instruments, TESTER);
    const terms = {
      accountId: ACCOUNT,
      symbol: 'GBPUSD',
      quantity: '10',
      limitPrice: '1.25',
      stopPrice: '1.2',
    };
    const caller = await start('buyWithStop', terms);
    const [entry, stop] = [`${caller.workflowId}:buy:entry:1`, `${caller.workflowId}:buy:sl:1`];
    await tekil.system.venue.awaitCommand(entry, 'NEW_ORDER');
    const fill = {
      accountId: ACCOUNT,
      clientOrderId: entry,
      executionId: entry,
      symbol: 'GBPUSD',
      quantity: '4',
      price: '1.25',
    };
    await tekil.system.venue.report(anEvent(fill));
    await tekil.system.venue.awaitCommand(stop, 'NEW_ORDER');
    await caller.cancel();
    await tekil.confirmCancel(entry, '4');
    expect(await caller.result()).toMatchObject({ status: 'OPEN', openQuantity: '4' });
    const { json } = await tekil.http.request('GET', `/v1/orders/${stop}`);
    expect(json).toMatchObject({ quantity: '4', status: 'PENDING_NEW' });
    expect(json).not.toHaveProperty('cancelRequestedAt');
  });
}
