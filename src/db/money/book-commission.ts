import { COMMISSION_SOURCE, type MoneyEntry } from '../../domain/money';
import type { OrderKey } from '../../domain/order';
import { allRows, rfc3339, type PoolClient } from '../pool';

/**
 * A fill's share is what it adds to the commission of the fills that were executed before it, in whatever order they have arrived. An order
 * can have thousands of fills, so those before the first new one are only added up, unless $3 is true.
 */
const UPDATE_SHARES = `
  with own as materialized (
    select source, execution_id, executed_at, effective_quantity as quantity, effective_price as price, commission as posted
    from fills where account_id = $1::text and client_order_id = $2::text
  ), affected as materialized (
    select commission as terms, (select min(executed_at) from own where $3::boolean or posted is null) as since
    from orders where account_id = $1::text and client_order_id = $2::text
  ), earlier as materialized (
    select coalesce(sum(quantity), 0) as quantity, coalesce(sum(quantity * commission_rate(terms, price)), 0) as amount
    from affected, (select price, sum(quantity) as quantity from own where executed_at < (select since from affected) group by price) p
  ), total as (
    select f.*, terms, f.quantity * commission_rate(terms, price) as amount, e.quantity + sum(f.quantity) over so_far as all_quantity,
           e.amount + sum(f.quantity * commission_rate(terms, price)) over so_far as all_amount
    from affected, earlier e, own f where executed_at >= since
    window so_far as (order by executed_at, source, execution_id rows unbounded preceding)
  ), share as materialized (
    select source, execution_id, posted, terms ->> 'currency' as currency,
           commission_of(terms, all_quantity - quantity, all_amount - amount) - commission_of(terms, all_quantity, all_amount) as amount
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
 * Makes the commission of an order follow its present fills, and returns the entries to post. Each entry has the time of its fill, so a refund
 * belongs to the same day as the bust that causes it. Call it with the order and its position locked.
 * @param isAmended true if a fill that was booked before may count differently now
 */
export async function updateCommission(
  connection: PoolClient,
  order: OrderKey & { readonly symbol: string; readonly hasCommission: boolean },
  { isAmended }: { readonly isAmended: boolean },
): Promise<MoneyEntry[]> {
  if (!order.hasCommission) return [];
  const { accountId, clientOrderId, symbol } = order;
  const differences = await allRows<Pick<MoneyEntry, 'reference' | 'currency' | 'amount' | 'occurredAt'>>(
    connection,
    { name: 'update-commission-shares', text: UPDATE_SHARES, values: [accountId, clientOrderId, isAmended] },
  );
  return differences.map((difference) => ({
    accountId,
    symbol,
    kind: 'FEE',
    source: COMMISSION_SOURCE,
    ...difference,
  }));
}
