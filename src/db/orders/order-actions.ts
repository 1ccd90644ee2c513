import type { MassCancelBody } from '../../contracts/mass-cancels';
import type { Sender } from '../../contracts/order-messages';
import type { OpenOrderScope } from '../../contracts/trading';
import { isCancellable } from '../../domain/old-reports';
import type { OrderKey, OrderRequest, ReplaceRequest } from '../../domain/order';
import {
  recordAction,
  recordOnce,
  subjectOfOrder,
  subjectOfScope,
  type Action,
  type Author,
} from '../audit-log';
import { refuseMisspeltNames, requireAccount, type Noted } from '../known-names';
import { Once } from '../once';
import type { Pool } from '../pool';
import { atomically, inTransaction, type Database } from '../transaction';
import { requireVenues } from '../venues/venues';
import { endMassCancel, findOperatorsCancel, storeOperatorsCancel, type MassCancel } from './mass-cancels';
import { findOrder, type OrderRow } from './orders';
import { requestStatus } from './planned-commands';
import { findReplacement } from './replacements';

/**
 * Actions of operators on orders. A workflow may carry them out, so no transaction can hold both the change and its audit entry. They
 * are recorded first, so that the log has them even if their outcome is unknown.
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

/** Does nothing if the order has certainly ended. */
export async function cancelOrderAsOperator(
  pool: Pool,
  order: OrderRow,
  author: Author,
  cancel: () => Promise<unknown>,
): Promise<void> {
  const attempt = order.cancelRequestedAt === null ? order.cancelAttempt + 1 : order.cancelAttempt;
  if (!isCancellable(order)) return;
  await recordOnce(pool, { ...about(order, author, { attempt }), action: 'cancel order' });
  await cancel();
}

/** Stores a status request, together with its audit entry. */
export function askVenueAsOperator(pool: Pool, order: OrderKey, author: Author): Promise<void> {
  return inTransaction(pool, async (connection) => {
    await recordAction(connection, { ...about(order, author), action: 'ask venue' });
    await requestStatus(connection, order);
  });
}

/** Stores the request to cancel all open orders in a scope, together with its audit entry. @throws {UnknownNameError} */
export async function cancelAllOrders(
  pool: Pool,
  scope: OpenOrderScope,
  author: Author,
  sentBy: Sender,
  once = new Once(),
): Promise<Noted<{ readonly request: MassCancel }>> {
  const subject = subjectOfMassCancel(scope);
  const entry = { ...author, action: 'cancel all orders', subject, after: scope, input: scope } as const;
  return once.runSteps(pool, {
    isUrgent: true,
    async prepare() {
      await requireVenues(pool, scope);
      return refuseMisspeltNames(pool, scope);
    },
    async change(connection, notes) {
      await recordAction(connection, entry);
      return { request: await storeOperatorsCancel(connection, scope, sentBy), notes };
    },
  });
}

/**
 * Ends a running request to cancel all orders. The cancels that it has requested stay. Does nothing if it has ended.
 * @returns undefined if there is no such request
 */
export function withdrawMassCancel(
  database: Database,
  id: string,
  author: Author,
): Promise<MassCancelBody | undefined> {
  return atomically(database, async (connection) => {
    const wasRunning = await endMassCancel(connection, id, author.by);
    const request = await findOperatorsCancel(connection, id);
    if (!wasRunning || request === undefined) return request;
    const { endedAt, withdrawnBy, ...before } = request;
    await recordAction(connection, {
      ...{ ...author, action: 'withdraw cancel-all', subject: subjectOfMassCancel(request) },
      ...{ before, after: request, input: { requestedAt: request.requestedAt } },
    });
    return request;
  });
}

function subjectOfMassCancel(scope: Pick<OpenOrderScope, 'accountId' | 'symbol' | 'venue'>): string {
  return subjectOfScope(scope) + (scope.venue === undefined ? '' : ` at ${scope.venue}`);
}

function about(
  { accountId, clientOrderId }: OrderKey,
  author: Author,
  request: object = {},
): Omit<Action, 'action'> {
  const key = { accountId, clientOrderId };
  return { ...author, subject: subjectOfOrder(key), input: { ...key, ...request } };
}
