import { COMMISSION_SOURCE, type MoneyEntry } from '../../domain/money';
import type { LockedOrder } from '../orders/order-updates';
import { allRows, rfc3339, type PoolClient } from '../pool';
import { deferToCommit } from '../transaction';
import { postEntries } from './entries';

/** A fill's share is what it adds to the commission of the fills that were executed before it, in whatever order they have arrived. */
const UPDATE_SHARES = `
  with total as (
    select f.source, f.execution_id, f.executed_at, f.commission as posted, o.commission ->> 'currency' as currency,
           commission_of(o.commission, sum(f.effective_quantity) over so_far,
                         sum(f.effective_quantity * commission_rate(o.commission, f.effective_price)) over so_far) as amount
    from orders o join fills f on f.account_id = $1::text and f.client_order_id = $2::text
    where o.account_id = $1::text and o.client_order_id = $2::text
    window so_far as (order by f.executed_at, f.source, f.execution_id rows unbounded preceding)
  ), share as materialized (
    select source, execution_id, posted, currency,
           coalesce(lag(amount) over (order by executed_at, source, execution_id), 0) - amount as amount
    from total
  ), changed as (
    update fills f set commission = s.amount, commission_currency = s.currency from share s
    where f.source = s.source and f.execution_id = s.execution_id and s.amount is distinct from s.posted
    returning f.source, f.execution_id, f.executed_at, s.currency, s.amount - coalesce(s.posted, 0) as difference
  )
  select execution_id as "reference", currency as "currency", trim_scale(difference)::text as "amount",
         ${rfc3339('executed_at')} as "occurredAt"
  from changed where difference <> 0 order by executed_at, source, execution_id`;

/**
 * Makes the commission of an order follow its present fills, and posts the differences. Each entry has the time of its fill, so a refund
 * belongs to the same day as the bust that causes it. Call it with the order's position locked.
 */
export async function bookCommission(connection: PoolClient, order: LockedOrder): Promise<void> {
  if (!order.hasCommission) return;
  const { accountId, clientOrderId, symbol } = order;
  const differences = await allRows<Pick<MoneyEntry, 'reference' | 'currency' | 'amount' | 'occurredAt'>>(
    connection,
    { name: 'update-commission-shares', text: UPDATE_SHARES, values: [accountId, clientOrderId] },
  );
  for (const difference of differences) {
    const entry: MoneyEntry = { accountId, symbol, kind: 'FEE', source: COMMISSION_SOURCE, ...difference };
    deferToCommit(connection, postEntries, entry);
  }
}
