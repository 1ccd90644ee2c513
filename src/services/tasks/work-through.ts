import { isolateAtOnce, type Item } from '../../db/isolation';
import type { Pool } from '../../db/pool';
import { createLimiter } from '../../platform/limiter';
import { inBatches } from '../../platform/repeat';

export interface QueueWork<T> {
  /** Takes the next batch under a lease. */
  readonly take: () => Promise<readonly T[]>;
  readonly maxBatches: number;
  readonly parallel: number;
  readonly each: (item: T) => Promise<unknown>;
  /** Gets the items that have succeeded, before the failures are stored. */
  readonly afterBatch?: (done: readonly T[]) => unknown;
}

/**
 * One turn of a task with a queue, which ends when nothing is due. An item that fails holds up no other, and is due again after its lease.
 * @returns false if nothing was due
 */
export async function workThrough<T extends Item>(
  pool: Pool,
  task: string,
  { take, maxBatches, parallel, each, afterBatch }: QueueWork<T>,
): Promise<boolean> {
  const limited = createLimiter(parallel);
  let hasTaken = false;
  await inBatches(maxBatches, async () => {
    const items = await take();
    if (items.length === 0) return false;
    hasTaken = true;
    const done: T[] = [];
    const work = (item: T): Promise<number> => limited(() => each(item)).then(() => done.push(item));
    await isolateAtOnce(pool, task, items, work, () => afterBatch?.(done));
    return true;
  });
  return hasTaken;
}
