import type { AdjustmentBody } from '../../contracts/adjustments';
import { lockAccounts } from '../money/balances';
import { allRows, type PoolClient } from '../pool';
import { AdjustmentRefusedError } from './book-adjustment';
import { listSymbolsAt } from './renamings';

const MAX_NAMED_ORDERS = 10;

/**
 * Refuses a split beside open orders, which would keep their quantity and price in the old units. A group is cancelled by the split.
 * The account stays locked, so an order whose check depends on the position either shows here or sees the new one.
 * @param awaited the splits that a renaming brings to its old symbol
 * @throws {AdjustmentRefusedError}
 */
export async function refuseSplitBesideOrders(
  connection: PoolClient,
  adjustment: AdjustmentBody,
  awaited: readonly Pick<AdjustmentBody, 'at'>[],
): Promise<void> {
  const { accountId, symbol, newSymbol = symbol } = adjustment;
  const splits = adjustment.kind === 'SPLIT' ? [adjustment] : awaited;
  if (splits.length === 0) return;
  await lockAccounts(connection, [accountId]);
  const names = [symbol, newSymbol];
  for (const { at } of splits)
    if (at !== undefined) names.push(...(await listSymbolsAt(connection, { accountId, symbol }, at)));
  const orders = await allRows<{ id: string }>(connection, {
    text: `
      select c.client_order_id as "id" from commitments($1::text) c, lateral (
        select symbol, group_id from orders where id = c.order_id offset 0) o
      where c.is_open and o.group_id is null and array[c.symbol, o.symbol] && $2::text[]
      order by c.order_id limit ${MAX_NAMED_ORDERS + 1}`,
    values: [accountId, names],
  });
  if (orders.length === 0) return;
  const named = orders.map(({ id }, index) => (index < MAX_NAMED_ORDERS ? id : 'and more')).join(', ');
  throw new AdjustmentRefusedError(
    'impossible',
    `open orders of ${accountId} would keep their quantity and price from before the split: ${named}. ` +
      'Cancel them, and book it again once they have ended',
  );
}
