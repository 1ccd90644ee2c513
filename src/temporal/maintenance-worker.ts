import type { Worker } from '@temporalio/worker';
import type { MaintenanceActivities } from '../../activities';
import { workerOptions, type WorkerParts } from './worker';
import { createWorker } from './workflow-thread';

/** One of each schedule, and one that cancels orders. */
const MAX_ACTIVITIES = 7;
const MAX_CACHED_WORKFLOWS = 10;

/**
 * Creates the worker of the scheduled workflows. It has its own task queue, slots and database connections, so orders
 * never wait for work that takes minutes.
 */
export async function createMaintenanceWorker(parts: WorkerParts<MaintenanceActivities>): Promise<Worker> {
  const options = {
    ...workerOptions(parts),
    maxConcurrentActivityTaskExecutions: MAX_ACTIVITIES,
    maxConcurrentWorkflowTaskExecutions: MAX_ACTIVITIES,
    maxCachedWorkflows: MAX_CACHED_WORKFLOWS,
  };
  return createWorker(options, parts.sandbox);
}
