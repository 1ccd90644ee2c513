import { withQuarantined } from '../../domain/attention';
import { ACCOUNT_ID, isClientOrderId, orderWorkflowId, type OrderKey } from '../../domain/order';
import { findMissingOrders } from '../books';
import { lockAcceptedOrder, updateOrder, type LockedOrder, type OrderEvent } from '../orders/order-updates';
import { allRows, type Pool, type PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import { insertQuarantined, postgresTextOrNull } from './quarantine';
import type { MalformedMessage } from '../../contracts/malformed-message';

interface NamedOrder extends OrderKey {
  readonly messages: MalformedMessage[];
}

/**
 * Quarantines messages that can't be read, or that an adapter has set aside. An order that one of them names needs attention
 * until an operator decides. Safe to retry.
 * @returns those that were not in quarantine before
 */
export async function quarantineMalformed(
  pool: Pool,
  messages: readonly MalformedMessage[],
): Promise<MalformedMessage[]> {
  const named = namedOrders(messages);
  const missing = new Set(await findMissingOrders(pool, named));
  const orders = named.filter((order) => !missing.has(order));
  const ofOrders = new Set(orders.flatMap((order) => order.messages));
  const others = messages.filter((message) => !ofOrders.has(message));
  const added = distinct(await insertQuarantined(pool, others));
  for (const order of orders) added.push(...(await quarantineWithOrder(pool, order)));
  return added;
}

function namedOrders(messages: readonly MalformedMessage[]): NamedOrder[] {
  const orders = new Map<string, NamedOrder>();
  for (const message of messages) {
    const { accountId = '', clientOrderId = '' } = message.fields;
    if (!ACCOUNT_ID.test(accountId) || !isClientOrderId(clientOrderId)) continue;
    const id = orderWorkflowId({ accountId, clientOrderId });
    const order = orders.get(id) ?? { accountId, clientOrderId, messages: [] };
    order.messages.push(message);
    orders.set(id, order);
  }
  return [...orders.values()];
}

/** Each order has a transaction of its own, because one that locks several orders could deadlock. */
function quarantineWithOrder(pool: Pool, named: NamedOrder): Promise<MalformedMessage[]> {
  return inTransaction(pool, async (connection) => {
    const order = await lockAcceptedOrder(connection, named);
    const added = distinct(await insertQuarantined(connection, named.messages));
    if (added.length > 0) await noteOnOrder(connection, order, added);
    return added;
  });
}

type Note = Pick<MalformedMessage, 'reason' | 'detail' | 'fields'>;

function noteOnOrder(connection: PoolClient, order: LockedOrder, messages: readonly Note[]): Promise<void> {
  const attention = withQuarantined(order.attention, messages);
  return updateOrder(connection, order, { ...order, attention }, messages.map(eventOf));
}

/** Gives attention to the orders that the database had forgotten when a message about them was quarantined. Safe to repeat. */
export async function noteQuarantined(pool: Pool, since: string): Promise<void> {
  const orders = await allRows<OrderKey & { readonly messages: Note[] }>(pool, {
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId",
             json_agg(json_build_object('reason', reason, 'detail', detail, 'fields', json_strip_nulls(
               json_build_object('source', source, 'executionId', execution_id))) order by q.id) as "messages"
      from quarantined_events q join orders using (account_id, client_order_id)
      where reason = 'malformed' and decision_id is null and quarantined_at >= $1::timestamptz
        and not exists (select from order_events e
                        where (e.account_id, e.client_order_id) = (q.account_id, q.client_order_id)
                          and e.type = 'REPORT_SET_ASIDE' and e.recorded_at >= q.quarantined_at)
      group by account_id, client_order_id`,
    values: [since],
  });
  for (const { messages, ...key } of orders) {
    await inTransaction(pool, async (connection) =>
      noteOnOrder(connection, await lockAcceptedOrder(connection, key), messages),
    );
  }
}

/** The type isn't QUARANTINED, whose readers expect a whole execution. */
function eventOf({ fields: { source, executionId } }: Note): OrderEvent {
  return {
    type: 'REPORT_SET_ASIDE',
    detail: { source: postgresTextOrNull(source), executionId: postgresTextOrNull(executionId) },
  };
}

function distinct(messages: ReadonlySet<MalformedMessage>): MalformedMessage[] {
  return [...new Map([...messages].map((message) => [message.contentHash, message])).values()];
}
