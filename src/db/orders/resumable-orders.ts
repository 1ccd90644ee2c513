import type { OrderKey, OrderRequest } from '../../domain/order';
import type { ResumableOrder } from '../../domain/resumed-order';
import type { Routed } from '../../domain/venue';
import { firstRow, rfc3339, type Queryable } from '../pool';
import { findOrder, type OrderRow } from './orders';

/** Finds an order, with everything that a new workflow needs to go on with it. */
export async function findResumableOrder(
  queryable: Queryable,
  key: OrderKey,
): Promise<ResumableOrder | undefined> {
  const order = await findOrder(queryable, key);
  if (order === undefined) return undefined;
  const { requestHash, acceptedAt, status, cumulativeQuantity, cancelAttempt } = order;
  return {
    ...orderRequestOf(order),
    ...{ requestHash, acceptedAt, status, cumulativeQuantity, cancelAttempt },
    needsAttention: order.attention !== null,
    isCancelPending: order.cancelRequestedAt !== null,
    replacement: await findLatestReplacement(queryable, key),
  };
}

/** An order as it was requested, with its route and its present quantity and prices. */
export function orderRequestOf(order: OrderRow): Routed<OrderRequest> {
  const { accountId, clientOrderId, symbol, side, quantity, type, timeInForce } = order;
  const { limitPrice, stopPrice, expireAt, reduceOnly, requestedVenue, route } = order;
  return {
    ...{ accountId, clientOrderId, symbol, side, quantity, type, timeInForce },
    ...(limitPrice === null ? {} : { limitPrice }),
    ...(stopPrice === null ? {} : { stopPrice }),
    ...(expireAt === null ? {} : { expireAt }),
    ...(reduceOnly ? { reduceOnly } : {}),
    ...(requestedVenue === null ? {} : { venue: requestedVenue }),
    ...(route === null ? {} : { route }),
  };
}

async function findLatestReplacement(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
): Promise<ResumableOrder['replacement']> {
  const row = await firstRow<NonNullable<ResumableOrder['replacement']>>(queryable, {
    text: `
      select attempt as "attempt", status = 'PENDING' as "isPending", ${rfc3339('created_at')} as "requestedAt",
             jsonb_strip_nulls(jsonb_build_object(
               'quantity', trim_scale(coalesce(sent_quantity, quantity))::text,
               'limitPrice', trim_scale(coalesce(sent_limit_price, limit_price))::text,
               'stopPrice', trim_scale(sent_stop_price)::text)) as "terms"
      from order_replacements
      where account_id = $1::text and client_order_id = $2::text and attempt is not null
      order by attempt desc limit 1`,
    values: [accountId, clientOrderId],
  });
  return row ?? null;
}
