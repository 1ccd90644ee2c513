import { setTimeout as pause } from 'node:timers/promises';
import type { Config } from '../../config/config';
import { messageOf } from '../../contracts/venue-command';
import { isolateAtOnce } from '../../db/isolation';
import {
  cancelExpiredOrders,
  CANCELS_PER_BATCH,
  forgetSettledCancels,
  hastenCancels,
  markCancelsPublished,
  repeatEarlyCancels,
  takeCancelsForWorkflows,
  takeUnpublishedCancels,
  type UnpublishedCancel,
} from '../../db/orders/cancels';
import { sweepDueMassCancels } from '../../db/orders/mass-cancels';
import type { Pool } from '../../db/pool';
import { createNameFinder } from '../../db/trading/instrument-names';
import { PATIENT_WINDOW_MS } from '../../domain/command-ledger';
import { venueOf } from '../../domain/venue';
import type { OutgoingCommand, VenueCommandProducer } from '../../kafka/venue-commands';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import type { OrderWorkflows } from '../../temporal/interfaces';
import { openPool } from '../shared/process-resources';
import { createBatchPublisher, type BatchPublisher } from './batch-publisher';
import { endCancelledOrders } from './cancelled-orders';
import { startTask } from './start-task';

/** While the books are behind, overdue cancels only wait. Each look at thousands of them would take time from the books. */
const BACKLOG_PAUSE_MS = 2_000;
const POOL_SIZE = 3;
const PARALLEL_WORKFLOWS = 16;
/** Maximum number of batches in one turn of a loop, so that the process can stop in between. */
const MAX_BATCHES = 40;

export interface CancelPublisherParts {
  readonly config: Config;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly producer: Pick<VenueCommandProducer, 'publish' | 'isTopicDown'>;
}

export interface CancelPublisher {
  /** Publishes the recorded cancels now. Rejects if some of them have to wait. */
  readonly publish: () => Promise<void>;
  /** Starts to hand cancels to the workflows of their orders. Nothing else needs Temporal. */
  readonly followUp: (workflows: Pick<OrderWorkflows, 'requestCancel'>) => void;
}

/** Starts to record the cancels of expiries and mass cancels, and to publish all that are recorded. */
export function startCancelPublisher(lifecycle: Lifecycle, parts: CancelPublisherParts): CancelPublisher {
  const { config, logger } = parts;
  // Its connections are its own, so that no cancel waits for those of new orders.
  const pool = openPool(lifecycle, config, logger, 'tekil cancels', {
    size: POOL_SIZE,
    kept: 1,
    readsByKey: true,
  });
  const { publish, turn, drain } = createCancelPublisher(pool, parts);
  lifecycle.started('cancels on their way', drain);
  // The next turn tries again, and reports a failure.
  const publishMeanwhile = (): void => void publish().catch(() => undefined);
  startTask(lifecycle, parts, 'mass_cancels', () => sweepDueMassCancels(pool, publishMeanwhile));
  startTask(lifecycle, parts, 'expiries', () => cancelAllExpired(pool, publishMeanwhile));
  startTask(lifecycle, parts, 'cancels', turn);
  return {
    publish,
    followUp: (workflows) => {
      startTask(lifecycle, parts, 'cancel_follow_ups', async () => {
        await repeatEarlyCancels(pool);
        await handToWorkflows(pool, workflows, config.VENUE_ANSWER_TIMEOUT_MS);
      });
      startTask(lifecycle, parts, 'cancelled_orders', (stopping) =>
        endCancelledOrders(pool, workflows, stopping),
      );
    },
  };
}

async function cancelAllExpired(pool: Pool, onRecorded: () => void): Promise<void> {
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    if ((await cancelExpiredOrders(pool)) === 0) return;
    onRecorded();
  }
}

function createCancelPublisher(pool: Pool, { config, producer }: CancelPublisherParts): BatchPublisher {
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
  return createBatchPublisher(producer, {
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
}

/** A workflow that can't be reached holds up no other, and is told again later. */
async function handToWorkflows(
  pool: Pool,
  workflows: Pick<OrderWorkflows, 'requestCancel'>,
  answerTimeoutMs: number,
): Promise<void> {
  if (!(await forgetSettledCancels(pool, answerTimeoutMs))) return;
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    const cancels = await takeCancelsForWorkflows(pool, PARALLEL_WORKFLOWS, answerTimeoutMs);
    if (batch === 0 && cancels.length === 0) return pause(BACKLOG_PAUSE_MS);
    await isolateAtOnce(pool, 'cancel_follow_ups', cancels, ({ attempt, ...key }) =>
      workflows.requestCancel(key, attempt, undefined),
    );
    if (cancels.length < PARALLEL_WORKFLOWS) return;
  }
}
