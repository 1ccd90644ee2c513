import {
  forgetRecentlyHandled,
  recordWaitingExecutions,
  WAITING_PER_BATCH,
} from '../../db/executions/waiting-executions';
import { NOTICED_AFTER_MS } from '../../domain/backpressure';
import type { Execution } from '../../domain/execution';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import { perLifecycle } from '../../platform/lifecycle';
import type { ExecutionDelivery } from '../../temporal/interfaces';
import { defineTask, type ProcessParts } from './task';

/** While PostgreSQL is away, fill-bridge delivers nothing, so this is only reached if the task itself keeps failing. */
const MAX_REMEMBERED = 100_000;

export interface WatchedDelivery extends ExecutionDelivery {
  /** Leaves out the orders that have got an execution which may be unbooked, and isn't recorded yet. */
  readonly withoutRecent: <T extends { readonly execution: OrderKey }>(reports: readonly T[]) => T[];
}

type DeliveryParts = Pick<ProcessParts, 'lifecycle' | 'mainPool'>;

/**
 * Remembers the executions that fill-bridge delivers. One turn later, a single statement finds those that their workflows haven't
 * booked, and only they are recorded. So a fill that is booked in time costs no write.
 * If fill-bridge is killed before that, within 2 s, the execution does not make its order overdue.
 */
const deliveriesOf = perLifecycle(({ lifecycle, mainPool: pool }: DeliveryParts) => {
  const remembered: Execution[] = [];
  /** The number of executions that were delivered before the previous turn. */
  let due = 0;
  let areWaiting = false;
  const record = async (): Promise<void> => {
    while (due > 0) {
      const count = Math.min(due, WAITING_PER_BATCH);
      const recorded = await recordWaitingExecutions(pool, remembered.slice(0, count));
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
  const turn = async (): Promise<void> => {
    // The rows give the delay of booking, so they must not wait for order-worker to delete them.
    if (areWaiting) areWaiting = await forgetRecentlyHandled(pool);
    await record();
  };
  return { remembered, turn };
});

export const waitingExecutions = defineTask({
  process: 'fill-bridge at once',
  work: 'record the executions that wait in workflows',
  pauseMs: NOTICED_AFTER_MS,
  maxPauseMs: 8_000,
  alert: 'ticket',
  create: (parts) => deliveriesOf(parts).turn,
});

/** Returns a delivery that remembers its executions. */
export function watchDeliveries(parts: DeliveryParts, delivery: ExecutionDelivery): WatchedDelivery {
  const { remembered } = deliveriesOf(parts);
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
