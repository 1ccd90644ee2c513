import { noteUnknownNames } from '../db/known-names';
import { listOrders, type OrderRow } from '../db/orders/orders';
import type { Pool } from '../db/pool';
import { printNotes } from './shared';

/** Finds the order that the argument and `--account` name. */
export async function requireNamedOrder(
  pool: Pool,
  clientOrderId: string,
  accountId: string | undefined,
): Promise<OrderRow> {
  printNotes(await noteUnknownNames(pool, { accountId }));
  const [order, another] = await listOrders(pool, { clientOrderId, accountId, limit: 2 });
  if (order === undefined) {
    printNotes([
      'an order is stored only once it is accepted or refused; the console also finds one in progress',
    ]);
    throw new Error(`there is no order ${clientOrderId}`);
  }
  if (another !== undefined) throw new Error('several accounts have used this id; add --account');
  return order;
}
