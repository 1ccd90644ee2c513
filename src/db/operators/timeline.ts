import { orderResource } from '../../contracts/order-api';
import { withAskers, type AuditedRequest } from '../../domain/askers';
import { subjectOfOrder } from '../audit-log';
import { subjectOfGroup } from '../order-groups/groups';
import { listOrderEvents, type OrderRow } from '../orders/orders';
import { allRows, type Queryable } from '../pool';
import { listApiKeys } from './api-keys';

export type TimelineRow = Awaited<ReturnType<typeof listOrderEvents>>[number];

const MAX_ENTRIES = 5_000;

/** The entries about the order or its group, and those of the cancel-alls and closes that its events name. */
const REQUESTS = `
  select action as "action", done_by as "by", reason as "reason", coalesce(input ->> 'replaceId', input ->> 'changeId') as "replaceId",
         (input ->> 'attempt')::float8 as "attempt", request_id as "requestId"
  from (
    select l.*, null as request_id from audit_log l
    where subject = any ($1::text[])
      and action in ('send order', 'replace order', 'change exits', 'cancel order', 'cancel order group', 'close out')
    union all
    select l.*, m.sent_by ->> 'requestId' from mass_cancels m
    join audit_log l on l.done_at = m.requested_at and l.action = 'cancel all orders'
    where m.cancel_id is null and m.sent_by ->> 'requestId' = any ($2::text[])
    union all
    select l.*, c.sent_by ->> 'requestId' from position_closes c
    join audit_log l on l.subject = c.account_id || ' ' || c.symbol and l.action = 'close position' and l.new_value ->> 'closeId' = c.close_id
    where c.account_id = $3::text and c.symbol = $4::text and c.sent_by ->> 'requestId' = any ($2::text[])
  ) entries order by number limit ${MAX_ENTRIES}`;

/** Lists the events of an order for operators: each request has `askedBy` in its detail. */
export async function listTimeline(
  queryable: Queryable,
  row: OrderRow,
  page: { readonly afterSequence: number; readonly limit: number },
): Promise<TimelineRow[]> {
  const order = orderResource(row);
  const { accountId, groupId, symbol } = order;
  const events = await listOrderEvents(queryable, row, page);
  const subjects = [
    subjectOfOrder(order),
    ...(groupId === undefined ? [] : [subjectOfGroup({ accountId, groupId })]),
  ];
  const requestIds = events.map(({ detail }) => detail['requestId']).filter((id) => typeof id === 'string');
  const entries = await allRows<AuditedRequest>(queryable, {
    text: REQUESTS,
    values: [subjects, requestIds, accountId, symbol],
  });
  return withAskers(events, { order, entries, staff: await listApiKeys(queryable, undefined, 'staff') });
}
