import { findOrder, type OrderRow } from '../../db/orders/orders';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import { TemporalUnavailableError } from '../../temporal/interfaces';
import type { OperatorDeps } from '../dependencies';
import { ProblemError } from '../responses';
import { ordersMissing } from './order-answers';

const UNDECIDED = 'the order has not been accepted or refused yet';

/** The reason why an order that the database doesn't have may still be accepted. */
interface Doubt {
  readonly detail: string;
  /** May name internal addresses, so only operators see it. */
  readonly lastFailure?: string | undefined;
}

/**
 * Finds the order that a path names. The database has an order only once it is accepted or refused, so a miss is checked
 * against the orders in progress.
 * @throws {ProblemError}
 */
export async function requireOrder(
  deps: OperatorDeps,
  key: OrderKey,
  reader: 'client' | 'operator' = 'operator',
): Promise<OrderRow> {
  const order = await findOrder(deps.pool, key);
  if (order !== undefined) return order;
  if (reader === 'client' && deps.books.state === 'incomplete') throw ordersMissing();

  const doubt = await findDoubt(deps, key);
  // The workflow may have stored the order and ended since the first read.
  const decided = await findOrder(deps.pool, key);
  if (decided !== undefined) return decided;
  if (doubt === undefined)
    throw new ProblemError('ORDER_NOT_FOUND', 'the account has no order with this clientOrderId');
  throw new ProblemError('ORDER_NOT_FOUND', doubt.detail, {
    facts: { undecided: true, ...(reader === 'operator' ? { lastFailure: doubt.lastFailure } : {}) },
  });
}

async function findDoubt({ orderQueue, findRuns }: OperatorDeps, key: OrderKey): Promise<Doubt | undefined> {
  const isQueued = orderQueue.has(key);
  try {
    const run = (await findRuns(key)).find(
      ({ workflowId, status }) => workflowId === orderWorkflowId(key) && status === 'RUNNING',
    );
    if (run === undefined) return isQueued ? { detail: UNDECIDED } : undefined;
    const lastFailure = run.activities[0]?.lastFailure ?? undefined;
    const waitsForGate = lastFailure?.includes('quote gate') === true;
    return { detail: waitsForGate ? `${UNDECIDED}: it waits for the quote gate` : UNDECIDED, lastFailure };
  } catch (error) {
    if (!(error instanceof TemporalUnavailableError)) throw error;
    return { detail: 'no such order is stored, but one may be in progress: Temporal does not answer' };
  }
}
