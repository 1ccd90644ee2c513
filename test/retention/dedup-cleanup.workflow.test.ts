// runs: system, waiting
import { randomUUID } from 'node:crypto';
import type { WorkflowFailedError, WorkflowHandle } from '@temporalio/client';
import type { ApplicationFailure } from '@temporalio/common';
import {
  createMaintenanceActivities,
  type MaintenanceActivities,
  type MaintenanceDependencies,
} from '../../activities';
import { openPurgeSession } from '../../src/db/retention/purge-session';
import { createMetrics } from '../../src/platform/metrics';
import type { dedupCleanupWorkflow } from '../../workflows';
import { aTopic, countProcessedEvents, DAY_MS, insertProcessedEvents, WINDOW_MS } from './dedup-rows';
import {
  connectMaintenance,
  maintenanceDependencies,
  type MaintenanceHarness,
} from '../temporal/maintenance-harness';
import { aPlan } from './purging';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

type Cleanup = WorkflowHandle<typeof dedupCleanupWorkflow>;

describe('the cleanup', () => {
  let database: TestDatabase;
  let harness: MaintenanceHarness;
  let worker: Awaited<ReturnType<MaintenanceHarness['startWorker']>>;
  let activities: MaintenanceActivities;
  beforeAll(async () => {
    harness = await connectMaintenance();
    worker = await startWorker();
  });
  beforeEach(async () => {
    database = await createTestDatabase();
  });
  afterEach(async () => {
    await database.drop();
  });
  afterAll(async () => {
    await worker.stop();
    await harness.close();
  });

  /** Creating a worker is slow, so the tests share one and only replace its activities. */
  const startWorker = () =>
    harness.startWorker({
      purgeDedupRows: () => activities.purgeDedupRows(),
      verifyPositions: (progress) => activities.verifyPositions(progress),
    });
  const useActivities = (change: Partial<MaintenanceDependencies> = {}): MaintenanceDependencies => {
    const deps = maintenanceDependencies(database.pool, change);
    activities = createMaintenanceActivities(deps);
    return deps;
  };
  const start = (): Promise<Cleanup> =>
    harness.client.workflow.start<typeof dedupCleanupWorkflow>('dedupCleanupWorkflow', {
      taskQueue: harness.taskQueue,
      workflowId: `cleanup-${randomUUID()}`,
      args: [{ retryIntervalMs: 100 }],
    });
  const run = async (change: Partial<MaintenanceDependencies> = {}) => {
    const deps = useActivities(change);
    return { deps, result: await (await start()).result() };
  };
  /** Waits until an attempt of the activity has failed with this message. */
  const attemptFailed = (handle: Cleanup, message: string): Promise<boolean> =>
    waitFor('a failed attempt', async () => {
      const { raw } = await handle.describe();
      return raw.pendingActivities?.[0]?.lastFailure?.message?.includes(message);
    });
  const metric = async (
    { metrics }: MaintenanceDependencies,
    name: 'dedupGuardRefusing' | 'dedupPurgeRuns' | 'dedupRowsPurged',
  ): Promise<unknown> =>
    (await metrics[name].get()).values.map(({ value, labels }) => ({ value, ...labels }));

  test('reports the deleted rows and why it stopped', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    const { result, deps } = await run();
    expect(result).toMatchObject({
      stopped: 'done',
      why: 'no expired rows are left',
      window: 'window 30 d, retention of executions 7 d, retention of executions.dlq 7 d',
      tables: [
        { table: 'processed_events', rows: 250, batches: 3 },
        { table: 'idempotency_keys', rows: 0, batches: 1 },
        { table: 'quote_minutes', rows: 0, batches: 1 },
        { table: 'publications', rows: 0, batches: 1 },
      ],
    });
    expect(await metric(deps, 'dedupRowsPurged')).toEqual([
      { table: 'processed_events', value: 250 },
      { table: 'idempotency_keys', value: 0 },
      { table: 'quote_minutes', value: 0 },
      { table: 'publications', value: 0 },
    ]);
    expect(await metric(deps, 'dedupGuardRefusing')).toEqual([{ value: 0 }]);
  });

  test('stops at its limit and leaves the rest to the next run', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    const { result, deps } = await run({ plan: aPlan({ maxBatches: 2 }) });
    expect(result).toMatchObject({
      stopped: 'bounded',
      tables: [{ rows: 200 }, { rows: 0 }, { rows: 0 }, { rows: 0 }],
    });
    expect(result.why).toContain('processed_events');
    expect(await metric(deps, 'dedupPurgeRuns')).toEqual([{ outcome: 'bounded', value: 1 }]);
  });

  describe('refuses to delete anything', () => {
    test.each([
      [
        'if the window is shorter than the retention of both topics together',
        [aTopic('executions', { retentionMs: 24 * DAY_MS }), aTopic('executions.dlq')],
        ['must be at least 31 d', 'window 30 d', 'executions 24 d', 'executions.dlq 7 d'],
      ],
      [
        'if the topic keeps messages forever',
        [aTopic('executions', { retentionMs: -1 }), aTopic('executions.dlq')],
        ['executions keeps messages forever', 'window 30 d', '(-1)', 'executions.dlq 7 d'],
      ],
      [
        'if the topic is limited only by size',
        [aTopic('executions', { retentionMs: -1, retentionBytes: 1_000 }), aTopic('executions.dlq')],
        ['executions is limited only by size', 'window 30 d', 'executions.dlq 7 d'],
      ],
      [
        'if the topic is only compacted',
        [aTopic('executions', { deletesByTime: false }), aTopic('executions.dlq')],
        ['executions is only compacted', 'window 30 d', 'executions.dlq 7 d'],
      ],
      [
        'if dead letters are kept forever',
        [aTopic('executions'), aTopic('executions.dlq', { retentionMs: -1 })],
        ['executions.dlq keeps messages forever', 'window 30 d', 'executions 7 d'],
      ],
    ] as const)('%s', async (_condition, retention, words) => {
      await insertProcessedEvents(database.pool, 10, WINDOW_MS);
      const logged: unknown[] = [];
      const error = jest.fn((fields: unknown) => void logged.push(fields));
      const { logger } = maintenanceDependencies(database.pool);
      const deps = useActivities({
        readRetention: () => Promise.resolve(retention),
        logger: Object.assign(Object.create(logger) as typeof logger, { error }),
      });
      const failure = await (await start()).result().then(
        () => undefined,
        (failed: unknown) => (failed as WorkflowFailedError).cause as ApplicationFailure,
      );
      expect(failure).toMatchObject({ type: 'DedupWindowUnsafe', nonRetryable: true });
      for (const word of words) expect(failure?.message).toContain(word);
      expect(await countProcessedEvents(database.pool)).toBe(10);
      expect(await metric(deps, 'dedupGuardRefusing')).toEqual([{ value: 1 }]);
      expect(await metric(deps, 'dedupPurgeRuns')).toEqual([{ outcome: 'refused', value: 1 }]);
      expect(logged).toHaveLength(1);
    });

    test('while the broker does not answer, and continues afterwards', async () => {
      await insertProcessedEvents(database.pool, 10, WINDOW_MS);
      let answers = false;
      const metrics = createMetrics();
      useActivities({
        metrics,
        readRetention: () =>
          answers
            ? Promise.resolve([aTopic('executions'), aTopic('executions.dlq')])
            : Promise.reject(new Error('broker is down')),
      });
      const handle = await start();
      await attemptFailed(handle, 'broker is down');
      expect(await countProcessedEvents(database.pool)).toBe(10);
      expect((await metrics.dedupGuardRefusing.get()).values).toEqual([]);
      answers = true;
      expect(await handle.result()).toMatchObject({ stopped: 'done', tables: [{ rows: 10 }, {}, {}, {}] });
    });
  });

  test('ends if another one is running, and names it', async () => {
    await insertProcessedEvents(database.pool, 5_000, WINDOW_MS);
    const plan = { ...aPlan(), pauseMs: 200 };
    useActivities({ plan });
    const running = (await Promise.all([start(), start()])).map((handle) => handle.result());
    await Promise.race(running);
    // Only now may the cleanup with the lock end as well.
    plan.pauseMs = 0;
    const results = await Promise.all(running);
    expect(results.map(({ stopped }) => stopped).toSorted()).toEqual(['done', 'held']);
    const held = results.find(({ stopped }) => stopped === 'held');
    expect(held?.why).toMatch(
      /^another session holds the purge lock: tekil cleanup .+, backend \d+, since \d{4}-/,
    );
    const done = results.find(({ stopped }) => stopped === 'done');
    expect(done?.tables[0]).toMatchObject({ rows: 5_000 });
  });

  test('waits for a lock that its own earlier attempt still holds', async () => {
    let isLocked = (): void => undefined;
    const locked = new Promise<void>((resolve) => (isLocked = resolve));
    const { session, readRetention } = maintenanceDependencies(database.pool);
    // The activity reads the retention before it takes the lock.
    useActivities({ readRetention: () => locked.then(readRetention) });
    const handle = await start();
    const name = `tekil cleanup ${(await handle.describe()).runId}`;
    const earlier = await openPurgeSession(database.pool, name, session);
    isLocked();
    await attemptFailed(handle, 'earlier attempt');
    if ('session' in earlier) earlier.session.close();
    expect(await handle.result()).toMatchObject({ stopped: 'done' });
  });

  test('continues after losing its connection, and its result includes the rows deleted before', async () => {
    await insertProcessedEvents(database.pool, 300, WINDOW_MS);
    let killed = false;
    useActivities({
      plan: aPlan({ pauseMs: 150 }),
      afterBatch: () => {
        if (killed) return;
        killed = true;
        void database.pool.query(
          `select pg_terminate_backend(pid) from pg_stat_activity
           where datname = current_database() and application_name like 'tekil cleanup %'`,
        );
      },
    });
    const result = await (await start()).result();
    expect(result).toMatchObject({ stopped: 'done', tables: [{ rows: 300, batches: 4 }, {}, {}, {}] });
    expect(killed).toBe(true);
  });

  test('continues on another worker if its own one shuts down', async () => {
    await insertProcessedEvents(database.pool, 5_000, WINDOW_MS);
    useActivities({ plan: aPlan({ pauseMs: 200 }) });
    const handle = await start();
    await waitFor('the first batches', async () => (await countProcessedEvents(database.pool)) <= 4_800);
    await worker.stop();
    const left = await countProcessedEvents(database.pool);
    expect(left).toBeGreaterThan(0);
    useActivities();
    worker = await startWorker();
    expect(await handle.result()).toMatchObject({ stopped: 'done', tables: [{ rows: 5_000 }, {}, {}, {}] });
  });

  test('shows its progress while it runs', async () => {
    await insertProcessedEvents(database.pool, 5_000, WINDOW_MS);
    const plan = { ...aPlan(), pauseMs: 250 };
    useActivities({ plan });
    const handle = await start();
    const shown = await waitFor('a heartbeat', async () => {
      const { raw } = await handle.describe();
      const payload = raw.pendingActivities?.[0]?.heartbeatDetails?.payloads?.[0]?.data;
      return payload != null && (JSON.parse(Buffer.from(payload).toString()) as unknown);
    });
    expect(shown).toMatchObject({
      tables: [
        { table: 'processed_events' },
        { table: 'idempotency_keys' },
        { table: 'quote_minutes' },
        { table: 'publications' },
      ],
    });
    plan.pauseMs = 0;
    await handle.result();
  });
});
