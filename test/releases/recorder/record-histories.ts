import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionType } from '../../../src/domain/execution';
import { workflowBundlePath } from '../../../src/temporal/worker';
import { writeHistory } from './history-file';
import { anExecutionOf, anOrderCommand } from '../../support/orders';
import { recordMaintenance } from './maintenance-histories';
import { ACCEPTED_UNSENT, recordingActivities, REFUSED } from '../../temporal/recording-activities';
import { recordSubmission } from './submission-histories';
import {
  connectHarness,
  signalLateExecutions,
  type StartOrderOptions,
  type TemporalHarness,
} from '../../support/temporal-harness';
import { waitFor } from '../../support/wait-for';

/**
 * Records one history for each course that an order can take. The replay test checks that the next release goes on with these
 * runs, unless it stops the processes. So record once per release, and never to make a failing replay pass.
 */
const SHAPES: Readonly<Record<string, Shape>> = {
  created: { until: ['NEW_ORDER'] },
  acknowledged: { executions: ['NEW'], until: ['NEW_ORDER'] },
  filled: { executions: ['NEW', 'FILL', 'FILL'], until: 'closed' },
  'busted-fill': { executions: ['NEW', 'FILL', 'BUST', 'FILL'], until: 'closed' },
  partial: { executions: ['NEW', 'FILL'], until: ['NEW_ORDER'] },
  cancelled: { cancel: true, executions: ['NEW', 'FILL', 'CANCELLED'], until: 'closed' },
  rejected: { executions: ['REJECTED'], until: 'closed' },
  refused: {
    options: { override: () => ({ acceptOrder: () => Promise.resolve(REFUSED) }) },
    until: 'closed',
  },
  'gate-retry': {
    options: { override: () => ({ acceptOrder: failTwice() }) },
    executions: ['FILL', 'FILL'],
    until: 'closed',
  },
  unacknowledged: { options: { answerTimeoutMs: 200 }, until: ['NEW_ORDER', 'STATUS_REQUEST'] },
  'day-ended': { options: { expireAfterMs: 1_000 }, until: ['NEW_ORDER', 'STATUS_REQUEST'] },
  'continued-as-new': {
    options: { maxSignalsPerRun: 2 },
    executions: ['NEW', 'FILL'],
    until: 'continued',
  },
};

interface Shape {
  readonly options?: StartOrderOptions;
  readonly cancel?: boolean;
  readonly executions?: readonly ExecutionType[];
  /** When to record the history: after these venue commands, or when the run has ended in one of these ways. */
  readonly until: readonly string[] | 'closed' | 'continued';
}

function failTwice(): () => Promise<typeof ACCEPTED_UNSENT> {
  let failures = 2;
  return () => {
    failures -= 1;
    if (failures < 0) return Promise.resolve(ACCEPTED_UNSENT);
    return Promise.reject(new Error('the quote gate did not answer within 250 ms'));
  };
}

async function recordOrder(
  harness: TemporalHarness,
  folder: string,
  name: string,
  { options, cancel = false, executions = [], until }: Shape,
): Promise<void> {
  const order = await harness.startOrder({ ...options, request: { quantity: '2' } });
  const { handle, recorded } = order;
  const { runId } = await handle.describe();
  const firstRun = harness.client.workflow.getHandle(handle.workflowId, runId);
  if (cancel) await order.cancel();
  for (const [index, type] of executions.entries()) {
    await order.report(type);
    await waitFor('the execution to be applied', () => recorded.executionIds.length > index);
  }
  if (until === 'closed') {
    await handle.result();
  } else if (until === 'continued') {
    await waitFor('the next run', async () => (await firstRun.describe()).status.name === 'CONTINUED_AS_NEW');
  } else {
    await waitFor('the commands', () => until.every((command, at) => recorded.commands[at] === command));
  }
  await order.stopWorker();
  await writeHistory(folder, name, firstRun);
}

async function recordLateExecutions(harness: TemporalHarness, folder: string): Promise<void> {
  const { stop } = await harness.startWorker(recordingActivities({ quantity: '2' }).activities);
  const command = anOrderCommand();
  const handle = await signalLateExecutions(harness, command, [anExecutionOf(command, 'FILL')]);
  await handle.result();
  await stop();
  await writeHistory(folder, 'late', handle);
}

async function recordQuestion(harness: TemporalHarness, folder: string): Promise<void> {
  const { stop } = await harness.startWorker(recordingActivities({}).activities);
  const { request, sendBy } = anOrderCommand();
  const handle = await harness.client.workflow.start('askVenueWorkflow', {
    taskQueue: harness.taskQueue,
    workflowId: `recorded-${request.clientOrderId}`,
    args: [{ command: 'STATUS_REQUEST', attempt: 1_000_000, sendBy, ...request }],
  });
  await handle.result();
  await stop();
  await writeHistory(folder, 'ask-venue', handle);
}

async function recordOrders(folder: string): Promise<void> {
  const harness = await connectHarness({ bundlePath: workflowBundlePath() });
  for (const [name, shape] of Object.entries(SHAPES)) await recordOrder(harness, folder, name, shape);
  await recordLateExecutions(harness, folder);
  await recordQuestion(harness, folder);
  await recordSubmission(harness, folder);
  await harness.close();
}

/** `npm run histories VERSION`: records the histories of a new version. Those of a released one never change. */
async function main(version: string | undefined): Promise<void> {
  if (version === undefined) throw new Error('name the new version, e.g. 0.2.0');
  const folder = join(__dirname, '..', version, 'histories');
  if (existsSync(join(folder, 'late.json')))
    throw new Error(`${version} has histories already, and they never change`);
  const unfinished = mkdtempSync(join(tmpdir(), 'tekil-histories-'));
  await recordOrders(unfinished);
  await recordMaintenance(unfinished);
  // The histories of the stored installations are there already.
  cpSync(unfinished, folder, { recursive: true });
  rmSync(unfinished, { recursive: true });
}

main(process.argv[2]).catch((error: unknown) => {
  process.stderr.write(`${String(error)}\n`);
  process.exitCode = 1;
});
