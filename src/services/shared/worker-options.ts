import { workflowBundlePath, type WorkerParts } from '../../temporal/worker';
import type { TemporalParts } from '../tasks/task';

type CommonOptions = Omit<WorkerParts<object>, 'taskQueue' | 'activities'>;

export function workerOptionsOf({ config, temporal, metrics }: TemporalParts): CommonOptions {
  return {
    connection: temporal.connection,
    dataConverter: temporal.dataConverter,
    namespace: config.TEMPORAL_NAMESPACE,
    workflowBundlePath: config.WORKFLOW_BUNDLE_PATH ?? workflowBundlePath(),
    sandbox: config.WORKFLOW_SANDBOX,
    metrics,
    shutdownGraceMs: config.WORKER_SHUTDOWN_GRACE_MS,
    shutdownForceMs: config.WORKER_SHUTDOWN_FORCE_MS,
  };
}
