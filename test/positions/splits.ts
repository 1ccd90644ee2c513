import type { AdjustmentBody } from '../../src/contracts/adjustments';
import { isOpen } from '../../src/db/order-status';
import type { Pool } from '../../src/db/pool';
import { decideAdjustment } from '../../src/db/positions/adjustments';
import { inTransaction, withoutDeferring } from '../../src/db/transaction';

/**
 * Books an adjustment while the account's plain orders count as cancelled, because a split is refused beside them. They then open
 * again, as after a `STATUS` `LIVE`, so that a test can go on filling them.
 */
export function bookBesideOrders(pool: Pool, id: string, accountId: string): Promise<AdjustmentBody> {
  return inTransaction(pool, async (connection) => {
    const { rows } = await connection.query<{ id: string; status: string }>(
      `select id, status from orders where account_id = $1 and group_id is null and ${isOpen('orders')}
       order by client_order_id for update`,
      [accountId],
    );
    const setStatuses = (statuses: readonly string[]) =>
      connection.query(
        'update orders o set status = s.status from unnest($1::bigint[], $2::text[]) s (id, status) where o.id = s.id',
        [rows.map((row) => row.id), statuses],
      );
    await setStatuses(rows.map(() => 'CANCELLED'));
    const booked = await withoutDeferring(connection, () =>
      decideAdjustment(connection, { id, isBooked: true, reason: 'checked', by: 'bob' }),
    );
    await setStatuses(rows.map(({ status }) => status));
    return booked;
  });
}
