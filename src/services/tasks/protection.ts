import { WORK } from '../../db/due-work';
import { checkAftermath } from '../../db/margin/aftermath';
import { checkProtection } from '../../db/order-groups/protection';
import { wakeByCorrections, wakeByFunds } from '../../db/order-groups/wakes';
import { inTransaction } from '../../db/transaction';
import { defineTask } from './task';

/** It also wakes the brackets that get a position back. With its own connection, it works while the workers have none left. */
export const protection = defineTask({
  process: 'order-worker',
  pool: 'protection check',
  work: 'compare positions with their stops',
  pauseMs: 2_000,
  maxPauseMs: 8_000,
  isShared: true,
  alert: 'page',
  awaits: [WORK.liveGroups, WORK.brackets, WORK.aftermath],
  run: async ({ pool, config }) => {
    await checkProtection(pool, config.VENUE_ANSWER_TIMEOUT_MS);
    await checkAftermath(pool, config.VENUE_ANSWER_TIMEOUT_MS);
    await inTransaction(pool, wakeByCorrections, { readsByKey: true });
    await inTransaction(pool, wakeByFunds, { readsByKey: true });
  },
});
