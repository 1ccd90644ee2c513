import type { RequestCancelCommand } from '../contracts/order-messages';
import { bookExecutions } from '../db/executions/apply-executions';
import { findUnhandledBatches } from '../db/executions/unhandled-batches';
import type { Finding, OrderRunId } from '../db/orders/failing-runs';
import { findOrder } from '../db/orders/orders';
import { finishRepair, type Repair } from '../db/orders/repairs';
import { isOrderSettled } from '../db/orders/settled-orders';
import { recordCancelRequest } from '../db/orders/venue-commands';
import type { Pool } from '../db/pool';
import {
  orderWorkflowId,
  parseLateExecutionsWorkflowId,
  parseOrderWorkflowId,
  type OrderKey,
} from '../domain/order';
import type { OverdueLimits } from '../domain/overdue';
import { pollUntil } from '../platform/repeat';
import { step } from '../platform/tracing';
import type { ExecutionDelivery, OrderWorkflows } from '../temporal/interfaces';
import type { OrderQueue } from '../temporal/list-runs';
import {
  isDecodable,
  readHistory,
  receivedExecutions,
  takenCancels,
  undecidedCommand,
  type HistoryEvent,
  type RunId,
} from '../temporal/run-history';
import { findLatestRunId, terminateRun, type TemporalCalls } from '../temporal/run-tasks';

/** The repair of one stopped run, for order-worker and for `tekil order repair`. */

export interface RepairParts extends TemporalCalls, OrderQueue {
  readonly pool: Pool;
  readonly workflows: OrderWorkflows;
  readonly executions: ExecutionDelivery;
  readonly limits: OverdueLimits;
}

type WaitingCancel = Omit<RequestCancelCommand, keyof OrderKey>;

/** An order that is started from its beginning gets its timeline with the decision, which the repair waits for. */
const DECISION_WAIT = { timeoutMs: 5_000, intervalMs: 100 };

/** Adds the order's key to each run. A run with another workflow id was not started by Tekil, and is left out. */
export function withOrderKeys(runs: readonly RunId[]): OrderRunId[] {
  return runs.flatMap((run) => {
    const key = parseOrderWorkflowId(run.workflowId) ?? parseLateExecutionsWorkflowId(run.workflowId);
    return key === undefined ? [] : [{ ...run, ...key }];
  });
}

/** Finds out if a stopped run may be terminated, and if executions wait in it. */
export async function examineHistory(
  { temporal, pool }: RepairParts,
  events: readonly HistoryEvent[],
): Promise<Finding> {
  if (!(await isDecodable(temporal, events))) return { state: 'unreadable' };
  const waiting = await findUnhandledBatches(pool, await receivedExecutions(temporal, events));
  return { state: 'stopped', hasExecutions: waiting.length > 0 };
}

/**
 * Carries out a repair that has begun. Every step is safe to repeat, also by two processes at once.
 * @returns false if another process has finished it first
 */
export function carryOutRepair(parts: RepairParts, repair: Repair): Promise<boolean> {
  return step(orderWorkflowId(repair), 'repair workflow', () => replaceRun(parts, repair));
}

async function replaceRun(parts: RepairParts, repair: Repair): Promise<boolean> {
  const { temporal, pool, executions } = parts;
  if (parseOrderWorkflowId(repair.workflowId) === undefined) await terminateRun(parts, repair);
  else await replaceOrderRun(parts, repair);
  // The history is read again, because the run has accepted signals until its end.
  const received = await receivedExecutions(temporal, await readHistory(temporal, repair));
  for (const batch of await findUnhandledBatches(pool, received)) await executions.deliver(batch);
  return finishRepair(pool, repair);
}

async function replaceOrderRun(parts: RepairParts, repair: Repair): Promise<void> {
  const { temporal, pool, workflows } = parts;
  const key = { accountId: repair.accountId, clientOrderId: repair.clientOrderId };
  const events = await readHistory(temporal, repair);
  const cancel = latestCancel(await takenCancels(temporal, events));
  // A fill can start the next run as soon as this one has ended, so the database must be complete before.
  const isCancelPending = await completeOrder(pool, key, cancel);
  await terminateRun(parts, repair);
  const command = isCancelPending ? undefined : await undecidedCommand(temporal, repair, events);
  if (command !== undefined && (await findLatestRunId(parts, repair.workflowId)) === repair.runId) {
    // This is what the next attempt of the failed task would have done. The key in the database prevents a second order.
    await workflows.start(command, true);
    await pollUntil(() => findOrder(pool, key), DECISION_WAIT);
    return;
  }
  const cause = (await isOrderSettled(pool, key)) ? 'repair' : 'repair in doubt';
  if ((await workflows.resume(key, [], cause)) === 'running' && isCancelPending && cancel !== undefined) {
    // The run may have gone on by itself and continued as new. Then its successor has not read the database.
    await workflows.requestCancel(key, cancel.attempt, cancel.sentBy);
  }
}

function latestCancel(cancels: readonly (WaitingCancel | undefined)[]): WaitingCancel | undefined {
  return cancels.flatMap((cancel) => cancel ?? []).toSorted((a, b) => b.attempt - a.attempt)[0];
}

/**
 * Stores what a run that starts from the database doesn't do by itself: it books the executions that had arrived before the order,
 * and records the cancel.
 * @returns true if a cancel is pending
 */
async function completeOrder(pool: Pool, key: OrderKey, cancel: WaitingCancel | undefined): Promise<boolean> {
  if ((await findOrder(pool, key)) === undefined) return false;
  await bookExecutions(pool, { ...key, executions: [], includeParked: true });
  return cancel !== undefined && (await recordCancelRequest(pool, { ...key, ...cancel })).isPending;
}
