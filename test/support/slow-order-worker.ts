import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { activityInfo } from '@temporalio/activity';
import type * as Service from '../../src/services/order-worker';
import { waitFor } from './wait-for';

/**
 * Runs the order-worker of the checkout TEKIL_TEST_CHECKOUT on slow servers. Kafka acknowledges a replacement only during the order's
 * next booking, and that booking outlives a short workflow task.
 */

/** Below the time limit of a local activity. */
const BOOKING_MS = 1_750;
/** Below the time limit of `sendToVenue`. */
const ACKNOWLEDGEMENT_MS = 2_500;

const program = join(process.env['TEKIL_TEST_CHECKOUT']!, 'dist', 'src', 'services', 'order-worker.js');
const { runOrderWorker } = createRequire(__filename)(program) as typeof Service;

/** The workflows whose replacement waits for a booking. */
const replacing = new Set<string>();
const workflowId = (): string => activityInfo().workflowExecution!.workflowId;

void runOrderWorker((deps) => ({
  ...deps,
  publishCommand: async (command, instruments, route) => {
    const id = workflowId();
    if (command.command === 'REPLACE') replacing.add(id);
    await deps.publishCommand(command, instruments, route);
    await waitFor('a booking', () => !replacing.has(id), ACKNOWLEDGEMENT_MS).catch(() =>
      replacing.delete(id),
    );
  },
  applyExecutionsHooks: {
    afterCommit: async () => {
      if (replacing.delete(workflowId())) await sleep(BOOKING_MS);
    },
  },
}));
