import type { Config } from '../../config/config';
import { hasPursuedDifference } from '../../db/order-checks/answers';
import { listCheckedOrders, listingPauseMs, type CheckedVenue } from '../../db/order-checks/checked-orders';
import { takeCheckTurn } from '../../db/order-checks/turn';
import { countUnanswered } from '../../db/order-checks/views';
import type { Pool } from '../../db/pool';
import { createNameFinder } from '../../db/trading/instrument-names';
import { messageOf } from '../../contracts/venue-command';
import { DEFAULT_CHECKS_PER_MINUTE } from '../../domain/order-checks';
import { MAIN_VENUE } from '../../domain/venue';
import type { VenueCommandProducer } from '../../kafka/venue-commands';
import { repairsOf, type Load } from './repairs';
import { defineTask, type TaskParts } from './task';

/** An adapter that is behind drops a check instead of catching up. */
const VALID_FOR_MS = 5_000;

interface CheckParts extends TaskParts {
  readonly pool: Pool;
  readonly producer: Pick<VenueCommandProducer, 'publish'>;
  readonly load: Load;
}

export const orderChecks = defineTask({
  process: 'order-worker',
  work: 'check open orders with their venue',
  pauseMs: 1_000,
  maxPauseMs: 4_000,
  alert: 'ticket',
  venues: (config) => [MAIN_VENUE, ...(config.VENUES ?? [])].filter((venue) => rateOf(venue, config) > 0),
  create: (parts) => {
    const { venue, config } = parts;
    const checked = { venue, perMinute: rateOf(venue, config), intervalMs: config.VENUE_CHECK_INTERVAL_MS };
    return createCheckTurn({ ...parts, load: repairsOf(parts) }, checked);
  },
});

function rateOf(venue: string, { VENUE_CHECKS: rates = [] }: Config): number {
  return rates.find((rate) => rate.venue === venue)?.perMinute ?? DEFAULT_CHECKS_PER_MINUTE;
}

export function createCheckTurn(
  { pool, producer, load, metrics, logger }: CheckParts,
  checked: CheckedVenue,
): () => Promise<void> {
  const { venue, intervalMs } = checked;
  const findInstruments = createNameFinder(pool);
  let listAtMs = 0;
  return async () => {
    if (performance.now() >= listAtMs) {
      await listCheckedOrders(pool, checked);
      metrics.uncheckedOrders.set({ venue }, await countUnanswered(pool, checked));
      listAtMs = performance.now() + listingPauseMs(intervalMs);
    }
    // A report that seems lost may wait in Temporal. Checks that agree don't ask it.
    if (load.hasTimedOut() || ((await hasPursuedDifference(pool, venue)) && (await load.isBehind()))) return;
    const { checks, requested } = await takeCheckTurn(pool, checked);
    for (const order of requested)
      logger.warn(order, "the venue's answer differs from the books; its reports are requested");
    metrics.orderChecks.inc({ venue, result: 'requested' }, requested.length);
    const sendBy = new Date(Date.now() + VALID_FOR_MS).toISOString();
    const sending = checks.map(async (order) => {
      const fields = messageOf({ ...order, command: 'STATUS_REQUEST', sendBy });
      await producer.publish(
        { ...fields, command: 'CHECK' },
        await findInstruments(order.symbol),
        order.route,
      );
      metrics.orderChecks.inc({ venue, result: 'sent' });
    });
    await Promise.all(sending);
  };
}
