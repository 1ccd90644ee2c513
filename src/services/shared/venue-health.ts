import type { Config } from '../../config/config';
import { recordVenueHealth } from '../../db/venues/venues';
import { UNCHECKED, withHealthCheck } from '../../domain/venue';
import { TRADING_CHECK_HEADER } from '../../platform/admin-server';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { repeat } from '../../platform/repeat';
import { openPool } from './process-resources';

const CHECK_INTERVAL_MS = 1_000;
const CHECK_TIMEOUT_MS = 2_000;

/** Checks the readiness addresses of the venues, and stores the results for the statement that accepts orders. */
export function startVenueHealth(
  lifecycle: Lifecycle,
  config: Config,
  metrics: Metrics,
  logger: Logger,
  intervalMs = CHECK_INTERVAL_MS,
): void {
  const addresses = config.VENUE_HEALTH_URLS;
  if (addresses === undefined) return;
  const pool = openPool(lifecycle, config, logger, 'tekil venue health', { size: 1 });
  for (const venue of new Set(addresses.map((each) => each.venue))) {
    const urls = addresses.filter((each) => each.venue === venue).map(({ url }) => url);
    let health = UNCHECKED;
    const checks = repeat(async () => {
      const wasUp = health.isUp;
      const faults = await Promise.all(urls.map(findFault));
      health = withHealthCheck(health, faults.includes(undefined));
      const { isUp } = health;
      if (isUp === undefined) return;
      metrics.venueUp.set({ venue }, Number(isUp));
      if (isUp && wasUp !== true) logger.info({ venue }, 'the venue is up');
      if (!isUp && wasUp !== false)
        logger.warn({ venue, faults }, 'the venue is down and gets no new orders');
      await recordVenueHealth(pool, venue, isUp).catch((error: unknown) => {
        logger.warn({ err: error, venue }, 'could not store the health of the venue; will retry');
      });
    }, intervalMs);
    lifecycle.started(`health checks of ${venue}`, checks.stop);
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
