import { findUnhandledBatches } from '../db/executions/unhandled-batches';
import { findWaitingExecutions, forgetHandledExecutions } from '../db/executions/waiting-executions';
import { countRecentRepairs, nameRuns, recordFailures, type OrderRunId } from '../db/orders/failing-runs';
import {
  noteOverdueOrders,
  recordLook,
  takeOverdueOrders,
  type OverdueOrder,
} from '../db/recovery/overdue-orders';
import { beginRepair } from '../db/orders/repairs';
import type { Execution } from '../domain/execution';
import { orderWorkflowId } from '../domain/order';
import { judgeLook, PATIENCE_WHILE_BEHIND_MS, type Remedy } from '../domain/overdue';
import { REPAIR_RATE, REPAIRS_OF_A_WORKFLOW } from '../domain/repair';
import { findRunState, wakeRun } from '../temporal/run-tasks';
import { finishAndReport, forEachOrder, type RoundParts } from './repair-round';

export interface OverdueParts extends RoundParts {
  /** True while work waits for Tekil's own workers. */
  readonly isBehind: () => Promise<boolean>;
}

/** Gets overdue orders going, or calls a person. Several processes can do this at once. Returns false if none was due. */
export async function lookAfterOverdueOrders(parts: OverdueParts): Promise<boolean> {
  const { pool, limits } = parts;
  await forgetHandledExecutions(pool);
  if ((await noteOverdueOrders(pool, limits)) === 0) return false;
  const isBehind = await parts.isBehind();
  // A remedy can cost a status request, like a repair.
  const next = { limit: REPAIR_RATE.count, minAgeMs: isBehind ? PATIENCE_WHILE_BEHIND_MS : 0 };
  const orders = await takeOverdueOrders(pool, limits, next);
  await forEachOrder(parts, 'overdue_replacements', orders, (order) => lookAt(parts, order, isBehind));
  return true;
}

async function lookAt(parts: OverdueParts, order: OverdueOrder, isBehind: boolean): Promise<void> {
  const { pool, limits, logger } = parts;
  const workflowId = orderWorkflowId(order);
  const { state: run, runId = '' } = await findRunState(parts, workflowId, limits.executionMs);
  // In this order: what is unbooked after the run was seen idle is not being booked.
  const executions = await findWaitingExecutions(pool, order, limits.executionMs);
  const waiting = {
    hasExecutions: executions.length > 0,
    hasReplacement: order.replacement !== null,
  };
  const { remedy, isStuck } = judgeLook({ ...order, ...waiting, run, isBehind });
  // First, so that a remedy that fails counts, too.
  if (await recordLook(pool, order, { isStuck, hasRemedy: remedy !== undefined }))
    logger.error({ workflowId, run }, 'an order is overdue and needs a person');
  if (remedy === undefined) return;
  logger.warn({ workflowId, run, remedy }, 'an order is overdue');
  await apply(parts, remedy, { ...order, workflowId, runId }, executions);
}

async function apply(
  parts: OverdueParts,
  remedy: Remedy,
  { accountId, clientOrderId, workflowId, runId, replacement }: OverdueOrder & OrderRunId,
  executions: readonly Execution[],
): Promise<void> {
  const key = { accountId, clientOrderId };
  if (remedy === 'wake') return wakeRun(parts, { workflowId, runId });
  if (remedy === 'replace run') await replaceRun(parts, { ...key, workflowId, runId });
  // Temporal forgets an update whose task was lost, but that task may have stored the replacement.
  if (remedy === 'give up replacement' && replacement !== null)
    await parts.workflows.requestReplacement(key, { ...replacement, isOverdue: true }, undefined);
  for (const batch of await findUnhandledBatches(parts.pool, executions))
    await parts.executions.deliver(batch);
  // A delivery has started it already.
  if (remedy === 'start again' && executions.length === 0) await parts.workflows.resume(key);
}

/** Repairs a run whose tasks don't fail, within the limits of all repairs. */
async function replaceRun(parts: OverdueParts, run: OrderRunId): Promise<void> {
  const { pool } = parts;
  if ((await countRecentRepairs(pool, run.workflowId)) >= REPAIRS_OF_A_WORKFLOW.count) return;
  await recordFailures(pool, [
    { runId: run.runId, failures: 0, cause: 'the order waits, but the run takes no step' },
  ]);
  await nameRuns(pool, [run]);
  const repair = await beginRepair(pool, run);
  if (typeof repair === 'object') await finishAndReport(parts, repair);
}
