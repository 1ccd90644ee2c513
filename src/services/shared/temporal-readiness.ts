import type { Config } from '../../config/config';
import { announceReach, isReachedByAny } from '../../db/temporal-reach';
import { failureOf, type Checks } from '../../platform/admin-server';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import { repeat } from '../../platform/repeat';
import { databaseCheck, poolOf } from './process-resources';

const CHECK_INTERVAL_MS = 2_000;

/**
 * Starts the readiness checks of a process behind a load balancer. They have a connection of their own: load fills the main pools of
 * all processes at once, and cancels would then reach none.
 *
 * `temporal` fails while this process can't reach Temporal and another one of its program can. If none can, all stay
 * ready, because cancels and retries need no Temporal. Each announces its loss before it looks at the others, so the last one stays.
 * A process that isn't ready for lack of its database doesn't count.
 */
export function startTemporalReadiness(
  lifecycle: Lifecycle,
  { config, logger }: { readonly config: Config; readonly logger: Logger },
  program: 'order-api' | 'console',
  checkTemporal: () => Promise<void>,
): Record<'database' | 'temporal', Checks[string]> {
  const pool = poolOf({ lifecycle, config, logger }, `${program} readiness`);
  const checkDatabase = databaseCheck(pool);
  let isOtherBetter = false;
  const watch = repeat(async () => {
    const isReached = await checkTemporal().then(
      () => true,
      () => false,
    );
    try {
      await announceReach(pool, program, isReached && (await failureOf(checkDatabase)) === undefined);
      isOtherBetter = !isReached && (await isReachedByAny(pool, program));
    } catch (error) {
      // The check of the database reports it.
      logger.debug({ err: error }, 'could not compare with the other processes');
      isOtherBetter = false;
    }
  }, CHECK_INTERVAL_MS);
  lifecycle.started('comparison with the other processes', () => watch.stop());
  const temporal = (): Promise<void> =>
    isOtherBetter
      ? Promise.reject(new Error(`it does not answer, but another ${program} reaches it`))
      : Promise.resolve();
  return { database: checkDatabase, temporal };
}
