import { setTimeout as pause } from 'node:timers/promises';
import {
  forgetCancelledOrders,
  takeCancelledOrders,
  type CancelledOrder,
} from '../../db/executions/cancel-confirmations';
import { isolateAtOnce } from '../../db/isolation';
import type { Pool } from '../../db/pool';
import type { OrderWorkflows } from '../../temporal/interfaces';

/** Nothing waits for these workflows, so a process adds only a few tasks to Temporal's queue. */
const WORKFLOWS_PER_BATCH = 4;
/** Maximum number of batches in one turn. */
const MAX_BATCHES = 40;
/** After a full batch, the task rests this many times as long as the batch took. So it slows down when the workers are busy. */
const REST_FACTOR = 2;

/** Ends the workflows of orders whose cancels fill-bridge has booked. A workflow that is told of a cancel reads its order, and sees the end. */
export async function endCancelledOrders(
  pool: Pool,
  workflows: Pick<OrderWorkflows, 'requestCancel'>,
  stopping: AbortSignal,
): Promise<void> {
  for (let batch = 0; batch < MAX_BATCHES && !stopping.aborted; batch += 1) {
    const startedAtMs = performance.now();
    const orders = await takeCancelledOrders(pool, WORKFLOWS_PER_BATCH);
    const told: CancelledOrder[] = [];
    const tell = async (order: CancelledOrder): Promise<void> => {
      const { accountId, clientOrderId, attempt } = order;
      await workflows.requestCancel({ accountId, clientOrderId }, attempt, undefined);
      told.push(order);
    };
    await isolateAtOnce(pool, 'cancelled_orders', orders, tell, () => forgetCancelledOrders(pool, told));
    if (orders.length < WORKFLOWS_PER_BATCH) return;
    const restMs = REST_FACTOR * (performance.now() - startedAtMs);
    await pause(restMs, undefined, { signal: stopping }).catch(() => undefined);
  }
}
