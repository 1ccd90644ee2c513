import type { HashedExecution } from '../../domain/content-hash';
import type { VenueReports } from '../../domain/order-state';
import { endsPlainly } from '../../domain/plain-cancels';
import { withNamedParameters } from '../named-parameters';
import { allRows, type Pool, type Queryable } from '../pool';
import { bookPlainReports, plainReportsSql } from './plain-reports';

/** The confirmation of a cancel is booked without the order's workflow. A row `ENDED` in the outbox makes that end, too. */

/** While this many workflows wait for their end, further confirmations are signals. So open workflows can't pile up. */
export const MAX_CANCELLED_ORDERS = 10_000;

/**
 * True for a row `o` of `orders` that only waits for the answer to its cancel, which overtakes no execution in its workflow. A planned
 * order must have got that workflow, which could otherwise start after its end.
 */
const AWAITS_CONFIRMATION = `
  o.status = 'NEW' and o.cancel_requested_at is not null and o.requested_quantity is null and o.reasons = '{}'
  and not exists (select from waiting_executions w where (w.account_id, w.client_order_id) = (o.account_id, o.client_order_id) offset 0)
  and not exists (select from venue_commands g where g.order_id = o.id and g.command = 'NEW_ORDER' offset 0)`;

const CONFIRM_CANCELS = withNamedParameters({
  name: 'confirm-cancels',
  text: plainReportsSql(
    'CANCELLED',
    AWAITS_CONFIRMATION,
    `listed as (
      insert into venue_commands (order_id, command, attempt, hand_over_at) select id, 'ENDED', cancel_attempt, now() from booked
      on conflict (order_id, command, attempt) do nothing)`,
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
  return bookPlainReports(pool, CONFIRM_CANCELS, ending, (each) => ({ reports: before.get(each) ?? {} }));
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
      where not exists (select from venue_commands where lane = 'ends' and hand_over_at is not null offset ${MAX_CANCELLED_ORDERS - 1})
      order by k.number`,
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
