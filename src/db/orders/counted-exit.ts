import type { OrderKey } from '../../domain/order';
import { firstRow, type PoolClient } from '../pool';

/** A take profit and its open stop loss count once, as the stop. So the changed order is checked in the place of that. */
export async function findCountedExit(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
): Promise<string> {
  const row = await firstRow<{ clientOrderId: string }>(connection, {
    text: `
      select s.client_order_id as "clientOrderId" from orders o join orders s using (account_id, group_id)
      where account_id = $1::text and o.client_order_id = $2::text and s.group_role = 'stopLoss' and live_quantity(s) >= live_quantity(o)
        and live_quantity(s) > 0
      limit 1`,
    values: [accountId, clientOrderId],
  });
  return row?.clientOrderId ?? clientOrderId;
}
