import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { recordCancels } from '../../src/db/orders/cancels';
import { findOrder, listOrderEvents } from '../../src/db/orders/orders';
import type { OrderRequest } from '../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { claimCancels, markCancelsPublished, takeCancelsForWorkflows } from '../support/outbox';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** A new database for each test, and the steps of a cancel in it. */

export const SENDER = { keyId: 'a-key', requestId: 'a-request' };
export const HOUR_MS = 3_600_000;
export const RULES = { sendableMs: HOUR_MS, timeoutMs: HOUR_MS };

export let database: TestDatabase;
beforeEach(async () => {
  database = await createTestDatabase();
});
afterEach(() => database.drop());

export type Order = AcceptOrderCommand & { readonly id: string };

export async function anOrder(change: Partial<OrderRequest> = {}, isAcknowledged = true): Promise<Order> {
  const command = await anAcceptedOrder(database.pool, { type: 'limit', limitPrice: '1.5', ...change });
  if (isAcknowledged) await applyTo(database.pool, command, anExecutionOf(command, 'NEW'));
  return { ...command, id: (await findOrder(database.pool, keyOf(command)))!.id };
}

export const cancel = (...orders: Order[]) =>
  recordCancels(
    database.pool,
    orders.map(({ id }) => id),
    { sentBy: SENDER },
  );
export const report = (
  order: Order,
  ...execution: Parameters<typeof anExecutionOf> extends [unknown, ...infer R] ? R : never
) => applyTo(database.pool, order, anExecutionOf(order, ...execution));
export const take = async (rules = RULES) =>
  (await claimCancels(database.pool, rules)).map(({ orderId, attempt }) => ({ orderId, attempt }));
export const publish = async (answerTimeoutMs = HOUR_MS) =>
  markCancelsPublished(database.pool, await take(), answerTimeoutMs);
export const forWorkflows = async () =>
  (await takeCancelsForWorkflows(database.pool, 10)).map(({ clientOrderId }) => clientOrderId);
export const requestsOf = async (order: Order) =>
  (await listOrderEvents(database.pool, keyOf(order), { afterSequence: 0, limit: 20 }))
    .filter(({ type }) => type === 'CANCEL_REQUESTED')
    .map(({ detail }) => detail);
