import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { Client } from '@temporalio/client';
import { NativeConnection } from '@temporalio/worker';
import type { MaintenanceActivities, MaintenanceDependencies } from '../../activities';
import type { Pool } from '../../src/db/pool';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createMaintenanceWorker } from '../../src/temporal/maintenance-worker';
import { workflowBundlePath } from '../../src/temporal/worker';
import { aTopic } from '../retention/dedup-rows';
import { serverAddress } from '../support/environment';
import { aPlan } from '../retention/purging';
import { provideRuntime, runningWorkers } from '../support/test-worker';

/** A client of a real Temporal server, and workers of the scheduled workflows on a task queue of their own. */
export interface MaintenanceHarness {
  readonly client: Client;
  readonly taskQueue: string;
  startWorker(activities: Partial<MaintenanceActivities>): Promise<{ readonly stop: () => Promise<void> }>;
  /** Stops all workers that are still running. */
  stopWorkers(): Promise<void>;
  close(): Promise<void>;
}

export async function connectMaintenance(): Promise<MaintenanceHarness> {
  provideRuntime();
  const connection = await NativeConnection.connect({ address: serverAddress('TEMPORAL_ADDRESS') });
  const taskQueue = `test-maintenance-${randomUUID()}`;
  const workers = runningWorkers();
  return {
    client: new Client({ connection }),
    taskQueue,
    startWorker: async (activities) => {
      const worker = await createMaintenanceWorker({
        connection,
        namespace: 'default',
        taskQueue,
        workflowBundlePath: workflowBundlePath(),
        activities: activities as MaintenanceActivities,
        metrics: createMetrics(),
        shutdownGraceMs: 500,
        shutdownForceMs: 5_000,
      });
      return workers.run(worker);
    },
    stopWorkers: workers.stopAll,
    close: () => connection.close(),
  };
}

/** What the activities are made of, on a broker that keeps messages for seven days. */
export function maintenanceDependencies(
  pool: Pool,
  change: Partial<MaintenanceDependencies> = {},
): MaintenanceDependencies {
  return {
    pool,
    metrics: createMetrics(),
    logger: silentLogger(),
    readRetention: () => Promise.resolve([aTopic('executions'), aTopic('executions.dlq')]),
    session: { lockTimeoutMs: 500, statementTimeoutMs: 5_000 },
    plan: aPlan(),
    pagePositions: 500,
    tradingDayEnd: { minuteOfDay: 17 * 60, timeZone: 'America/New_York' },
    findForciblyEndedRuns: () => Readable.from([]),
    deliver: () => Promise.resolve(),
    ...change,
  };
}
