import type * as Service from '../../../src/services/order-worker';
import { fromBuild } from './from-build';

const { runOrderWorker } = fromBuild('src/services/order-worker.js') as typeof Service;

/**
 * An order-worker that kills itself in or after the fourth batch of the cleanup. That is the second batch of dedup rows,
 * because the three tables take turns.
 */
const point = process.env['TEKIL_TEST_KILL_POINT'];
if (point !== 'in-a-batch' && point !== 'between-batches') {
  throw new Error('TEKIL_TEST_KILL_POINT must be in-a-batch or between-batches');
}

const LAST_BATCH = 4;
let batches = 0;

function countBatch(): void {
  batches += 1;
  if (batches === LAST_BATCH) process.kill(process.pid, 'SIGKILL');
}

void runOrderWorker(undefined, (deps) =>
  point === 'in-a-batch'
    ? { ...deps, session: { ...deps.session, beforeCommit: countBatch } }
    : { ...deps, afterBatch: countBatch },
);
