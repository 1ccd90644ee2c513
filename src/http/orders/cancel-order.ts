import type { Sender } from '../../contracts/order-messages';
import {
  awaitsPublication,
  followsCommand,
  recordCancels,
  type RecordedCancel,
} from '../../db/orders/cancels';
import type { OrderRow } from '../../db/orders/orders';
import { isAcknowledged, orderWorkflowId } from '../../domain/order';
import { withDeadline } from '../../platform/deadline';
import { requestStep } from '../../platform/tracing';
import { TemporalUnavailableError } from '../../temporal/interfaces';
import type { OperatorDeps } from '../dependencies';

const PUBLISH_WAIT_MS = 1_000;

/** The parts with which a request cancels. It doesn't wait for a database connection behind new orders. */
export function forCancels(deps: OperatorDeps): OperatorDeps {
  return { ...deps, pool: deps.cancelPool };
}

/**
 * Records the cancel of an order, unless that has ended. From then on it is pursued, whichever server is away. If this process fails
 * to publish it, the order's workflow gets it before this returns, so that it also survives a restore of the database. A cancel that
 * another process has taken, or that follows a command of the order's group, is left to the background tasks.
 */
export function cancelOrder(deps: OperatorDeps, order: OrderRow, sentBy: Sender): Promise<void> {
  return requestStep(orderWorkflowId(order), 'cancel order', () => recordAndPass(deps, order, sentBy));
}

async function recordAndPass(deps: OperatorDeps, order: OrderRow, sentBy: Sender): Promise<void> {
  const [recorded] = await recordCancels(deps.pool, [order.id], { sentBy });
  // Only the workflow knows if it has sent the order or its replacement, which a cancel must not overtake. A group sends its own.
  const isReplacing = order.replacement?.status === 'PENDING' && order.role === null;
  const isSettled = isAcknowledged(order.status) && !isReplacing;
  if (recorded === undefined || (isSettled && (await publish(deps, recorded)))) return;
  if (await followsCommand(deps.pool, order)) return;
  try {
    await deps.workflows.requestCancel(order, recorded.attempt, sentBy);
  } catch (error) {
    if (!(error instanceof TemporalUnavailableError)) throw error;
  }
}

/** The publisher also fails or waits for the cancels of other partitions and venues. */
function publish({ publishCancels, pool }: OperatorDeps, cancel: RecordedCancel): Promise<boolean> {
  return withDeadline(publishCancels(), PUBLISH_WAIT_MS, 'publishing cancels').then(
    () => true,
    async () => !(await awaitsPublication(pool, cancel)),
  );
}
