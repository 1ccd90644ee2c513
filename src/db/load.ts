import { assert } from '../domain/assert';
import { LATE_PLAN_MS, LONG_UPKEEP, SLOW_ORDER_MS, type LoadSigns } from '../domain/budget';
import { hasDuePlans } from './order-groups/wakes';
import { DOES_EXECUTION_WAIT, LATE_VENUES } from './orders/booking-delay';
import { firstRow, type Queryable } from './pool';

/** So few orders show a change within a second or two. */
const LATEST_ORDERS = 10;
/** Tekil is idle if no client's order is younger. */
const RECENT = `interval '3 s'`;

/** About this many changes of a group wait together. */
const WAKES_PER_GROUP = 4;

/** Finds out how the work that goes first is doing. An order of a group has no request that could have waited. */
export async function findLoadSigns(queryable: Queryable): Promise<LoadSigns> {
  const row = await firstRow<LoadSigns>(queryable, {
    name: 'find-load-signs',
    text: `
      select exists (${LATE_VENUES}) or ${DOES_EXECUTION_WAIT} or ${hasDuePlans(`interval '${LATE_PLAN_MS} ms'`)} as "isUrgentWorkLate",
             exists (select from venue_commands where lane = 'ends' and hand_over_at is not null offset ${LONG_UPKEEP})
               or exists (select from group_wakes where cause = 'workflow' and due_at <= now() order by due_at offset ${WAKES_PER_GROUP * LONG_UPKEEP}) as "isUpkeepLong",
             count(*)::integer as "orders", (count(*) filter (where took >= interval '${SLOW_ORDER_MS} ms'))::integer as "slowOrders"
      from (
        select created_at - received_at as took from idempotency_keys k
        where created_at between now() - ${RECENT} and now()
          and (select group_id is null from orders o where (o.account_id, o.client_order_id) = (k.account_id, k.client_order_id))
        order by created_at desc limit ${LATEST_ORDERS}) latest`,
  });
  assert(row !== undefined, 'the query returns one row');
  return row;
}
