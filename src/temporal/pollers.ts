import type { Client } from '@temporalio/client';
import { temporal as proto } from '@temporalio/proto';
import { callTemporal } from './connection';
import type { OrderQueue } from './list-runs';
import type { TemporalCalls } from './run-tasks';

/** A worker asks Temporal at least once a minute. */
const MAX_POLL_AGE_SECONDS = 90;

/** Returns the processes that have asked Temporal for workflow tasks lately. One that hangs no longer does. */
export async function listPollers(
  temporal: Client,
  taskQueue: string,
): Promise<proto.api.taskqueue.v1.IPollerInfo[]> {
  const { pollers } = await temporal.workflowService.describeTaskQueue({
    namespace: temporal.options.namespace,
    taskQueue: { name: taskQueue },
    taskQueueType: proto.api.enums.v1.TaskQueueType.TASK_QUEUE_TYPE_WORKFLOW,
  });
  const since = Date.now() / 1_000 - MAX_POLL_AGE_SECONDS;
  return pollers.filter(({ lastAccessTime }) => Number(lastAccessTime?.seconds ?? 0) > since);
}

/** True if those processes have different workflow code. A server that names no build ids gives false. */
export async function hasSeveralBuilds({
  temporal,
  taskQueue,
  rpcTimeoutMs,
}: TemporalCalls & OrderQueue): Promise<boolean> {
  const pollers = await callTemporal(temporal, rpcTimeoutMs, 'the question', () =>
    listPollers(temporal, taskQueue),
  );
  // The SDK's build id has its own version and a hash of the bundle.
  const builds = new Set(pollers.map((poller) => poller.workerVersionCapabilities?.buildId ?? ''));
  builds.delete('');
  return builds.size > 1;
}
