import { recordWaitingExecutions, WAITING_PER_BATCH } from '../../db/executions/waiting-executions';
import type { Pool } from '../../db/pool';
import type { Execution } from '../../domain/execution';
import type { Lifecycle } from '../../platform/lifecycle';
import type { ExecutionDelivery } from '../../temporal/interfaces';
import { startTask, type TaskParts } from './start-task';

/** While PostgreSQL is away, fill-bridge delivers nothing, so this is only reached if the task itself keeps failing. */
const MAX_REMEMBERED = 100_000;

/**
 * Returns a delivery that remembers its executions. One turn later, a single statement finds those that their workflows haven't
 * booked, and only they are recorded. So a fill that is booked in time costs no write.
 * If fill-bridge is killed before that, within 4 s, the execution does not make its order overdue.
 */
export function watchDeliveries(
  lifecycle: Lifecycle,
  parts: TaskParts & { readonly pool: Pool },
  delivery: ExecutionDelivery,
): ExecutionDelivery {
  const remembered: Execution[] = [];
  /** The number of executions that were delivered before the previous turn. */
  let due = 0;
  const record = async (): Promise<void> => {
    while (due > 0) {
      const count = Math.min(due, WAITING_PER_BATCH);
      await recordWaitingExecutions(parts.pool, remembered.slice(0, count));
      remembered.splice(0, count);
      due -= count;
    }
    due = remembered.length;
  };
  lifecycle.started('record of the last deliveries', () => {
    due = remembered.length;
    return record();
  });
  startTask(lifecycle, parts, 'waiting_executions', record);
  return {
    deliver: async (batch) => {
      const target = await delivery.deliver(batch);
      if (remembered.length < MAX_REMEMBERED) remembered.push(...batch.executions);
      return target;
    },
  };
}
