import { randomUUID } from 'node:crypto';
import { ApplicationFailure } from '@temporalio/common';
import type { MaintenanceActivities } from '../../../activities';
import type { PurgeResult, VerifyPage } from '../../../src/contracts/maintenance';
import { connectMaintenance, type MaintenanceHarness } from '../../temporal/maintenance-harness';
import { writeHistory } from './history-file';

const DONE: PurgeResult = {
  stopped: 'done',
  why: 'nothing past its window is left',
  window: 'window 30 d, retention of executions 7 d, hold of executions.dlq 7 d',
  tables: [
    { table: 'processed_events', rows: 250, batches: 3, batchRows: 100, done: true },
    { table: 'idempotency_keys', rows: 0, batches: 1, batchRows: 100, done: true },
  ],
};

const REFUSED = ApplicationFailure.create({
  type: 'DedupWindowUnsafe',
  nonRetryable: true,
  message: 'nothing is deleted: the window is too short',
});

type Workflow =
  | 'cancelAllWorkflow'
  | 'dedupCleanupWorkflow'
  | 'nightWorkflow'
  | 'positionsVerifyWorkflow'
  | 'statementsWorkflow';

/**
 * Records one history for each course of the scheduled workflows, for the replay test. As with the histories of orders:
 * record once per release, and never to make a failing replay pass.
 */
const SHAPES: Readonly<Record<string, { readonly workflow: Workflow } & Partial<MaintenanceActivities>>> = {
  'cleanup-done': { workflow: 'dedupCleanupWorkflow' },
  'cleanup-held': {
    workflow: 'dedupCleanupWorkflow',
    purgeDedupRows: () => Promise.resolve({ stopped: 'held', why: 'another runner holds it', tables: [] }),
  },
  'cleanup-refused': { workflow: 'dedupCleanupWorkflow', purgeDedupRows: () => Promise.reject(REFUSED) },
  'cleanup-retried': {
    workflow: 'dedupCleanupWorkflow',
    purgeDedupRows: failingOnce(() => Promise.resolve(DONE)),
  },
  'verify-pages': { workflow: 'positionsVerifyWorkflow', verifyPositions: pages(3) },
  'verify-one-page': { workflow: 'positionsVerifyWorkflow', verifyPositions: pages(1) },
  'cancel-all': { workflow: 'cancelAllWorkflow', cancelOpenOrders: openOrders(3) },
  night: {
    workflow: 'nightWorkflow',
    storeClosingPrices: () => Promise.resolve({ days: ['2026-03-13'], isDue: true }),
    bookSwapsAndConversions: () => Promise.resolve({ accounts: 2, entries: 5, hasMore: false }),
    findWhatWaits: () => Promise.resolve({ lastDay: '2026-03-13', waits: [] }),
  },
  statements: {
    workflow: 'statementsWorkflow',
    importStatements: () => Promise.resolve({ imported: ['LMAX-1/2026-03-14.csv'], refused: [] }),
  },
};

function failingOnce<T>(work: () => Promise<T>): () => Promise<T> {
  let failed = false;
  return () => {
    if (failed) return work();
    failed = true;
    return Promise.reject(new Error('no broker answers'));
  };
}

function pages(count: number): MaintenanceActivities['verifyPositions'] {
  return (soFar): Promise<VerifyPage> => {
    const positions = soFar.positions + 2;
    const told = { positions, differing: 0, differences: [] };
    if (positions === count * 2) return Promise.resolve({ ...told, done: true });
    return Promise.resolve({ ...told, after: { accountId: 'acme', symbol: `S${positions}` }, done: false });
  };
}

/** Each round finds one open order less. */
function openOrders(count: number): MaintenanceActivities['cancelOpenOrders'] {
  let left = count;
  return () => {
    left -= 1;
    return Promise.resolve({ openOrders: left, requested: 1 });
  };
}

async function record(harness: MaintenanceHarness, folder: string, name: string): Promise<void> {
  const { workflow = 'dedupCleanupWorkflow', ...activities } = SHAPES[name] ?? {};
  const { stop } = await harness.startWorker({
    purgeDedupRows: () => Promise.resolve(DONE),
    verifyPositions: pages(1),
    ...activities,
  });
  const handle = await harness.client.workflow.start(workflow, {
    taskQueue: harness.taskQueue,
    workflowId: `recorded-${randomUUID()}`,
  });
  // Some of the workflows are expected to fail.
  await handle.result().catch(() => undefined);
  await stop();
  await writeHistory(folder, name, handle);
}

export async function recordMaintenance(folder: string): Promise<void> {
  const harness = await connectMaintenance();
  for (const name of Object.keys(SHAPES)) await record(harness, folder, name);
  await harness.close();
}
