import { hashExecution, type HashedExecution } from '../../domain/content-hash';
import { OPERATOR_END, type Execution } from '../../domain/execution';
import { MAIN_VENUE } from '../../domain/venue';
import type { LockedOrder } from '../orders/order-updates';
import type { PoolClient } from '../pool';
import type { BookedFills } from '../positions/book-fills';
import { fillIdentityText, findAmendedOrders, findFills, idsBySource } from '../positions/fills';
import { withSymbolOfOrder } from '../trading/instrument-names';
import { findBookedDifferently, releaseClaims, type ClaimedExecutions } from './dedup';
import type { RefusedExecution } from './quarantine';

/** Says why one of these executions would be quarantined as `wrong_order`; undefined if none would. */
export async function findContradiction(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly Execution[],
): Promise<string | undefined> {
  const hashed = await withSymbolOfOrder(connection, order.symbol, executions.map(hashExecution));
  const [first] = await findWrongOrder(connection, order, hashed);
  return first?.detail;
}

/**
 * Finds executions that contradict the order they name: the venue, symbol or side differs, or an amendment refers to an
 * execution that belongs to another order and not to this one.
 */
export async function findWrongOrder(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly HashedExecution[],
): Promise<RefusedExecution[]> {
  const foreign = await referencesToOtherOrders(connection, order, executions);
  return executions.flatMap((hashed) => {
    const detail = contradiction(order, hashed.execution, foreign);
    return detail === undefined ? [] : [{ ...hashed, reason: 'wrong_order' as const, detail }];
  });
}

/** An operator can end an order at any venue. */
export function venueOfSource({ venue, furtherSources }: LockedOrder, source: string): string {
  if (source === OPERATOR_END.source) return venue;
  return furtherSources.find((each) => each.source === source)?.venue ?? MAIN_VENUE;
}

function contradiction(
  order: LockedOrder,
  { type, executionId, source, refExecutionId, symbol, side }: Execution,
  foreign: ReadonlySet<string>,
): string | undefined {
  const name = `${type} ${executionId}`;
  const venue = venueOfSource(order, source);
  if (venue !== order.venue) return `${name} is from the venue ${venue}, but the order is at ${order.venue}`;
  if (symbol !== order.symbol) return `${name} is for ${symbol}, but the order is for ${order.symbol}`;
  if (side !== order.side) return `${name} is a ${side}, but the order is a ${order.side}`;
  if (refExecutionId === undefined) return undefined;
  return foreign.has(fillIdentityText({ source, executionId: refExecutionId }))
    ? `${name} refers to execution ${refExecutionId} of another order`
    : undefined;
}

/**
 * Finds the referenced executions that exist in other orders but not in this one. Both can be true, because executions
 * of different types may have the same id.
 */
async function referencesToOtherOrders(
  connection: PoolClient,
  order: LockedOrder,
  executions: readonly HashedExecution[],
): Promise<Set<string>> {
  const own = new Set<string>();
  const foreign = new Set<string>();
  const references = executions.flatMap(({ execution: { source, refExecutionId } }) =>
    refExecutionId === undefined ? [] : [{ source, executionId: refExecutionId }],
  );
  for (const [source, ids] of idsBySource(references)) {
    const fills = await findFills(connection, source, ids);
    const amendments = await findAmendedOrders(connection, source, ids);
    for (const { executionId, accountId, clientOrderId } of [...fills, ...amendments]) {
      const isOwn = accountId === order.accountId && clientOrderId === order.clientOrderId;
      (isOwn ? own : foreign).add(fillIdentityText({ source, executionId }));
    }
  }
  return new Set([...foreign].filter((execution) => !own.has(execution)));
}

/** Conflicts are detected by the hash in the dedup row or, if that row has been deleted, by the booked values. */
export async function findConflicts(
  connection: PoolClient,
  { claimed, conflicts }: ClaimedExecutions,
  { outsideWindow }: BookedFills,
): Promise<RefusedExecution[]> {
  const refuse = (hashed: HashedExecution, otherPayload: string): RefusedExecution => ({
    ...hashed,
    reason: 'conflict',
    detail: `execution ${hashed.execution.executionId} arrived again with different content`,
    otherPayload,
  });
  const bookedBefore = claimed.filter(({ execution }) => outsideWindow.has(execution));
  const bookedDifferently = await findBookedDifferently(connection, bookedBefore);
  // Their dedup rows would make the next copy a duplicate, although something else was booked.
  await releaseClaims(connection, [...bookedDifferently.keys()]);
  return [
    ...conflicts.map(({ conflicting, firstHash }) => refuse(conflicting, `sha256:${firstHash}`)),
    ...[...bookedDifferently].map(([hashed, booked]) => refuse(hashed, booked)),
  ];
}
