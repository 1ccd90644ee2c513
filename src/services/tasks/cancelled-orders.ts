import { setTimeout as pause } from 'node:timers/promises';
import {
  CANCELLED_ORDERS,
  forgetCancelledOrders,
  takeCancelledOrders,
} from '../../db/executions/cancel-confirmations';
import type { Pool } from '../../db/pool';
import type { OrderWorkflows } from '../../temporal/interfaces';
import { connectOrderWorkflows } from '../shared/order-workflows';
import { defineTask } from './task';
import { workThrough } from './work-through';

/** Nothing waits for these workflows, so a process adds only a few tasks to Temporal's queue. */
const WORKFLOWS_PER_BATCH = 4;
const MAX_BATCHES = 40;
/** After a full batch, the task rests this many times as long as the batch took. So it slows down when the workers are busy. */
const REST_FACTOR = 2;

export const cancelledOrders = defineTask({
  process: 'worker',
  pool: 'cancels',
  work: 'end the workflows of cancelled orders',
  pauseMs: 200,
  alert: 'ticket',
  awaits: [CANCELLED_ORDERS.hasWork],
  create: ({ pool, mainPool, config, temporal }) => {
    const workflows = connectOrderWorkflows(config, temporal.client, mainPool);
    return (stopping) => endCancelledOrders(pool, workflows, stopping);
  },
});

/** Ends the workflows of orders whose cancels fill-bridge has booked. A workflow that is told of a cancel reads its order, and sees the end. */
export async function endCancelledOrders(
  pool: Pool,
  workflows: Pick<OrderWorkflows, 'requestCancel'>,
  stopping: AbortSignal,
): Promise<void> {
  let last: { readonly atMs: number; readonly isFull: boolean } | undefined;
  await workThrough(pool, 'cancelled_orders', {
    take: async () => {
      const restMs = last?.isFull === true ? REST_FACTOR * (performance.now() - last.atMs) : 0;
      await pause(restMs, undefined, { signal: stopping }).catch(() => undefined);
      if (stopping.aborted || last?.isFull === false) return [];
      const [atMs, orders] = [performance.now(), await takeCancelledOrders(pool, WORKFLOWS_PER_BATCH)];
      last = { atMs, isFull: orders.length === WORKFLOWS_PER_BATCH };
      return orders;
    },
    maxBatches: MAX_BATCHES,
    parallel: WORKFLOWS_PER_BATCH,
    each: ({ accountId, clientOrderId, attempt }) =>
      workflows.requestCancel({ accountId, clientOrderId }, attempt, undefined),
    afterBatch: (told) => forgetCancelledOrders(pool, told),
  });
}
