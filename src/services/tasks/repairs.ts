import type { Pool } from '../../db/pool';
import type { Lifecycle } from '../../platform/lifecycle';
import { createFailureLog, type FailureLog } from '../../recovery/failure-log';
import { watchLongStops } from '../../recovery/long-stops';
import { giveUpOverdueReplacements } from '../../recovery/overdue-replacements';
import { repairStoppedRuns } from '../../recovery/repair-round';
import { workflowBundlePath } from '../../temporal/worker';
import { replayRuns } from '../../temporal/worker-failures';
import type { Maintenance } from '../shared/maintenance';
import { connectRepairs } from '../shared/order-workflows';
import { openPool } from '../shared/process-resources';
import { startTask, type TaskParts } from './start-task';

const POOL_SIZE = 2;

/** Starts to repair stopped workflows. It is no workflow itself, because it has to work when those don't. */
export function startRepairs(lifecycle: Lifecycle, { config, logger, metrics, temporal }: Maintenance): void {
  const pool = openPool(lifecycle, config, logger, 'tekil repairs', { size: POOL_SIZE });
  const parts = { ...connectRepairs(config, temporal.client, pool), metrics, logger };
  const code = {
    workflowBundle: { codePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath() },
    dataConverter: temporal.dataConverter,
  };
  startTask(lifecycle, parts, 'repairs', () => repairStoppedRuns(parts));
  startTask(
    lifecycle,
    parts,
    'long_stops',
    watchLongStops(parts, (runs) => replayRuns(code, runs)),
  );
  const overdueMs = config.ORDER_SEND_WINDOW_MS + config.VENUE_ANSWER_TIMEOUT_MS + 5_000;
  startTask(lifecycle, parts, 'overdue_replacements', () => giveUpOverdueReplacements(parts, overdueMs));
}

/** Returns a function that records a failed workflow task of this process's worker. */
export function startFailureLog(lifecycle: Lifecycle, parts: TaskParts, pool: Pool): FailureLog['add'] {
  const { add, store } = createFailureLog(pool);
  startTask(lifecycle, parts, 'workflow_failures', store);
  return add;
}
