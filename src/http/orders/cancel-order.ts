import type { Sender } from '../../contracts/order-messages';
import { awaitsPublication, recordCancels, type RecordedCancel } from '../../db/orders/cancels';
import type { OrderRow } from '../../db/orders/orders';
import { isCancelWaiting } from '../../db/orders/outbox';
import { mayBePlanned } from '../../db/orders/resumable-orders';
import { isAcknowledged, orderWorkflowId } from '../../domain/order';
import { withDeadline } from '../../platform/deadline';
import { pollUntil } from '../../platform/repeat';
import { requestStep } from '../../platform/tracing';
import { TemporalUnavailableError } from '../../temporal/interfaces';
import type { OperatorDeps } from '../dependencies';

const PUBLISH_WAIT_MS = 1_000;
const POLL_INTERVAL_MS = 20;

/** The parts with which a request cancels. It doesn't wait for a database connection behind new orders. */
export function forCancels(deps: OperatorDeps): OperatorDeps {
  return { ...deps, pool: deps.cancelPool };
}

/**
 * Records the cancel of an order, unless that has ended. From then on it is pursued, whichever server is away. If Kafka doesn't get it at
 * once, the order's workflow does before this returns, so that it also survives a restore of the database. Only a planned order that
 * can still be published has no workflow to tell.
 */
export function cancelOrder(deps: OperatorDeps, order: OrderRow, sentBy: Sender): Promise<void> {
  return requestStep(orderWorkflowId(order), 'cancel order', () => recordAndPass(deps, order, sentBy));
}

async function recordAndPass(deps: OperatorDeps, order: OrderRow, sentBy: Sender): Promise<void> {
  const [recorded] = await recordCancels(deps.pool, [order.id], { sentBy });
  if (recorded === undefined || (isSettled(order) && (await publish(deps, recorded)))) return;
  if (mayBePlanned(order) && !isAcknowledged(order.status) && (await isCancelWaiting(deps.pool, order)))
    return;
  try {
    await deps.workflows.requestCancel(order, recorded.attempt, sentBy);
  } catch (error) {
    if (!(error instanceof TemporalUnavailableError)) throw error;
  }
}

/** False if a cancel may have to wait for a client's order or replacement. Their workflow has to remember it meanwhile. */
function isSettled({ status, replacement, role }: OrderRow): boolean {
  return isAcknowledged(status) && !(replacement?.status === 'PENDING' && role === null);
}

/**
 * Returns true if Kafka has the cancel. Only its row tells: the publisher also fails for the cancels of other partitions, and succeeds
 * if another process has claimed this one.
 */
async function publish({ publishCancels, pool }: OperatorDeps, cancel: RecordedCancel): Promise<boolean> {
  const giveUpAt = performance.now() + PUBLISH_WAIT_MS;
  const timeoutMs = await withDeadline(publishCancels(), PUBLISH_WAIT_MS, 'publishing cancels').then(
    () => giveUpAt - performance.now(),
    () => 0,
  );
  const isPublished = async (): Promise<true | undefined> =>
    (await awaitsPublication(pool, cancel)) ? undefined : true;
  return (await pollUntil(isPublished, { timeoutMs, intervalMs: POLL_INTERVAL_MS })) === true;
}
