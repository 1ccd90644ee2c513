import { assert } from '../../domain/assert';
import { isUnresolved } from '../../domain/attention';
import { OPERATOR_END, type Execution } from '../../domain/execution';
import { isTerminal, type OrderKey } from '../../domain/order';
import { decidingTime } from '../../domain/order-state';
import { canonicalTimestamp } from '../../domain/timestamp';
import { bookExecutionsWithin } from './apply-executions';
import { recordAction, subjectOfOrder, type Author } from '../audit-log';
import { requireCompleteBooks } from '../books';
import { firstRow, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { lockAcceptedOrder, type LockedOrder } from '../orders/order-updates';

/**
 * Ends an order that the venue has failed to resolve, and records who did it. The end is an execution like the venue's own, so later
 * fills are booked and a later STATUS LIVE opens the order again. Safe to retry.
 * It also settles the order of a close that has ended without a total: its booked fills then count as all.
 * @returns the execution, which the order's workflow must get, or why the order can't be ended
 */
export async function endOrder(
  database: Database,
  key: OrderKey,
  author: Author,
): Promise<Execution | { readonly refusal: string }> {
  return atomically(database, async (connection) => {
    const order = await lockAcceptedOrder(connection, key);
    const { accountId, clientOrderId, status, reports } = order;
    const isUnsettled = await isUnsettledClosingOrder(connection, key);
    if (isTerminal(status) && !isUnsettled) {
      const end = reports.ends?.CANCELLED;
      if (end?.isByOperator === true) return endOf(order, end.at);
      return { refusal: `the order has ended already: it is ${status}` };
    }
    await requireCompleteBooks(connection);
    if (!isUnsettled && !isUnresolved(order)) {
      return { refusal: 'nothing shows that the venue cannot resolve the order; cancel it instead' };
    }
    const now = canonicalTimestamp(new Date(Math.max(Date.now(), afterCancel(order))).toISOString());
    assert(now !== undefined, 'the clock gives a valid time');
    const execution = endOf(order, decidingTime(reports, now));
    await bookExecutionsWithin(connection, { accountId, clientOrderId, executions: [execution] });
    await recordAction(connection, {
      ...author,
      action: 'end order',
      subject: subjectOfOrder(key),
      before: { status },
      after: { status: (await lockAcceptedOrder(connection, key)).status },
      input: { accountId, clientOrderId, execution },
    });
    return execution;
  });
}

/** An order keeps only its latest cancel, and the venue's clock may be ahead. */
function afterCancel({ reports }: LockedOrder): number {
  const end = reports.ends?.CANCELLED;
  return end === undefined ? 0 : Date.parse(end.at) + 1;
}

function endOf({ accountId, clientOrderId, symbol, side }: LockedOrder, executedAt: string): Execution {
  const executionId = `${accountId}:${clientOrderId}:${executedAt}`;
  return { ...OPERATOR_END, executionId, accountId, clientOrderId, symbol, side, executedAt };
}

/** Returns true if the order is that of a close, and has ended without a total. */
export async function isUnsettledClosingOrder(queryable: Queryable, key: OrderKey): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from orders o, unsettled_sales(o.account_id, counted_symbol(o.account_id, o.client_order_id, o.symbol), o.side) u
      where o.account_id = $1::text and o.client_order_id = $2::text and u.client_order_id = o.client_order_id`,
    values: [key.accountId, key.clientOrderId],
  });
  return row !== undefined;
}
