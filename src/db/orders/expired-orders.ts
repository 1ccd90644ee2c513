import type { OrderKey } from '../../domain/order';
import { isolateBatch } from '../isolation';
import { allRows, type Queryable } from '../pool';
import { isWaiting } from '../queue';
import { isUnpaused } from '../task-failures';
import { CANCELS_PER_BATCH, recordCancels } from './cancels';
import { isAcknowledged, isOpen } from '../order-status';

const MAX_PAUSE_MS = 3_600_000;
/** When the cancel in the event `e` is repeated. The pause is the time since the expiry, so it doubles. */
const REPEAT_AT = `e.recorded_at + least(greatest(e.recorded_at - o.expire_at, interval '5 s'), interval '${MAX_PAUSE_MS} ms')`;

/**
 * Lists the expired good-till-date orders that are open, and due for a cancel. A recovery restores each order as unacknowledged, and
 * its reports follow, so such an order waits for that.
 */
export function listExpiredOrders(queryable: Queryable): Promise<(OrderKey & { readonly id: string })[]> {
  return allRows(queryable, {
    name: 'list-expired-orders',
    text: `
      select id::text as "id", account_id as "accountId", client_order_id as "clientOrderId" from orders o
      where expire_at <= now() and cancel_requested_at is null and ${isOpen('o')}
        and not exists (
          select from order_events e
          where (e.account_id, e.client_order_id) = (o.account_id, o.client_order_id)
            and e.type = 'CANCEL_REQUESTED' and e.recorded_at >= o.expire_at and ${isWaiting(REPEAT_AT, MAX_PAUSE_MS)} offset 0)
        and (${isAcknowledged('o')} or (select recovery_from from event_publication where only_row) is null)
        and ${isUnpaused('expiries', 'account_id', 'client_order_id')}
      order by expire_at limit ${CANCELS_PER_BATCH}`,
  });
}

/** Records the cancels of a batch of expired orders, and returns their number. */
export async function cancelExpiredOrders(queryable: Queryable): Promise<number> {
  let count = 0;
  await isolateBatch(queryable, 'expiries', await listExpiredOrders(queryable), async (orders) => {
    const ids = orders.map(({ id }) => id);
    count += (await recordCancels(queryable, ids, { skipsLocked: true })).length;
  });
  return count;
}
