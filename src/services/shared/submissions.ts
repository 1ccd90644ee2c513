import { createSubmissionActivities } from '../../../activities';
import type { Config } from '../../config/config';
import type { AppDeps } from '../../http/dependencies';
import { createSubmissions } from '../../http/orders/submissions';
import type { Lifecycle } from '../../platform/lifecycle';
import { ParentCancels } from '../../temporal/parent-cancels';
import { createSubmissionWorker } from '../../temporal/submission-worker';
import { runWorker, workflowBundlePath } from '../../temporal/worker';
import type { TemporalWorkerConnection } from '../../temporal/worker-connection';
import { submissionWakesOf } from '../tasks/submission-wakes';

interface SubmissionParts {
  readonly config: Config;
  readonly temporal: TemporalWorkerConnection;
  /** The parts of the HTTP routes. Both ways in share them, and so their limits. */
  readonly api: AppDeps;
}

/** Starts the worker of the public workflows, unless no account may use them. Calls `fail` if it ends unexpectedly. */
export async function startSubmissions(
  lifecycle: Lifecycle,
  parts: SubmissionParts,
  fail: (error: unknown) => void,
): Promise<void> {
  const { config, temporal, api } = parts;
  const accounts = config.TEMPORAL_SUBMISSION_ACCOUNTS;
  if (accounts.length === 0) return;
  const { pool, metrics, logger } = api;
  const { wakeAtEnd } = submissionWakesOf({ lifecycle, config, mainPool: pool, metrics, logger, temporal });
  const parentCancels = new ParentCancels(temporal.client, config.TEMPORAL_RPC_TIMEOUT_MS, logger);
  const options = {
    connection: temporal.connection,
    dataConverter: temporal.dataConverter,
    namespace: config.TEMPORAL_NAMESPACE,
    taskQueue: config.TEMPORAL_SUBMISSION_TASK_QUEUE,
    workflowBundlePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath(),
    sandbox: config.WORKFLOW_SANDBOX,
    activities: createSubmissionActivities({ ...createSubmissions(api, accounts), wakeAtEnd, parentCancels }),
    metrics: api.metrics,
    shutdownGraceMs: config.WORKER_SHUTDOWN_GRACE_MS,
    shutdownForceMs: config.WORKER_SHUTDOWN_FORCE_MS,
  };
  const { TEMPORAL_NEXUS_ACCOUNTS: pairs, TEMPORAL_RPC_TIMEOUT_MS: rpcTimeoutMs } = config;
  const nexus = pairs.length === 0 ? undefined : { pairs, rpcTimeoutMs };
  const running = runWorker(await createSubmissionWorker(options, accounts.length, nexus), fail);
  lifecycle.started('submission worker', () => running.stop());
}
