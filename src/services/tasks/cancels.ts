import { WORK } from '../../db/due-work';
import { cancelExpiredOrders } from '../../db/orders/expired-orders';
import { MASS_CANCELS, sweepDueMassCancels } from '../../db/orders/mass-cancels';
import { inBatches } from '../../platform/repeat';
import { cancelPublisherOf } from './outbox';
import { defineTask, type SendingParts } from './task';

const MAX_BATCHES = 40;

/** The next turn of the publisher tries again, and reports a failure. */
function publishMeanwhile(parts: SendingParts): void {
  void Promise.allSettled([cancelPublisherOf(parts).publish()]);
}

const CANCELLING = { process: 'worker at once', pool: 'cancels', pauseMs: 200, alert: 'page' } as const;

export const massCancels = defineTask({
  ...CANCELLING,
  work: 'record the cancels of cancel-all',
  awaits: [MASS_CANCELS.hasWork],
  run: (parts) =>
    sweepDueMassCancels(parts.pool, () => {
      publishMeanwhile(parts);
    }),
});

export const expiries = defineTask({
  ...CANCELLING,
  work: 'cancel expired orders',
  maxPauseMs: 1_000,
  awaits: [WORK.expiries],
  run: (parts) =>
    inBatches(MAX_BATCHES, async () => {
      if ((await cancelExpiredOrders(parts.pool)) === 0) return false;
      publishMeanwhile(parts);
      return true;
    }),
});
