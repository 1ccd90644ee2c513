import { createSubmissionActivities, type SubmissionDependencies } from '../../../activities';
import type { Config } from '../../config/config';
import type { FollowCommand } from '../../contracts/submissions';
import { listEnded } from '../../db/order-groups/ends';
import type { AppDeps } from '../../http/dependencies';
import { createSubmissions } from '../../http/orders/submissions';
import { settleWithin } from '../../platform/deadline';
import type { Lifecycle } from '../../platform/lifecycle';
import { startSampler } from '../../platform/sampler';
import { createSubmissionWorker, wakeSubmission } from '../../temporal/submission-worker';
import { runWorker, workflowBundlePath } from '../../temporal/worker';
import type { TemporalWorkerConnection } from '../../temporal/worker-connection';

const WAKE_INTERVAL_MS = 250;
/** Further workflows notice an end by their timers. */
const MAX_WATCHED = 5_000;
const PARALLEL_SIGNALS = 16;
/** How long a process that stops tries to hand its workflows over. */
const HANDOVER_MS = 1_000;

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
  const wakeAtEnd = startWakes(lifecycle, parts);
  const options = {
    connection: temporal.connection,
    dataConverter: temporal.dataConverter,
    namespace: config.TEMPORAL_NAMESPACE,
    taskQueue: config.TEMPORAL_SUBMISSION_TASK_QUEUE,
    workflowBundlePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath(),
    sandbox: config.WORKFLOW_SANDBOX,
    activities: createSubmissionActivities({ ...createSubmissions(api, accounts), wakeAtEnd }),
    metrics: api.metrics,
    shutdownGraceMs: config.WORKER_SHUTDOWN_GRACE_MS,
    shutdownForceMs: config.WORKER_SHUTDOWN_FORCE_MS,
  };
  const running = runWorker(await createSubmissionWorker(options, accounts.length), fail);
  lifecycle.started('submission worker', () => running.stop());
}

/**
 * Starts to signal the workflows whose order or group has ended. Each turn is one statement for all of them. The list is only in
 * memory, because a workflow that it loses still has its timer.
 */
function startWakes(
  lifecycle: Lifecycle,
  { config, temporal, api: { pool, metrics, logger } }: SubmissionParts,
): SubmissionDependencies['wakeAtEnd'] {
  const watched = new Map<string, FollowCommand['awaited']>();
  const wake = async (workflowId: string): Promise<void> => {
    const awaited = watched.get(workflowId);
    await wakeSubmission(temporal.client, config.TEMPORAL_RPC_TIMEOUT_MS, workflowId);
    // The workflow may have looked already, and found its order open again.
    if (watched.get(workflowId) === awaited) watched.delete(workflowId);
  };
  const wakeAll = async (workflowIds: readonly string[]): Promise<void> => {
    for (let at = 0; at < workflowIds.length; at += PARALLEL_SIGNALS)
      await Promise.all(workflowIds.slice(at, at + PARALLEL_SIGNALS).map(wake));
  };
  const take = async (): Promise<void> => {
    if (watched.size > 0) await wakeAll(await listEnded(pool, watched));
  };
  const sample = { name: 'submission_wakes', take, forget: () => undefined };
  const sampler = startSampler([sample], WAKE_INTERVAL_MS, metrics, logger);
  lifecycle.started('submission wakes', async () => {
    await sampler.stop();
    // Their next look puts them on the list of another process.
    await settleWithin(wakeAll([...watched.keys()]), HANDOVER_MS, () => undefined).catch(() => undefined);
  });
  return (workflowId, awaited) => {
    if (watched.size < MAX_WATCHED) watched.set(workflowId, awaited);
  };
}
