import type { Config } from '../../config/config';
import { recordVenueHealth } from '../../db/venues/venues';
import { UNCHECKED, withHealthCheck } from '../../domain/venue';
import { TRADING_CHECK_HEADER } from '../../platform/admin-server';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { openPool } from '../shared/process-resources';
import { startTask } from './start-task';
import { TASKS } from './task-list';

const CHECK_TIMEOUT_MS = 2_000;

/** Checks the readiness addresses of the venues, and stores the results for the statement that accepts orders. */
export function startVenueHealth(
  lifecycle: Lifecycle,
  config: Config,
  metrics: Metrics,
  logger: Logger,
  pauseMs: number = TASKS.venue_health.pauseMs,
): void {
  const addresses = config.VENUE_HEALTH_URLS;
  if (addresses === undefined) return;
  const pool = openPool(lifecycle, config, logger, 'tekil venue health', { size: 1 });
  for (const venue of new Set(addresses.map((each) => each.venue))) {
    const urls = addresses.filter((each) => each.venue === venue).map(({ url }) => url);
    let health = UNCHECKED;
    const check = async (): Promise<void> => {
      const wasUp = health.isUp;
      const faults = await Promise.all(urls.map(findFault));
      health = withHealthCheck(health, faults.includes(undefined));
      const { isUp } = health;
      if (isUp === undefined) return;
      metrics.venueUp.set({ venue }, Number(isUp));
      if (isUp && wasUp !== true) logger.info({ venue }, 'the venue is up');
      if (!isUp && wasUp !== false)
        logger.warn({ venue, faults }, 'the venue is down and gets no new orders');
      await recordVenueHealth(pool, venue, isUp);
    };
    const parts = { metrics, logger: logger.child({ venue }) };
    startTask(lifecycle, parts, 'venue_health', check, { ...TASKS.venue_health, pauseMs });
  }
}

/** Returns undefined if the adapter is ready. */
async function findFault(url: string): Promise<string | undefined> {
  try {
    const response = await fetch(url, {
      headers: { [TRADING_CHECK_HEADER]: '1' },
      redirect: 'manual',
      signal: AbortSignal.timeout(CHECK_TIMEOUT_MS),
    });
    await response.body?.cancel();
    return response.ok ? undefined : `status ${response.status}`;
  } catch (error) {
    const { cause } = error as Error;
    return String(cause instanceof Error ? cause : error);
  }
}
