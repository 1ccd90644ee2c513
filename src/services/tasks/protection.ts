import { WORK } from '../../db/due-work';
import { checkAftermath } from '../../db/margin/aftermath';
import { SETTLE_MS } from '../../db/order-groups/ended-brackets';
import { checkProtection } from '../../db/order-groups/protection';
import { SoundPositions } from '../../db/order-groups/sound-positions';
import { wakeByCorrections } from '../../db/order-groups/share-wakes';
import { wakeByFunds } from '../../db/order-groups/wakes';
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
  create: ({ pool, config }) => {
    const [covered, unchanged] = [new SoundPositions(), new SoundPositions()];
    return async () => {
      await checkProtection(pool, config.VENUE_ANSWER_TIMEOUT_MS, SETTLE_MS, covered);
      await checkAftermath(pool, config.VENUE_ANSWER_TIMEOUT_MS);
      await inTransaction(pool, (connection) => wakeByCorrections(connection, unchanged), {
        readsByKey: true,
      });
      await inTransaction(pool, wakeByFunds, { readsByKey: true });
    };
  },
});
