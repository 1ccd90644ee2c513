import type { HashedExecution } from '../../domain/content-hash';
import { OWN_REPLACEMENT } from '../../domain/order-groups/children';
import type { ConfirmedTerms, VenueReports } from '../../domain/order-state';
import { withNamedParameters } from '../named-parameters';
import { allRows, type Pool } from '../pool';
import { bookPlainReports, plainReportsSql } from './plain-reports';

/**
 * The confirmation that a trailing stop has moved is booked without the order's workflow, which knows nothing of the move. That gets the
 * new price with the result of its next step, see `termsForWorkflow`.
 */

const ATTEMPT = `(e.after #>> '{replacement,attempt}')::integer`;

/**
 * True for a row `o` of `orders` that only waits for the answer to this move, which overtakes no execution in its workflow. A workflow that
 * was told about the move waits for the answer itself.
 */
const AWAITS_MOVE = `
  o.status = 'NEW' and o.cancel_requested_at is null and o.requested_quantity = o.quantity and o.reasons = '{}'
  and not exists (select from waiting_executions w where (w.account_id, w.client_order_id) = (o.account_id, o.client_order_id) offset 0)
  and exists (select from venue_commands c
              where (c.order_id, c.command, c.attempt) = (o.id, 'REPLACE', ${ATTEMPT}) and c.hand_overs = 0 offset 0)
  and (select r.attempt = ${ATTEMPT} and r.status = 'PENDING' from order_replacements r
       where (r.account_id, r.client_order_id) = (o.account_id, o.client_order_id) and r.attempt is not null
       order by r.attempt desc limit 1)`;

export const CONFIRM_MOVES = withNamedParameters({
  name: 'confirm-moves',
  text: plainReportsSql(
    'REPLACED',
    AWAITS_MOVE,
    `confirmed as (
      update order_replacements r
      set status = 'REPLACED', reason = null, updated_at = clock_timestamp(),
          earlier_limit_price = e.limit_price, earlier_stop_price = e.stop_price
      from expected e
      where (r.account_id, r.client_order_id, r.attempt) = (e.account_id, e.client_order_id, ${ATTEMPT})
        and (e.number in (select number from booked)) is true)`,
  ),
});

interface Move {
  readonly number: number;
  readonly reports: VenueReports;
  readonly terms: ConfirmedTerms;
}

/**
 * Books the confirmations of groups' replacements that change only the stop price of an order without a fill, in two statements. All
 * others are left to `applyExecutions`.
 * @param confirmations of the type REPLACED, and at most one for each order
 * @returns those that were booked
 */
export async function applyMoveConfirmations(
  pool: Pool,
  confirmations: readonly HashedExecution[],
): Promise<ReadonlySet<HashedExecution>> {
  if (confirmations.length === 0) return new Set();
  const executions = confirmations.map(({ execution }) => execution);
  const rows = await allRows<Move>(pool, {
    name: 'find-stop-moves',
    text: `
      select k.number::integer as "number", o.venue_reports as "reports", json_build_object(
               'attempt', r.attempt, 'quantity', trim_scale(r.sent_quantity)::text,
               'limitPrice', trim_scale(r.sent_limit_price)::text, 'stopPrice', trim_scale(r.sent_stop_price)::text) as "terms"
      from unnest($1::text[], $2::text[], $3::integer[]) with ordinality as k (account, id, attempt, number),
           lateral (select * from orders where account_id = k.account and client_order_id = k.id offset 0) o,
           lateral (select * from order_replacements
                    where account_id = k.account and client_order_id = k.id and attempt = k.attempt offset 0) r
      where o.group_role = 'stopLoss' and starts_with(r.replace_id, '${OWN_REPLACEMENT}')
        and r.stop_price is not null and r.sent_quantity = o.quantity and r.sent_limit_price is not distinct from o.limit_price
        and not o.venue_reports ?| '{ends,filledQuantity}'`,
    values: (['accountId', 'clientOrderId', 'attempt'] as const).map((name) =>
      executions.map((each) => each[name]),
    ),
  });
  const moves = new Map(rows.map((row) => [confirmations[row.number - 1], row]));
  const plain = confirmations.filter((each) => moves.has(each));
  return bookPlainReports(pool, CONFIRM_MOVES, plain, (each) => moves.get(each) ?? { reports: {} });
}
