import { WORK } from '../../db/due-work';
import { areWorkersBusy } from '../../db/executions/booking-heartbeats';
import { perLifecycle } from '../../platform/lifecycle';
import { createFailureLog } from '../../recovery/failure-log';
import { lookAfterOverdueOrders } from '../../recovery/overdue-orders';
import { repairStoppedRuns, type RoundParts } from '../../recovery/repair-round';
import { isQueueLong } from '../../temporal/run-tasks';
import { connectRepairs } from '../shared/order-workflows';
import { poolOf } from '../shared/process-resources';
import { defineTask, type PartsOf, type ProcessParts } from './task';

/** Tekil counts as behind for this long after a task of this process's worker has timed out. */
const CALM_AFTER_MS = 15_000;

/** Says whether Tekil keeps up with its work. */
export interface Load {
  /** True if a task of this process's worker has timed out lately. */
  readonly hasTimedOut: () => boolean;
  /** The same, or else asks PostgreSQL and Temporal whether tasks wait. */
  readonly isBehind: () => Promise<boolean>;
}

/** What looks after stopped workflows and overdue orders. It is no workflow itself, because it has to work when those don't. */
export const repairsOf = perLifecycle((parts: PartsOf['order-worker']): RoundParts & Load => {
  const { config, temporal, taskSlots, metrics, logger } = parts;
  const own = connectRepairs(config, temporal.client, poolOf(parts, 'repairs'));
  const hasTimedOut = (): boolean => taskSlots.hasTimedOut(CALM_AFTER_MS);
  // Temporal's statistics leave out the workers' sticky queues, where an execution waits for its first ten seconds.
  const isBehind = async (): Promise<boolean> =>
    hasTimedOut() || (await areWorkersBusy(own.pool)) || isQueueLong(own);
  return { ...own, metrics, logger, hasTimedOut, isBehind };
});

/** The failed workflow tasks of this process's worker. */
export const failureLogOf = perLifecycle(({ mainPool }: ProcessParts) => createFailureLog(mainPool));

export const workflowFailures = defineTask({
  process: 'worker at once',
  work: 'record failed workflow tasks',
  pauseMs: 250,
  maxPauseMs: 2_000,
  alert: 'ticket',
  create: (parts) => failureLogOf(parts).store,
});

const REPAIRING = { process: 'order-worker', pool: 'repairs' } as const;

export const repairs = defineTask({
  ...REPAIRING,
  work: 'repair stopped workflows',
  // A fill may wait for the repair.
  pauseMs: 250,
  maxPauseMs: 2_000,
  awaits: [WORK.repairs],
  alert: 'page',
  create: (parts) => () => repairStoppedRuns(repairsOf(parts)),
});

export const overdueOrders = defineTask({
  ...REPAIRING,
  work: 'look after overdue orders',
  pauseMs: 2_500,
  maxPauseMs: 10_000,
  isShared: true,
  alert: 'page',
  create: (parts) => () => lookAfterOverdueOrders(repairsOf(parts)),
});
