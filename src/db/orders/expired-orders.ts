import type { OrderKey } from '../../domain/order';
import { isolateBatch } from '../isolation';
import { allRows, type Queryable } from '../pool';
import { isUnpaused } from '../task-failures';
import { CANCELS_PER_BATCH, recordCancels } from './cancels';
import { isOpen } from '../order-status';

/** Lists the open good-till-date orders that have had no cancel since their expiry. A recovery ends first. */
export function listExpiredOrders(queryable: Queryable): Promise<(OrderKey & { readonly id: string })[]> {
  return allRows(queryable, {
    name: 'list-expired-orders',
    text: `
      select id::text as "id", account_id as "accountId", client_order_id as "clientOrderId" from orders o
      where expire_at <= now() and cancel_requested_at is null and ${isOpen('o')}
        and not exists (
          select from order_events e
          where (e.account_id, e.client_order_id) = (o.account_id, o.client_order_id)
            and e.type = 'CANCEL_REQUESTED' and e.recorded_at >= o.expire_at offset 0)
        and (select recovery_from from event_publication where only_row) is null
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
