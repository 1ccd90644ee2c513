import { CLOSING_ORDER_PREFIX } from '../../domain/closes/close';
import type { Charged } from '../../domain/commission-terms';
import type { OrderKey, OrderRequest } from '../../domain/order';
import type { Linked } from '../../domain/order-groups/group';
import { requestFromRow } from '../../domain/request-fields';
import type { ResumableOrder } from '../../domain/resumed-order';
import type { Routed } from '../../domain/venue';
import { isUnsentCommand } from '../books';
import { firstRow, rfc3339, type Queryable } from '../pool';
import { closeLink } from './close-link';
import { findOrder, type OrderRow } from './orders';
import { findSubmission } from './submissions';

/** Finds an order, with everything that a new workflow needs to go on with it. */
export async function findResumableOrder(
  queryable: Queryable,
  key: OrderKey,
): Promise<ResumableOrder | undefined> {
  const order = await findOrder(queryable, key);
  if (order === undefined) return undefined;
  const { requestHash, acceptedAt, status, cumulativeQuantity, cancelAttempt, refusalCode: code } = order;
  const answer = code === null ? undefined : (await findSubmission(queryable, key)).answer;
  return {
    ...orderRequestOf(order),
    ...{ requestHash, acceptedAt, status, cumulativeQuantity, cancelAttempt },
    ...(code === null ? {} : { refused: { code, ...(answer && { refusal: answer.body }) } }),
    needsAttention: order.attention !== null,
    ...(order.venueOrderId === null ? {} : { hasVenueOrderId: true }),
    isCancelPending: order.cancelRequestedAt !== null,
    replacement: await findLatestReplacement(queryable, key),
    ...(mayBePlanned(order) ? await findGroupFacts(queryable, order.id) : {}),
  };
}

export function mayBePlanned({ groupId, closeOut, clientOrderId }: OrderRow): boolean {
  return groupId !== null || closeOut || clientOrderId.startsWith(CLOSING_ORDER_PREFIX);
}

export const groupLink = (order: string): string => `(
  select json_build_object('request', coalesce(parent.first_request, parent.request),
                           'acceptedAt', ${rfc3339('parent.accepted_at')}, 'role', ${order}.group_role)
  from order_groups parent where (parent.account_id, parent.group_id) = (${order}.account_id, ${order}.group_id))`;

type GroupFacts = Pick<ResumableOrder, 'group' | 'close' | 'publication'>;

async function findGroupFacts(queryable: Queryable, orderId: string): Promise<GroupFacts | undefined> {
  const row = await firstRow<{ facts: GroupFacts }>(queryable, {
    name: 'find-group-facts',
    text: `
      select json_strip_nulls(json_build_object('group', ${groupLink('o')}, 'close', ${closeLink('o')}, 'publication', (
        select json_build_object(
          'sendBy', ${rfc3339('c.send_by')}, 'publishedAt', ${rfc3339('c.published_at')},
          'isUnsent', ${isUnsentCommand('c')})
        from venue_commands c where c.order_id = o.id and c.command = 'NEW_ORDER' and o.status <> 'UNACKNOWLEDGED'))) as "facts"
      from orders o where o.id = $1::bigint`,
    values: [orderId],
  });
  return row?.facts;
}

/** An order as it was requested, with its route and its present quantity and prices. */
export function orderRequestOf(order: OrderRow): Charged<Routed<Linked<OrderRequest>>> {
  const { requestedVenue, route, closeOut, commission } = order;
  return {
    ...requestFromRow({ ...order, venue: requestedVenue }),
    ...(route === null ? {} : { route }),
    ...(closeOut ? { closeOut } : {}),
    ...(commission === null ? {} : { commission }),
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
