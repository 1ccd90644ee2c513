import type { OrderKey } from '../../domain/order';
import { firstRow, rfc3339, type PoolClient } from '../pool';
import { bookAdjustment } from './book-adjustment';
import { lockPosition, type PositionKey } from './positions';

/** The trades of an order that have changed a position. */
interface OrderTrades extends OrderKey, PositionKey {
  /** RFC 3339. */
  readonly tradedAt: readonly string[];
}

/**
 * Moves on what an order from before a renaming has brought into the empty position of its symbol, by booking the renaming again.
 * If the new symbol was renamed since, the position follows it there.
 * @param since the renaming before; left out for the first one, which is later than the order
 */
export async function followRenamings(
  connection: PoolClient,
  trades: OrderTrades,
  since?: string,
): Promise<void> {
  const renaming = await findRenaming(connection, trades, since);
  if (renaming === undefined) return;
  const { accountId, symbol } = trades;
  const { id, newSymbol, at } = renaming;
  const newKey = { accountId, symbol: newSymbol };
  const before = await lockPosition(connection, newKey);
  await bookAdjustment(connection, { id, accountId, symbol, kind: 'RENAMING', newSymbol, at });
  const after = await lockPosition(connection, newKey);
  if (before.quantity === 0n && after.quantity !== 0n)
    await followRenamings(connection, { ...trades, symbol: newSymbol }, renaming.since);
}

interface Renaming {
  readonly id: string;
  readonly newSymbol: string;
  readonly since: string;
  /** From when on the trade counts under the new symbol: the renaming or, if that is later, the last trade. */
  readonly at: string;
}

async function findRenaming(
  connection: PoolClient,
  { accountId, clientOrderId, symbol, tradedAt }: OrderTrades,
  since: string | undefined,
): Promise<Renaming | undefined> {
  return firstRow<Renaming>(connection, {
    name: 'find-renaming',
    text: `
      select a.id as "id", a.new_symbol as "newSymbol", ${rfc3339('a.effective_at')} as "since",
             ${rfc3339(`greatest(a.effective_at, (select max(t) from unnest($4::timestamptz[]) t) + interval '1 microsecond')`)} as "at"
      from renamings($1::text) a
      where a.symbol = $2::text
        and a.effective_at > coalesce($5::timestamptz, (
          select accepted_at from orders where account_id = $1::text and client_order_id = $3::text))
      order by a.effective_at limit 1`,
    values: [accountId, symbol, clientOrderId, tradedAt, since],
  });
}
