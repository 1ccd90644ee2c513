import { CLOSING_ORDER_PREFIX } from '../../domain/closes/close';
import type { OrderKey } from '../../domain/order';
import { firstRow, rfc3339, type Queryable } from '../pool';

/** A header stays small. Each cancel is also in its order's timeline. */
const MAX_NAMED_CANCELS = 100;

/** The `CloseLink` of a row `o` of `orders`, as SQL. Null unless it is an order of a close. */
export const CLOSE_LINK = `case when starts_with(o.client_order_id, '${CLOSING_ORDER_PREFIX}') then (
  select json_build_object('request', p.request, 'acceptedAt', ${rfc3339('p.accepted_at')}, 'side', p.side, 'holdings', p.holdings,
                           'cancelled', p.cancelled[:${MAX_NAMED_CANCELS}])
  from position_closes p
  where (p.account_id, p.close_id) = (o.account_id, split_part(o.client_order_id, ':', 2)) and o.client_order_id = any (p.sales)) end`;

export const IS_SALE = `(${CLOSE_LINK} is not null)`;

export async function isSale(queryable: Queryable, { accountId, clientOrderId }: OrderKey): Promise<boolean> {
  if (!clientOrderId.startsWith(CLOSING_ORDER_PREFIX)) return false;
  const row = await firstRow(queryable, {
    text: `select from orders o where o.account_id = $1::text and o.client_order_id = $2::text and ${IS_SALE}`,
    values: [accountId, clientOrderId],
  });
  return row !== undefined;
}
