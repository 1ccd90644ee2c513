import { checkWriteOffs, screenChecks, takeDueChecks, WRITE_OFF_CHECKS } from '../../db/plans/write-offs';
import type { Pool } from '../../db/pool';
import { inBatches } from '../../platform/repeat';
import { defineTask } from './task';
import { workThrough } from './work-through';

const BATCH_CHECKS = 20;
const MAX_BATCHES = 25;

export async function bookWriteOffs(pool: Pool): Promise<void> {
  await inBatches(MAX_BATCHES, () => screenChecks(pool));
  await workThrough(pool, 'write_offs', {
    take: () => takeDueChecks(pool, BATCH_CHECKS),
    maxBatches: MAX_BATCHES,
    parallel: 1,
    each: (accountId) => checkWriteOffs(pool, accountId),
  });
}

export const writeOffs = defineTask({
  process: 'order-worker',
  work: 'write off the debts of protected accounts',
  pauseMs: 500,
  maxPauseMs: 8_000,
  alert: 'ticket',
  awaits: [WRITE_OFF_CHECKS.hasWork],
  run: ({ pool }) => bookWriteOffs(pool),
});
