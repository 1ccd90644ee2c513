import { isCancelRefusal, type Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { beginCancel, withReport } from '../../domain/order-progress';
import { reportOf } from '../../domain/order-state';
import { lockAcceptedOrder, updateOrder } from '../orders/order-updates';
import { applyReplacementAnswers } from '../orders/replacement-answers';
import { allRows, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { executionOfEvent } from './forgotten-events';

/** Cancels and replacements that went on while the database didn't know them. */

/** Stores a cancel again that was sent to the venue. The order may only seem to have ended, so its status doesn't matter. */
export async function restoreCancel(pool: Pool, key: OrderKey, attempt: number): Promise<void> {
  await inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, key);
    if (attempt <= order.cancelAttempt) return;
    await updateOrder(connection, order, beginCancel(order, attempt), [
      { type: 'CANCEL_REQUESTED', detail: { attempt } },
    ]);
  });
}

/** The events `e` of an order `o` that answer a request which is stored as unanswered. */
const EARLY_ANSWERS = `
  order_events e join orders o using (account_id, client_order_id)
  join (select account_id, client_order_id, attempt, unnest(array['REPLACED', 'REPLACE_REJECTED']) as type
        from order_replacements where status in ('PENDING', 'UNANSWERED')
        union all
        select account_id, client_order_id, attempt, 'REPLACED' from order_replacements where status = 'REJECTED'
        union all
        select account_id, client_order_id, cancel_attempt, 'CANCEL_REJECTED' from orders where cancel_requested_at is not null
       ) request using (account_id, client_order_id, type)
  where e.detail -> 'attempt' = to_jsonb(request.attempt)`;

/** Lists the orders with an answer that arrived before its request was restored. */
export function listOrdersWithEarlyAnswers(queryable: Queryable): Promise<OrderKey[]> {
  return allRows<OrderKey>(queryable, {
    text: `select distinct account_id as "accountId", client_order_id as "clientOrderId" from ${EARLY_ANSWERS}`,
  });
}

/** Gives such answers the effect that they would have had after their requests, and returns them. Safe to repeat. */
export function applyEarlyAnswers(pool: Pool, key: OrderKey): Promise<Execution[]> {
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, key);
    const rows = await allRows<{ execution: Execution }>(connection, {
      text: `
        select ${executionOfEvent('e', 'o')} as "execution" from ${EARLY_ANSWERS}
          and account_id = $1::text and client_order_id = $2::text
        order by e.sequence`,
      values: [key.accountId, key.clientOrderId],
    });
    const answers = rows.map(({ execution }) => execution);
    const { terms, requestedQuantity } = await applyReplacementAnswers(connection, order, answers);
    const isCancelPending = order.isCancelPending && !answers.some(isCancelRefusal);
    const after = answers.reduce((each, answer) => withReport(each, reportOf(answer, terms.get(answer))), {
      ...order,
      requestedQuantity,
      isCancelPending,
    });
    await updateOrder(connection, order, after, []);
    return answers;
  });
}

/** Lists the attempts of an order's replacements that are stored as pending. */
export async function listPendingReplacements(queryable: Queryable, key: OrderKey): Promise<number[]> {
  const rows = await allRows<{ attempt: number }>(queryable, {
    text: `
      select attempt as "attempt" from order_replacements
      where account_id = $1::text and client_order_id = $2::text and status = 'PENDING'`,
    values: [key.accountId, key.clientOrderId],
  });
  return rows.map(({ attempt }) => attempt);
}
