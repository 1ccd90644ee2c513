import type { OrderKey } from '../../domain/order';
import { QUESTIONED_EVENTS } from '../../domain/repair';
import { isAcknowledged, isOpen } from '../order-status';
import { firstRow, type Queryable } from '../pool';

const QUESTIONS = QUESTIONED_EVENTS.map((type) => `'${type}'`).join(', ');

/** The answer FILLED leaves the question open, because an order that is still open then lacks fills. */
const isAnswered = (order: string): string => `coalesce((
  select e.type = 'STATUS' and e.detail ->> 'orderStatus' <> 'FILLED' from order_events e
  where (e.account_id, e.client_order_id) = (${order}.account_id, ${order}.client_order_id) and e.type in ('STATUS', ${QUESTIONS})
  order by e.sequence desc limit 1), true)`;

/** True if the order with this key has ended, or rests without an open question to its venue, as SQL. See `QUESTIONED_EVENTS`. */
export const isSettled = (accountId: string, clientOrderId: string): string => `exists (
  select from orders o where (o.account_id, o.client_order_id) = (${accountId}, ${clientOrderId})
    and (not ${isOpen('o')} or ${isAcknowledged('o')} and ${isAnswered('o')}) offset 0)`;

export async function isOrderSettled(queryable: Queryable, key: OrderKey): Promise<boolean> {
  const text = `select where ${isSettled('$1::text', '$2::text')}`;
  return (await firstRow(queryable, { text, values: [key.accountId, key.clientOrderId] })) !== undefined;
}
