import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '../../contracts/venue-command';
import { WORK } from '../../db/due-work';
import {
  CANCEL_HAND_OVERS,
  CANCEL_OUTBOX,
  CANCELS_PER_BATCH,
  forgetSettledCancels,
  hastenCancels,
  markCancelsPublished,
  repeatEarlyCancels,
  takeCancelsForWorkflows,
  takeUnpublishedCancels,
  type UnpublishedCancel,
} from '../../db/orders/cancels';
import { cancelExpiredOrders } from '../../db/orders/expired-orders';
import { MASS_CANCELS, sweepDueMassCancels } from '../../db/orders/mass-cancels';
import { createNameFinder } from '../../db/trading/instrument-names';
import { PATIENT_WINDOW_MS } from '../../domain/command-ledger';
import { venueOf } from '../../domain/venue';
import type { OutgoingCommand } from '../../kafka/venue-commands';
import { perLifecycle } from '../../platform/lifecycle';
import { inBatches } from '../../platform/repeat';
import { connectOrderWorkflows } from '../shared/order-workflows';
import { poolOf } from '../shared/process-resources';
import { createBatchPublisher, type BatchPublisher } from './batch-publisher';
import { defineTask, type SendingParts } from './task';
import { workThrough } from './work-through';

/** While the books are behind, overdue cancels only wait. Each look at thousands of them would take time from the books. */
const BACKLOG_PAUSE_MS = 2_000;
const PARALLEL_WORKFLOWS = 16;
const MAX_BATCHES = 40;

/** The next turn of the publisher tries again, and reports a failure. */
function publishMeanwhile(parts: SendingParts): void {
  void Promise.allSettled([cancelPublisherOf(parts).publish()]);
}

const CANCELLING = { process: 'worker at once', pool: 'cancels', pauseMs: 200, alert: 'page' } as const;

export const cancels = defineTask({
  ...CANCELLING,
  work: 'publish cancels',
  awaits: [CANCEL_OUTBOX.hasWork],
  create: (parts) => cancelPublisherOf(parts).turn,
});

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

export const cancelFollowUps = defineTask({
  process: 'worker',
  pool: 'cancels',
  work: 'hand unanswered cancels to their workflows',
  pauseMs: 500,
  alert: 'page',
  awaits: [CANCEL_HAND_OVERS.hasWork, WORK.earlyCancels],
  create: ({ pool, mainPool, config, temporal }) => {
    const workflows = connectOrderWorkflows(config, temporal.client, mainPool);
    const { VENUE_ANSWER_TIMEOUT_MS: answerTimeoutMs } = config;
    return async () => {
      await repeatEarlyCancels(pool);
      if (!(await forgetSettledCancels(pool, answerTimeoutMs))) return;
      const hasTold = await workThrough(pool, 'cancel_follow_ups', {
        take: () => takeCancelsForWorkflows(pool, PARALLEL_WORKFLOWS, answerTimeoutMs),
        maxBatches: MAX_BATCHES,
        parallel: PARALLEL_WORKFLOWS,
        each: ({ attempt, ...key }) => workflows.requestCancel(key, attempt, undefined),
      });
      if (!hasTold) await pause(BACKLOG_PAUSE_MS);
    };
  },
});

/** The publisher of the outbox of cancels. */
export const cancelPublisherOf = perLifecycle((parts: SendingParts): BatchPublisher => {
  const { lifecycle, config, producer } = parts;
  const pool = poolOf(parts, 'cancels');
  const findInstruments = createNameFinder(pool);
  const rules = {
    sendableMs: config.ORDER_ACCEPT_WINDOW_MS + config.ORDER_SEND_WINDOW_MS,
    timeoutMs: config.KAFKA_PUBLISH_TIMEOUT_MS,
  };
  const commandOf = async ({ order, attempt }: UnpublishedCancel): Promise<OutgoingCommand> => {
    const sendBy = new Date(Date.now() + PATIENT_WINDOW_MS).toISOString();
    const command = messageOf({ command: 'CANCEL', attempt, sendBy, ...order });
    return { command, instruments: await findInstruments(order.symbol), route: order.route };
  };
  const publisher = createBatchPublisher(producer, {
    rowsPerBatch: CANCELS_PER_BATCH,
    maxBatches: MAX_BATCHES,
    take: () => takeUnpublishedCancels(pool, rules),
    commandsOf: (cancels) => Promise.all(cancels.map(commandOf)),
    markPublished: (cancels) => markCancelsPublished(pool, cancels, config.VENUE_ANSWER_TIMEOUT_MS),
    // A cancel that hasn't left needs no margin, and another process may reach its partition.
    markFailed: async (failed) => {
      const unsent = failed.flatMap(({ row, isCertain }) =>
        isCertain && !producer.isTopicDown(venueOf(row.order)) ? [row] : [],
      );
      if (unsent.length > 0) await hastenCancels(pool, unsent);
    },
  });
  lifecycle.started('cancels on their way', publisher.drain);
  return publisher;
});
