import type { History } from '@temporalio/common/lib/proto-utils';
import type { HistoryEvent } from '../../src/temporal/run-history';

const COMMANDS = [
  'markerRecordedEventAttributes',
  'timerStartedEventAttributes',
  'timerCanceledEventAttributes',
  'activityTaskScheduledEventAttributes',
  'activityTaskCancelRequestedEventAttributes',
  'upsertWorkflowSearchAttributesEventAttributes',
  'workflowExecutionUpdateAcceptedEventAttributes',
  'workflowExecutionUpdateCompletedEventAttributes',
] as const;

const isCommand = (event: HistoryEvent | undefined): boolean =>
  COMMANDS.some((name) => event?.[name] != null);

/**
 * Returns true if a task without a command follows another one, and the next task follows it at once. Temporal's SDK merges these two
 * in a replay, which can then fail whatever the workflow does; see "Replays" in ARCHITECTURE.md.
 */
export function hasMergedTasks({ events }: History): boolean {
  const afterTasks = (events ?? []).flatMap((event, index, all) =>
    event.workflowTaskCompletedEventAttributes == null ? [] : [all[index + 1]],
  );
  return afterTasks.some(
    (next, task) => next?.workflowTaskScheduledEventAttributes != null && !isCommand(afterTasks[task - 1]),
  );
}
