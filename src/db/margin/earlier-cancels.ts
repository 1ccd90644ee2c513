import { isOpen } from '../order-status';
import { allRows, type Queryable } from '../pool';

/** What a close-out has in timelines instead of the id of an API key. */
export const SENDER = 'close-out';

/** Older cancelled orders are only found if they were stops. */
const MAX_SEARCHED = 1_000;

const CALLED_AT = `(
  select max(done_at) from audit_log where subject = $1::text || ' MARGIN_CALL' and old_value ->> 'level' = 'OK')`;

/** A filled closing order has named the cancels before it. Those in the symbol wait for a closing order of their own. */
const NAMED_AT = `(
  select c.accepted_at from orders c
  where c.account_id = $1::text and c.closes_out and c.status = 'FILLED' and (c.symbol = $2::text or o.symbol <> $2::text)
  order by c.id desc limit 1)`;

/**
 * Lists the orders that the close-out has cancelled during the present margin call, for the next closing order in a symbol. The claims
 * don't have them all: a halt or a better quote ends a claim, and the orders stay cancelled.
 */
export async function listEarlierCancels(
  queryable: Queryable,
  accountId: string,
  symbol: string,
): Promise<string[]> {
  const rows = await allRows<{ clientOrderId: string }>(queryable, {
    name: 'list-earlier-cancels',
    text: `
      with searched as (
        (select id from orders where account_id = $1::text and status = 'CANCELLED' order by id desc limit ${MAX_SEARCHED})
        union select id from orders where account_id = $1::text and ${isOpen('orders')}
        union select order_id from close_out_watches where account_id = $1::text
      )
      select o.client_order_id as "clientOrderId"
      from searched s, lateral (select * from orders where id = s.id and updated_at >= ${CALLED_AT} offset 0) o
      where exists (
        select from order_events e
        where (e.account_id, e.client_order_id) = (o.account_id, o.client_order_id) and e.type = 'CANCEL_REQUESTED'
          and e.detail ->> 'keyId' = '${SENDER}' and e.recorded_at >= greatest(${CALLED_AT}, ${NAMED_AT}) offset 0)
      order by o.id limit ${MAX_SEARCHED}`,
    values: [accountId, symbol],
  });
  return rows.map(({ clientOrderId }) => clientOrderId);
}
