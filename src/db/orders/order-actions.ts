import type { OpenOrderScope } from '../../contracts/trading';
import { isTerminal, type OrderKey, type OrderRequest, type ReplaceRequest } from '../../domain/order';
import {
  recordAction,
  recordOnce,
  subjectOfOrder,
  subjectOfScope,
  type Action,
  type Author,
} from '../audit-log';
import { refuseMisspeltNames, requireAccount, type Noted } from '../known-names';
import type { Pool } from '../pool';
import { requireVenues } from '../venues/venues';
import { findOrder, type OrderRow } from './orders';
import { findReplacement } from './replacements';

/**
 * Actions of operators that a workflow carries out, so that no transaction can hold both the change and its audit entry. They are
 * recorded first, so that the log has them even if their outcome is unknown.
 */

/** Sends an order for an account. @throws {UnknownNameError} */
export async function sendOrderAsOperator<T>(
  pool: Pool,
  order: OrderRequest,
  author: Author,
  send: () => Promise<T>,
): Promise<T> {
  await requireAccount(pool, order.accountId);
  if ((await findOrder(pool, order)) === undefined)
    await recordOnce(pool, { ...about(order, author, order), action: 'send order', after: order });
  return send();
}

export async function replaceOrderAsOperator<T>(
  pool: Pool,
  { order, replacement }: { readonly order: OrderRow; readonly replacement: ReplaceRequest },
  author: Author,
  send: () => Promise<T>,
): Promise<T> {
  const { replaceId, ...terms } = replacement;
  if ((await findReplacement(pool, order, replaceId)) !== undefined) return send();
  const before = { quantity: order.quantity, limitPrice: order.limitPrice, stopPrice: order.stopPrice };
  const values = { before, after: { ...before, ...terms } };
  await recordOnce(pool, { ...about(order, author, replacement), action: 'replace order', ...values });
  return send();
}

export async function cancelOrderAsOperator(
  pool: Pool,
  order: OrderRow,
  author: Author,
  send: (attempt: number) => Promise<'requested' | 'closed'>,
): Promise<'requested' | 'closed'> {
  const attempt = order.cancelRequestedAt === null ? order.cancelAttempt + 1 : order.cancelAttempt;
  if (isTerminal(order.status)) return 'closed';
  await recordOnce(pool, { ...about(order, author, { attempt }), action: 'cancel order' });
  return send(attempt);
}

/** Sends a status request to the venue. */
export async function askVenueAsOperator(
  pool: Pool,
  order: OrderKey,
  author: Author,
  send: () => Promise<void>,
): Promise<void> {
  await recordAction(pool, { ...about(order, author), action: 'ask venue' });
  await send();
}

/** Starts to cancel all open orders in a scope. @throws {UnknownNameError} */
export async function cancelAllOrders<T>(
  pool: Pool,
  scope: OpenOrderScope,
  author: Author,
  start: () => Promise<T>,
): Promise<Noted<{ readonly run: T }>> {
  await requireVenues(pool, scope);
  const notes = await refuseMisspeltNames(pool, scope);
  const subject = subjectOfScope(scope) + (scope.venue === undefined ? '' : ` at ${scope.venue}`);
  await recordAction(pool, { ...author, action: 'cancel all orders', subject, after: scope, input: scope });
  return { run: await start(), notes };
}

function about(
  { accountId, clientOrderId }: OrderKey,
  author: Author,
  request: object = {},
): Omit<Action, 'action'> {
  const key = { accountId, clientOrderId };
  return { ...author, subject: subjectOfOrder(key), input: { ...key, ...request } };
}
