import type { Config } from '../../config/config';
import { checkAftermath } from '../../db/margin/aftermath';
import { checkProtection } from '../../db/order-groups/protection';
import { wakeByCorrections, wakeByFunds } from '../../db/order-groups/wakes';
import { inTransaction } from '../../db/transaction';
import type { Lifecycle } from '../../platform/lifecycle';
import { openPool, WHILE_IN_TURN } from '../shared/process-resources';
import { startTask, type TaskParts } from './start-task';

/**
 * Starts to compare positions with their stops, and to wake the brackets that get a position back. It has its own connection, so it also
 * works while the workers have none left.
 */
export function startProtectionCheck(
  lifecycle: Lifecycle,
  parts: TaskParts & { readonly config: Config },
): void {
  const { config, logger } = parts;
  const pool = openPool(lifecycle, config, logger, 'tekil protection check', { size: 1, ...WHILE_IN_TURN });
  startTask(lifecycle, parts, 'protection', async () => {
    await checkProtection(pool, config.VENUE_ANSWER_TIMEOUT_MS);
    await checkAftermath(pool, config.VENUE_ANSWER_TIMEOUT_MS);
    await inTransaction(pool, wakeByCorrections, { readsByKey: true });
    await inTransaction(pool, wakeByFunds, { readsByKey: true });
  });
}
