import { areWorkersBusy } from '../../db/executions/booking-heartbeats';
import type { Pool } from '../../db/pool';
import type { Lifecycle } from '../../platform/lifecycle';
import { createFailureLog, type FailureLog } from '../../recovery/failure-log';
import { watchLongStops } from '../../recovery/long-stops';
import { lookAfterOverdueOrders } from '../../recovery/overdue-orders';
import { repairStoppedRuns } from '../../recovery/repair-round';
import { isQueueLong } from '../../temporal/run-tasks';
import type { TaskSlots } from '../../temporal/task-slots';
import { workflowBundlePath } from '../../temporal/worker';
import { replayRuns } from '../../temporal/worker-failures';
import type { Maintenance } from '../shared/maintenance';
import { connectRepairs } from '../shared/order-workflows';
import { openPool, WHILE_IN_TURN } from '../shared/process-resources';
import { startTask, type TaskParts } from './start-task';

const POOL_SIZE = 2;
/** Tekil counts as behind for this long after a task of this process's worker has timed out. */
const CALM_AFTER_MS = 15_000;

/** Says whether Tekil keeps up with its work. */
export interface Load {
  /** True if a task of this process's worker has timed out lately. */
  readonly hasTimedOut: () => boolean;
  /** The same, or else asks PostgreSQL and Temporal whether tasks wait. */
  readonly isBehind: () => Promise<boolean>;
}

/** Starts to look after stopped workflows and overdue orders. It is no workflow itself, because it has to work when those don't. */
export function startRepairs(
  lifecycle: Lifecycle,
  { config, temporal, ...task }: Pick<Maintenance, 'config' | 'temporal'> & TaskParts,
  taskSlots: TaskSlots,
): Load {
  const pool = openPool(lifecycle, config, task.logger, 'tekil repairs', {
    size: POOL_SIZE,
    ...WHILE_IN_TURN,
  });
  const parts = { ...connectRepairs(config, temporal.client, pool), ...task };
  const code = {
    workflowBundle: { codePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath() },
    dataConverter: temporal.dataConverter,
  };
  const hasTimedOut = (): boolean => taskSlots.hasTimedOut(CALM_AFTER_MS);
  // Temporal's statistics leave out the workers' sticky queues, where an execution waits for its first ten seconds.
  const isBehind = async (): Promise<boolean> =>
    hasTimedOut() || (await areWorkersBusy(pool)) || isQueueLong(parts);
  const longStops = watchLongStops(
    parts,
    (runs) => replayRuns(code, runs, config.WORKFLOW_SANDBOX),
    isBehind,
  );
  startTask(lifecycle, parts, 'repairs', () => repairStoppedRuns(parts));
  startTask(lifecycle, parts, 'long_stops', longStops);
  startTask(lifecycle, parts, 'overdue_replacements', () => lookAfterOverdueOrders({ ...parts, isBehind }));
  return { hasTimedOut, isBehind };
}

/** Returns a function that records a failed workflow task of this process's worker. */
export function startFailureLog(lifecycle: Lifecycle, parts: TaskParts, pool: Pool): FailureLog['add'] {
  const { add, store } = createFailureLog(pool);
  startTask(lifecycle, parts, 'workflow_failures', store);
  return add;
}
