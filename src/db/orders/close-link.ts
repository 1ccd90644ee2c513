import { CLOSING_ORDER_PREFIX } from '../../domain/closes/close';
import type { OrderKey } from '../../domain/order';
import { firstRow, rfc3339, type Queryable } from '../pool';

/** A header stays small. Each cancel is also in its order's timeline. */
const MAX_NAMED_CANCELS = 100;

/** The `CloseLink` of an order. Null unless it is an order of a close. */
export const closeLink = (order: string): string => `
  case when starts_with(${order}.client_order_id, '${CLOSING_ORDER_PREFIX}') then (
    select json_build_object('request', closing.request, 'acceptedAt', ${rfc3339('closing.accepted_at')}, 'side', closing.side,
                             'holdings', closing.holdings, 'cancelled', closing.cancelled[:${MAX_NAMED_CANCELS}])
    from position_closes closing
    where (closing.account_id, closing.close_id) = (${order}.account_id, split_part(${order}.client_order_id, ':', 2))
      and ${order}.client_order_id = any (closing.sales)) end`;

/** True if a close has sent the order, as SQL. */
export const isClosingOrder = (order: string): string => `(${closeLink(order)} is not null)`;

/** Returns true if a close has sent the order. */
export async function isOrderOfClose(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
): Promise<boolean> {
  if (!clientOrderId.startsWith(CLOSING_ORDER_PREFIX)) return false;
  const row = await firstRow(queryable, {
    text: `select from orders o where o.account_id = $1::text and o.client_order_id = $2::text and ${isClosingOrder('o')}`,
    values: [accountId, clientOrderId],
  });
  return row !== undefined;
}
