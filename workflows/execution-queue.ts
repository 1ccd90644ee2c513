import type { ApplyExecutionsResult } from '../src/contracts/order-messages';
import { assert } from '../src/domain/assert';
import { fittingLength } from '../src/domain/batches';
import { isExecution, type Execution } from '../src/domain/execution';

/** Maximum number of executions that one transaction applies. */
const MAX_EXECUTIONS_PER_BATCH = 500;
/** Maximum JSON size of one batch. Temporal warns about larger inputs and rejects those above 2 MiB. */
export const MAX_BATCH_BYTES = 524_288;
/** Maximum JSON size of the queue that a run passes on when it continues as new. */
const MAX_CARRIED_BYTES = 262_144;

/**
 * Adds the executions of a signal. Anything else fails the workflow task, which leads to a repair. In the queue, it would make
 * the activity fail forever.
 */
export function enqueue(queue: Execution[], executions: readonly Execution[]): void {
  assert(
    Array.isArray(executions) && executions.every(isExecution),
    'a signal contains a list of executions',
  );
  queue.push(...executions);
}

/** Removes the next batch from the queue: as many executions as the limits allow, but at least one. */
export function takeBatch(queue: Execution[]): Execution[] {
  const candidates = queue.slice(0, MAX_EXECUTIONS_PER_BATCH);
  return queue.splice(0, Math.max(fittingLength(candidates, MAX_BATCH_BYTES), 1));
}

/**
 * Returns the executions of a batch that an activity's result covers, and puts the others back. If a local activity outlives its
 * workflow task, a replay can see signals earlier than the first execution did. It then takes a larger batch, but gets the recorded
 * result of the smaller one.
 */
export function settleBatch(
  queue: Execution[],
  batch: readonly Execution[],
  result: ApplyExecutionsResult,
): Execution[] {
  const count = result.batchSize ?? batch.length;
  queue.unshift(...batch.slice(count));
  return batch.slice(0, count);
}

/** True if the queue is small enough for the input of the next run. A larger one must be applied first. */
export function canBeCarried(queue: readonly Execution[]): boolean {
  return fittingLength(queue, MAX_CARRIED_BYTES) === queue.length;
}
