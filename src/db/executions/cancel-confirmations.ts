import type { HashedExecution } from '../../domain/content-hash';
import type { OrderKey } from '../../domain/order';
import type { VenueReports } from '../../domain/order-state';
import { endsPlainly } from '../../domain/plain-cancels';
import { withNamedParameters } from '../named-parameters';
import { ARE_WORKERS_BUSY, LATE_VENUES } from '../orders/booking-delay';
import { allRows, type Pool, type Queryable } from '../pool';
import { defineQueue } from '../queue';
import { bookPlainReports, plainReportsSql } from './plain-reports';

/** The confirmation of a cancel is booked without the order's workflow. `cancelled_orders` lists the workflows that still have to end. */

/** While this many workflows wait for their end, further confirmations are signals. So open workflows can't pile up. */
export const MAX_CANCELLED_ORDERS = 10_000;

export const CANCELLED_ORDERS = defineQueue({
  table: 'cancelled_orders',
  time: 'tell_at',
  lease: { firstMs: 10_000 },
  duringRecovery: 'goes on',
});

/**
 * True for a row `o` of `orders` that only waits for the answer to its cancel, which overtakes no execution in its workflow. A planned
 * order must have got that workflow, which could otherwise start after its end.
 */
const AWAITS_CONFIRMATION = `
  o.status = 'NEW' and o.cancel_requested_at is not null and o.requested_quantity is null and o.reasons = '{}'
  and not exists (select from waiting_executions w where (w.account_id, w.client_order_id) = (o.account_id, o.client_order_id) offset 0)
  and not exists (select from group_commands g where g.order_id = o.id and g.command = 'NEW_ORDER' offset 0)`;

const CONFIRM_CANCELS = withNamedParameters({
  name: 'confirm-cancels',
  text: plainReportsSql(
    'CANCELLED',
    AWAITS_CONFIRMATION,
    'listed as (insert into cancelled_orders (order_id) select id from booked on conflict (order_id) do nothing)',
  ),
});

/**
 * Books the confirmations of cancels whose orders have no fill, in two statements. All others are left to `applyExecutions`.
 * @param confirmations at most one for each order, see `confirmsPlainCancel`
 * @returns those that were booked
 */
export async function applyCancelConfirmations(
  pool: Pool,
  confirmations: readonly HashedExecution[],
): Promise<ReadonlySet<HashedExecution>> {
  const before = await findVenueReports(pool, confirmations);
  const ending = [...before].flatMap(([each, reports]) =>
    endsPlainly(each.execution, reports) ? [each] : [],
  );
  return bookPlainReports(pool, CONFIRM_CANCELS, ending, (each) => before.get(each) ?? {});
}

/** Finds nothing while `MAX_CANCELLED_ORDERS` wait. */
async function findVenueReports(
  queryable: Queryable,
  reports: readonly HashedExecution[],
): Promise<Map<HashedExecution, VenueReports>> {
  if (reports.length === 0) return new Map();
  const rows = await allRows<{ number: number; reports: VenueReports }>(queryable, {
    name: 'find-venue-reports',
    text: `
      select k.number::integer as "number", o.venue_reports as "reports"
      from unnest($1::text[], $2::text[]) with ordinality as k (account, id, number),
           lateral (select venue_reports from orders where account_id = k.account and client_order_id = k.id offset 0) o
      where not exists (select from cancelled_orders offset ${MAX_CANCELLED_ORDERS - 1}) order by k.number`,
    values: [
      reports.map(({ execution }) => execution.accountId),
      reports.map(({ execution }) => execution.clientOrderId),
    ],
  });
  return new Map(
    rows.flatMap((row) => {
      const report = reports[row.number - 1];
      return report === undefined ? [] : [[report, row.reports]];
    }),
  );
}

export interface CancelledOrder extends OrderKey {
  readonly orderId: string;
  readonly attempt: number;
}

/** Takes the next orders whose workflows have to end. They wait while executions do. */
export function takeCancelledOrders(queryable: Queryable, limit: number): Promise<CancelledOrder[]> {
  return allRows<CancelledOrder>(queryable, {
    name: 'take-cancelled-orders',
    text: `
      with taken as (
        update cancelled_orders c set ${CANCELLED_ORDERS.renew('c')}
        where order_id = any (array(
          select order_id from cancelled_orders c
          where ${CANCELLED_ORDERS.isDue('c')} and not exists (${LATE_VENUES}) and not ${ARE_WORKERS_BUSY}
          order by tell_at limit $1::integer for update skip locked))
        returning order_id
      )
      select o.id::text as "orderId", o.account_id as "accountId", o.client_order_id as "clientOrderId", o.cancel_attempt as "attempt"
      from taken, lateral (select * from orders where id = taken.order_id offset 0) o`,
    values: [limit],
  });
}

/** Records that the workflows of these orders were told. */
export async function forgetCancelledOrders(
  queryable: Queryable,
  orders: readonly CancelledOrder[],
): Promise<void> {
  if (orders.length === 0) return;
  await queryable.query({
    name: 'forget-cancelled-orders',
    text: 'delete from cancelled_orders where order_id = any ($1::bigint[])',
    values: [orders.map(({ orderId }) => orderId)],
  });
}
