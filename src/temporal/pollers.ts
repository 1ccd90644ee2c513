import type { Client } from '@temporalio/client';
import { temporal as proto } from '@temporalio/proto';

/** A worker asks Temporal at least once a minute. */
const MAX_POLL_AGE_SECONDS = 90;
const WORKFLOW_TASKS = proto.api.enums.v1.TaskQueueType.TASK_QUEUE_TYPE_WORKFLOW;

type Poller = proto.api.taskqueue.v1.IPollerInfo;

/** Returns the processes that have asked Temporal for workflow tasks lately. One that hangs no longer does. */
export async function listPollers(temporal: Client, taskQueue: string): Promise<Poller[]> {
  const { pollers } = await temporal.workflowService.describeTaskQueue({
    namespace: temporal.options.namespace,
    taskQueue: { name: taskQueue },
    taskQueueType: WORKFLOW_TASKS,
  });
  return recent(pollers);
}

/**
 * Like `listPollers`, which sees only the first of a queue's partitions and so misses some workers at any moment. Temporal has
 * deprecated the request for all partitions, so a server may refuse it.
 */
export async function listAllPollers(temporal: Client, taskQueue: string): Promise<Poller[]> {
  const request = {
    namespace: temporal.options.namespace,
    taskQueue: { name: taskQueue },
    apiMode: proto.api.enums.v1.DescribeTaskQueueMode.DESCRIBE_TASK_QUEUE_MODE_ENHANCED,
    taskQueueTypes: [WORKFLOW_TASKS],
    reportPollers: true,
  };
  const answer = await temporal.workflowService.describeTaskQueue(request).catch(() => undefined);
  const types = answer?.versionsInfo['']?.typesInfo ?? {};
  const pollers = types[WORKFLOW_TASKS]?.pollers ?? [];
  return pollers.length > 0 ? recent(pollers) : listPollers(temporal, taskQueue);
}

function recent(pollers: readonly Poller[]): Poller[] {
  const since = Date.now() / 1_000 - MAX_POLL_AGE_SECONDS;
  return pollers.filter(({ lastAccessTime }) => Number(lastAccessTime?.seconds ?? 0) > since);
}
