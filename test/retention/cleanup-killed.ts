import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { WorkflowHandle } from '@temporalio/client';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { maintenanceTaskQueue } from '../../src/temporal/schedules';
import type { dedupCleanupWorkflow } from '../../workflows';
import { countProcessedEvents, insertProcessedEvents, WINDOW_MS } from './dedup-rows';
import { startSystem, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

const HOUR_MS = 3_600_000;
/** Shorter than the default, so that the server soon notices the killed process. */
const HEARTBEAT_TIMEOUT_MS = 5_000;
const NOTICED_WITHIN_MS = 60_000;
const TEST_TIMEOUT_MS = 180_000;

/** Where the process can die, and how many rows are left then. */
const LEFT_AT = { 'in-a-batch': 900, 'between-batches': 800 };

const startCleanupSystem = (): Promise<TestSystem> =>
  startSystem({ services: [], env: { DEDUP_PURGE_BATCH_ROWS: '100' } });

const startCleanup = (
  { client }: OperatorClient,
  { taskQueue }: TestSystem,
): Promise<WorkflowHandle<typeof dedupCleanupWorkflow>> =>
  client.workflow.start<typeof dedupCleanupWorkflow>('dedupCleanupWorkflow', {
    taskQueue: maintenanceTaskQueue(taskQueue),
    workflowId: `cleanup-${randomUUID()}`,
    args: [{ heartbeatTimeoutMs: HEARTBEAT_TIMEOUT_MS, retryIntervalMs: 100 }],
  });

/** Tests that another process continues a cleanup if its own is killed at this point. */
export function testKilledCleanup(point: keyof typeof LEFT_AT): void {
  test(
    `a cleanup whose process is killed ${point.replaceAll('-', ' ')} continues in another one`,
    async () => {
      const operator = await temporalClient();
      const system = await startCleanupSystem();
      try {
        const { pool } = system.database;
        await insertProcessedEvents(pool, 1_000, WINDOW_MS);
        const fresh = await insertProcessedEvents(pool, 50, WINDOW_MS - HOUR_MS);
        const doomed = await system.start(
          'order-worker',
          { TEKIL_TEST_KILL_POINT: point },
          'test/support/crashing/killed-cleanup-worker.ts',
        );
        const handle = await startCleanup(operator, system);
        expect(await doomed.exited).toBe('SIGKILL');
        // Otherwise Temporal would offer the next workflow task only to the killed process for 10 seconds.
        await operator.client.workflowService.resetStickyTaskQueue({
          namespace: 'default',
          execution: { workflowId: handle.workflowId },
        });
        // Exactly the committed batches are deleted.
        const left = LEFT_AT[point];
        expect(await countProcessedEvents(pool)).toBe(left + 50);
        const replacement = await system.start('order-worker');
        expect(await handle.result()).toMatchObject({ stopped: 'done' });
        expect(await countProcessedEvents(pool)).toBe(50);
        expect(await countProcessedEvents(pool, fresh)).toBe(50);
        const purged = { table: 'processed_events' };
        expect(await replacement.metric('tekil_dedup_rows_purged_total', purged)).toBe(left);
      } finally {
        await operator.close();
        await system.stop();
      }
    },
    TEST_TIMEOUT_MS,
  );
}

/** Tests that a cleanup continues after an outage of its database. It kills the server, so it starts one of its own. */
export function testCleanupInOutage(): void {
  test(
    'a cleanup continues when its database is back after an outage',
    async () => {
      const dataDir = mkdtempSync(join(tmpdir(), 'tekil-fault-'));
      let postgres: PostgresServer = await startPostgres({ dataDir, durable: false });
      const { port } = postgres;
      process.env['DATABASE_URL'] = postgres.url;
      const operator = await temporalClient();
      const system = await startCleanupSystem();
      try {
        const { pool } = system.database;
        await insertProcessedEvents(pool, 3_000, WINDOW_MS);
        await system.start('order-worker', { DEDUP_PURGE_PAUSE_MS: '200' });
        const handle = await startCleanup(operator, system);
        await waitFor('the first batches', async () => (await countProcessedEvents(pool)) < 2_900);
        await postgres.kill();
        const attempts = async (): Promise<number> =>
          (await handle.describe()).raw.pendingActivities?.[0]?.attempt ?? 0;
        await waitFor('a failed attempt', async () => (await attempts()) > 1, NOTICED_WITHIN_MS);
        postgres = await startPostgres({ dataDir, durable: false, port });
        const result = await handle.result();
        expect(result.stopped).toBe('done');
        expect(await countProcessedEvents(pool)).toBe(0);
        // The count continues from the last heartbeat, so no row is counted twice.
        expect(result.tables[0]!.rows).toBeLessThanOrEqual(3_000);
        expect(result.tables[0]!.rows).toBeGreaterThan(2_000);
      } finally {
        await operator.close();
        await system.stop();
        await postgres.stop();
        rmSync(dataDir, { recursive: true, force: true });
      }
    },
    TEST_TIMEOUT_MS,
  );
}
