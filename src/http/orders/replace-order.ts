import { replaceAnswer, type Replacement } from '../../contracts/order-api';
import type { GuardedReplacement, Sender } from '../../contracts/order-messages';
import { ChangedMeanwhileError } from '../../db/expected-values';
import { findOrder, type OrderRow } from '../../db/orders/orders';
import { addsRisk } from '../../db/orders/replacement-checks';
import { findReplacement, storeReplacement, type ReplacementRow } from '../../db/orders/replacements';
import { findChangedValues } from '../../domain/expected-values';
import { isTerminal, orderWorkflowId, type OrderKey, type ReplaceRequest } from '../../domain/order';
import { CHANGED_MEANWHILE } from '../../domain/replacement';
import { requestStep } from '../../platform/tracing';
import type { OrderDeps } from '../dependencies';
import { ProblemError } from '../responses';
import { inTurn } from './admission';
import { areBooksComplete } from './checked-books';
import { ordersMissing } from './order-answers';

/**
 * Asks the venue to replace an order. A retry gets the first answer.
 * @throws {ProblemError | ChangedMeanwhileError} if the replacement was refused, or not stored
 */
export function replaceOrder(
  deps: OrderDeps,
  order: OrderRow,
  replacement: GuardedReplacement,
  sentBy: Sender,
): Promise<Replacement> {
  return requestStep(orderWorkflowId(order), 'replace order', () =>
    answerReplacement(deps, order, replacement, sentBy),
  );
}

async function answerReplacement(
  deps: OrderDeps,
  order: OrderRow,
  replacement: GuardedReplacement,
  sentBy: Sender,
): Promise<Replacement> {
  const dated = { ...sentBy, receivedAt: new Date().toISOString() };
  const stored = await submitReplacement(deps, order, replacement, dated);
  const { clientOrderId } = order;
  const { replaceId } = replacement;
  if (stored === undefined) throw await notStored(deps, order, replaceId);
  const fields = (['quantity', 'limitPrice', 'stopPrice'] as const).filter(
    (field) => (stored[field] ?? undefined) !== replacement[field],
  );
  if (fields.length > 0) {
    const detail = `this replaceId was already used for a replacement that differs in ${fields.join(', ')}`;
    throw new ProblemError('REPLACE_ID_REUSED', detail, { facts: { clientOrderId, replaceId, fields } });
  }
  if (stored.reason === CHANGED_MEANWHILE)
    throw new ChangedMeanwhileError(
      findChangedValues(replacement.expected, await findOrder(deps.pool, order)),
    );
  if (stored.status === 'REFUSED') {
    throw new ProblemError('REPLACE_REFUSED', stored.reason ?? 'the order can no longer be replaced', {
      facts: { clientOrderId, replaceId },
    });
  }
  return replaceAnswer(replacement);
}

/** Returns the stored request, or undefined if it could not be stored now. */
async function submitReplacement(
  deps: OrderDeps,
  order: OrderRow,
  replacement: GuardedReplacement,
  sentBy: Sender,
): Promise<ReplacementRow | undefined> {
  const { pool, workflows, answerDeadlineMs } = deps;
  const { accountId, clientOrderId, status } = order;
  const earlier = await findReplacement(pool, order, replacement.replaceId);
  if (earlier !== undefined) return earlier;
  if (!(await areBooksComplete(pool, answerDeadlineMs))) throw ordersMissing();
  const result = isTerminal(status)
    ? 'closed'
    : await admit(deps, order, replacement, () => workflows.requestReplacement(order, replacement, sentBy));
  if (result === 'requested') return findReplacement(pool, order, replacement.replaceId);
  // The order has ended, and the refusal is stored.
  const stored = await storeReplacement(pool, { accountId, clientOrderId, sentBy, ...replacement });
  return typeof stored === 'object' && 'replaceId' in stored ? stored : undefined;
}

/** Runs `work` in a turn of the queue of new orders. A replacement that adds no risk goes first. @throws {ProblemError} OVERLOADED */
async function admit<T>(
  deps: OrderDeps,
  order: OrderRow,
  replacement: ReplaceRequest,
  work: () => Promise<T>,
): Promise<T> {
  const reducesRisk = !(await addsRisk(deps.pool, order, replacement));
  const key = {
    accountId: order.accountId,
    clientOrderId: order.clientOrderId,
    replaceId: replacement.replaceId,
  };
  return inTurn(deps, key, { reducesRisk, wasInQueue: false, mayBeLate: true }, work);
}

/** Why a replacement was not stored: the venue has to answer an earlier one first, or there is no quote to check it with. */
async function notStored({ pool }: OrderDeps, key: OrderKey, replaceId: string): Promise<ProblemError> {
  const facts = { clientOrderId: key.clientOrderId, replaceId };
  const order = await findOrder(pool, key);
  return order?.replacement?.status === 'PENDING'
    ? new ProblemError(
        'REPLACE_PENDING',
        'send the request again when the venue has answered the previous replacement',
        { facts },
      )
    : new ProblemError('GATE_UNAVAILABLE', 'the replacement was not stored; send the request again', {
        facts,
      });
}
