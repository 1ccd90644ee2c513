import type { Config } from '../../config/config';
import { hasPursuedDifference } from '../../db/order-checks/answers';
import { listCheckedOrders, listingPauseMs, type CheckedVenue } from '../../db/order-checks/checked-orders';
import { takeCheckTurn } from '../../db/order-checks/turn';
import { countUnanswered } from '../../db/order-checks/views';
import type { Pool } from '../../db/pool';
import { createNameFinder } from '../../db/trading/instrument-names';
import { messageOf } from '../../contracts/venue-command';
import type { VenueCommandProducer } from '../../kafka/venue-commands';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Load } from './repairs';
import { startTask, type TaskParts } from './start-task';

/** An adapter that is behind drops a check instead of catching up. */
const VALID_FOR_MS = 5_000;

interface CheckParts extends TaskParts {
  readonly config: Pick<Config, 'VENUE_CHECKS' | 'VENUE_CHECK_INTERVAL_MS'>;
  readonly pool: Pool;
  readonly producer: Pick<VenueCommandProducer, 'publish'>;
  readonly load: Load;
}

/** Starts to compare open orders with their venues. Each venue has its own loop. */
export function startOrderChecks(lifecycle: Lifecycle, parts: CheckParts): void {
  const { VENUE_CHECKS: rates = [], VENUE_CHECK_INTERVAL_MS: intervalMs } = parts.config;
  for (const rate of rates.filter(({ perMinute }) => perMinute > 0)) {
    const own = { ...parts, logger: parts.logger.child({ venue: rate.venue }) };
    startTask(lifecycle, own, 'order_checks', createCheckTurn(own, { ...rate, intervalMs }));
  }
}

export function createCheckTurn(
  { pool, producer, load, metrics, logger }: Omit<CheckParts, 'config'>,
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
