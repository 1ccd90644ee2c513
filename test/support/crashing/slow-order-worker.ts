import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { activityInfo } from '@temporalio/activity';
import type * as Service from '../../../src/services/order-worker';
import { waitFor } from '../wait-for';

/**
 * Runs the order-worker of the checkout TEKIL_TEST_CHECKOUT on slow servers. Kafka acknowledges a replacement only during the order's
 * next booking, and that booking outlives a workflow task.
 */

/** The SDK begins another task after 80 % of the default time limit, 4 s. The booking has to end well after that. */
const BOOKING_MS = 4_700;
const LOCAL_TIMEOUT_MS = 6_000;
/** Below the time limit of `sendToVenue`. */
const ACKNOWLEDGEMENT_MS = 2_500;

const build = join(process.env['TEKIL_TEST_CHECKOUT']!, 'dist');

// After 0.4.0, only a series of local activities can outlive a task. That takes 1,001 fills, so here a single one may.
const folder = mkdtempSync(join(tmpdir(), 'tekil-slow-'));
const code = readFileSync(join(build, 'workflow-bundle.js'), 'utf8')
  .replace(/(?<=LOCAL_SHARE_OF_TASK = )[\d.]+/, '2')
  .replace(/(?<=LOCAL_TIMEOUT_MS = )[\d_]+/, String(LOCAL_TIMEOUT_MS));
process.env['WORKFLOW_BUNDLE_PATH'] = join(folder, 'bundle.js');
writeFileSync(join(folder, 'bundle.js'), code);
process.on('exit', () => {
  rmSync(folder, { recursive: true });
});

const program = join(build, 'src', 'services', 'order-worker.js');
const { runOrderWorker } = createRequire(__filename)(program) as typeof Service;

/** The workflows whose replacement waits for a booking. */
const replacing = new Set<string>();
const workflowId = (): string => activityInfo().workflowExecution!.workflowId;

void runOrderWorker((deps) => ({
  ...deps,
  publishCommand: async (command, ...rest) => {
    const id = workflowId();
    if (command.command === 'REPLACE') replacing.add(id);
    await deps.publishCommand(command, ...rest);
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
