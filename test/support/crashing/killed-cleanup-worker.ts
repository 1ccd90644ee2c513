import type * as Purge from '../../../src/db/retention/purge-run';
import type * as Service from '../../../src/services/order-worker';
import { fromBuild } from './from-build';

const { runOrderWorker } = fromBuild('src/services/order-worker.js') as typeof Service;
const { noProgress } = fromBuild('src/db/retention/purge-run.js') as typeof Purge;

/** An order-worker that kills itself in or after the second batch of dedup rows. */
const point = process.env['TEKIL_TEST_KILL_POINT'];
if (point !== 'in-a-batch' && point !== 'between-batches') {
  throw new Error('TEKIL_TEST_KILL_POINT must be in-a-batch or between-batches');
}

/** The tables take turns, and the dedup rows come first. */
const LAST_BATCH = noProgress({ batchSizing: { maxRows: 1 } } as Purge.PurgePlan).tables.length + 1;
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
