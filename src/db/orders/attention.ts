import { isEnteredTwice, withoutReason, type Acknowledgement, type Attention } from '../../domain/attention';
import type { Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { allRows, firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { ALL_REASONS, lockAcceptedOrder, type LockedOrder } from './order-updates';

/** A second venue acknowledges an order early, so later acknowledgements needn't be compared. */
const MAX_COMPARED_ACKNOWLEDGEMENTS = 100;

/** Finds every reason why an order needs attention. */
export async function findAttention(queryable: Queryable, key: OrderKey): Promise<Attention> {
  const row = await firstRow<{ attention: Attention }>(queryable, {
    text: `select ${ALL_REASONS} as "attention" from orders where account_id = $1::text and client_order_id = $2::text`,
    values: [key.accountId, key.clientOrderId],
  });
  return row?.attention ?? [];
}

/** Removes one reason for attention, because an operator has seen it. The others stay. */
export async function endAttention(pool: Pool, key: OrderKey, seen: string): Promise<void> {
  await inTransaction(pool, async (connection) => {
    const { attention } = await lockAcceptedOrder(connection, key);
    await connection.query({
      text: `
        update orders set attention = ($3::text[])[1], further_attention = ($3::text[])[2:]
        where account_id = $1::text and client_order_id = $2::text`,
      values: [key.accountId, key.clientOrderId, withoutReason(attention, seen)],
    });
  });
}

/** Returns true if executions that aren't in the order's timeline yet show that two venues have entered it. */
export async function showsSecondVenue(
  queryable: Queryable,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<boolean> {
  const added = executions.filter(({ type }) => type === 'NEW');
  if (added.length === 0) return false;
  const earlier = order.reports.isKnown === true ? await listAcknowledgements(queryable, order) : [];
  return [...earlier, ...added].some((one) => added.some((other) => isEnteredTwice(one, other)));
}

async function listAcknowledgements(queryable: Queryable, key: OrderKey): Promise<Acknowledgement[]> {
  const rows = await allRows<{ detail: Acknowledgement }>(queryable, {
    text: `
      select detail as "detail" from order_events
      where account_id = $1::text and client_order_id = $2::text and type = 'NEW'
      order by sequence limit $3::integer`,
    values: [key.accountId, key.clientOrderId, MAX_COMPARED_ACKNOWLEDGEMENTS],
  });
  return rows.map(({ detail }) => detail);
}
