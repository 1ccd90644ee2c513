import { splitIntoBatches } from '../../domain/batches';
import { hashExecution } from '../../domain/content-hash';
import { SIGNAL_LIMITS, type Execution, type ExecutionBatch } from '../../domain/execution';
import type { Pool } from '../pool';
import { findAlreadyHandled } from './dedup';

/** Finds those of one order's executions that were neither applied nor set aside, in batches that fit into a signal. */
export async function findUnhandledBatches(
  pool: Pool,
  executions: readonly Execution[],
): Promise<ExecutionBatch[]> {
  const batches: ExecutionBatch[] = [];
  for (const batch of splitIntoBatches(executions.map(hashExecution), SIGNAL_LIMITS)) {
    const handled = await findAlreadyHandled(pool, batch);
    const [first, ...others] = batch.flatMap((each) => (handled.has(each) ? [] : [each.execution]));
    if (first === undefined) continue;
    const { accountId, clientOrderId } = first;
    batches.push({ key: { accountId, clientOrderId }, executions: [first, ...others] });
  }
  return batches;
}
