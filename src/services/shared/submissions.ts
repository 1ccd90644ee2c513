import { createSubmissionActivities } from '../../../activities';
import type { AppDeps } from '../../http/dependencies';
import { createSubmissions } from '../../http/orders/submissions';
import { ParentCancels } from '../../temporal/parent-cancels';
import { createSubmissionWorker } from '../../temporal/submission-worker';
import { runWorker } from '../../temporal/worker';
import { submissionWakesOf } from '../tasks/submission-wakes';
import type { TemporalParts } from '../tasks/task';
import { workerOptionsOf } from './worker-options';

/**
 * Starts the worker of the public workflows, unless no account may use them. Calls `fail` if it ends unexpectedly.
 * @param api the parts of the HTTP routes. Both ways in share them, and so their limits
 */
export async function startSubmissions(
  parts: TemporalParts,
  api: AppDeps,
  fail: (error: unknown) => void,
): Promise<void> {
  const { lifecycle, config, temporal, logger } = parts;
  const accounts = config.TEMPORAL_SUBMISSION_ACCOUNTS;
  if (accounts.length === 0) return;
  const { wakeAtEnd } = submissionWakesOf(parts);
  const parentCancels = new ParentCancels(temporal.client, config.TEMPORAL_RPC_TIMEOUT_MS, logger);
  const options = {
    ...workerOptionsOf(parts),
    taskQueue: config.TEMPORAL_SUBMISSION_TASK_QUEUE,
    activities: createSubmissionActivities({ ...createSubmissions(api, accounts), wakeAtEnd, parentCancels }),
  };
  const { TEMPORAL_NEXUS_ACCOUNTS: pairs, TEMPORAL_RPC_TIMEOUT_MS: rpcTimeoutMs } = config;
  const nexus = pairs.length === 0 ? undefined : { pairs, rpcTimeoutMs };
  const worker = await createSubmissionWorker(options, accounts.length, nexus);
  lifecycle.started('submission worker', runWorker(worker, fail).stop);
}
