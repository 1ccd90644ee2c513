import type { Pool } from 'pg';
import type { OrderBody } from '../support/order-requests';

/** The job that all peers do: store an order and its answer once, in one transaction, and return the stored answer. */
export async function storeOrder(pool: Pool, order: OrderBody): Promise<string> {
  const { clientOrderId, symbol, quantity } = order;
  const { rows } = await pool.query<{ answer: string }>({
    name: 'store-order',
    text: `
      with key as (
        insert into peer_keys (client_order_id, answer) values ($1, $4) on conflict do nothing returning answer
      ), stored as (
        insert into peer_orders (client_order_id, symbol, quantity) select $1, $2, $3::numeric from key
      )
      select answer from key`,
    values: [clientOrderId, symbol, quantity, JSON.stringify({ ...order, status: 'ACCEPTED' })],
  });
  return rows[0]?.answer ?? (await findAnswer(pool, clientOrderId)) ?? '';
}

export async function findAnswer(pool: Pool, clientOrderId: string): Promise<string | undefined> {
  const { rows } = await pool.query<{ answer: string }>({
    name: 'find-answer',
    text: 'select answer from peer_keys where client_order_id = $1',
    values: [clientOrderId],
  });
  return rows[0]?.answer;
}

export const CREATE_PEER_TABLES = `
  create table if not exists peer_keys (client_order_id text primary key, answer text not null);
  create table if not exists peer_orders (client_order_id text primary key, symbol text not null, quantity numeric not null)`;
