import { recordVenueHealth } from '../../db/venues/venues';
import { UNCHECKED, withHealthCheck } from '../../domain/venue';
import { TRADING_CHECK_HEADER } from '../../platform/admin-server';
import { defineTask } from './task';

const CHECK_TIMEOUT_MS = 2_000;

/** Checks the readiness addresses of a venue, and stores the result for the statement that accepts orders. */
export const venueHealth = defineTask({
  process: 'order-worker',
  pool: 'venue health',
  work: 'store the health of a venue',
  pauseMs: 1_000,
  alert: 'ticket',
  venues: ({ VENUE_HEALTH_URLS: addresses = [] }) => addresses.map(({ venue }) => venue),
  create: ({ config, metrics, logger, pool, venue }) => {
    const urls = (config.VENUE_HEALTH_URLS ?? []).flatMap((each) => (each.venue === venue ? each.url : []));
    let health = UNCHECKED;
    return async () => {
      const wasUp = health.isUp;
      const faults = await Promise.all(urls.map(findFault));
      health = withHealthCheck(health, faults.includes(undefined));
      const { isUp } = health;
      if (isUp === undefined) return;
      metrics.venueUp.set({ venue }, Number(isUp));
      if (isUp && wasUp !== true) logger.info('the venue is up');
      if (!isUp && wasUp !== false) logger.warn({ faults }, 'the venue is down and gets no new orders');
      await recordVenueHealth(pool, venue, isUp);
    };
  },
});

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
