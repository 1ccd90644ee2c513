import {
  forgetRecentlyHandled,
  recordWaitingExecutions,
  WAITING_PER_BATCH,
} from '../../db/executions/waiting-executions';
import type { Pool } from '../../db/pool';
import type { Execution } from '../../domain/execution';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import type { Lifecycle } from '../../platform/lifecycle';
import type { ExecutionDelivery } from '../../temporal/interfaces';
import { startTask, type TaskParts } from './start-task';

/** While PostgreSQL is away, fill-bridge delivers nothing, so this is only reached if the task itself keeps failing. */
const MAX_REMEMBERED = 100_000;

export interface WatchedDelivery extends ExecutionDelivery {
  /** Leaves out the orders that have got an execution which may be unbooked, and isn't recorded yet. */
  readonly withoutRecent: <T extends { readonly execution: OrderKey }>(reports: readonly T[]) => T[];
}

/**
 * Returns a delivery that remembers its executions. One turn later, a single statement finds those that their workflows haven't
 * booked, and only they are recorded. So a fill that is booked in time costs no write.
 * If fill-bridge is killed before that, within 2 s, the execution does not make its order overdue.
 */
export function watchDeliveries(
  lifecycle: Lifecycle,
  parts: TaskParts & { readonly pool: Pool },
  delivery: ExecutionDelivery,
): WatchedDelivery {
  const remembered: Execution[] = [];
  /** The number of executions that were delivered before the previous turn. */
  let due = 0;
  let areWaiting = false;
  const record = async (): Promise<void> => {
    while (due > 0) {
      const count = Math.min(due, WAITING_PER_BATCH);
      const recorded = await recordWaitingExecutions(parts.pool, remembered.slice(0, count));
      areWaiting ||= recorded.length > 0;
      remembered.splice(0, count);
      due -= count;
    }
    due = remembered.length;
  };
  lifecycle.started('record of the last deliveries', () => {
    due = remembered.length;
    return record();
  });
  startTask(lifecycle, parts, 'waiting_executions', async () => {
    // The rows give the delay of booking, so they must not wait for order-worker to delete them.
    if (areWaiting) areWaiting = await forgetRecentlyHandled(parts.pool);
    await record();
  });
  return {
    withoutRecent: (reports) => {
      const recent = new Set(remembered.map((execution) => orderWorkflowId(execution)));
      return reports.filter(({ execution }) => !recent.has(orderWorkflowId(execution)));
    },
    deliver: async (batch) => {
      const target = await delivery.deliver(batch);
      if (remembered.length < MAX_REMEMBERED) remembered.push(...batch.executions);
      return target;
    },
  };
}
