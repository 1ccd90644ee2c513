// runs: system
import { randomUUID } from 'node:crypto';
import { createMaintenanceActivities, type MaintenanceDependencies } from '../../activities';
import type { VerifyPage } from '../../src/contracts/maintenance';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import type { positionsVerifyWorkflow } from '../../workflows';
import {
  connectMaintenance,
  maintenanceDependencies,
  type MaintenanceHarness,
} from '../temporal/maintenance-harness';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe('positionsVerifyWorkflow', () => {
  let database: TestDatabase;
  let harness: MaintenanceHarness;
  beforeAll(async () => {
    harness = await connectMaintenance();
  });
  beforeEach(async () => {
    database = await createTestDatabase();
  });
  afterEach(async () => {
    await harness.stopWorkers();
    await database.drop();
  });
  afterAll(async () => {
    await harness.close();
  });

  /** Books one fill for each symbol. */
  const book = async (accountId: string, symbols: readonly string[]): Promise<void> => {
    for (const symbol of symbols) {
      const command = await anAcceptedOrder(database.pool, { accountId, symbol });
      const fill = anExecutionOf(command, 'FILL', { quantity: '2', price: '1.25' });
      await applyTo(database.pool, command, fill);
    }
  };
  const run = async (change: Partial<MaintenanceDependencies> = {}) => {
    const deps = maintenanceDependencies(database.pool, change);
    await harness.startWorker(createMaintenanceActivities(deps));
    const handle = await harness.client.workflow.start<typeof positionsVerifyWorkflow>(
      'positionsVerifyWorkflow',
      { taskQueue: harness.taskQueue, workflowId: `verify-${randomUUID()}` },
    );
    return { page: await handle.result(), handle, deps };
  };
  const gauge = async (
    { metrics }: MaintenanceDependencies,
    name: 'positionsDiffering' | 'positionsVerifiedTimestamp' | 'positionsVerifications',
  ): Promise<unknown[]> =>
    (await metrics[name].get()).values.map(({ value, labels }) => ({ value, ...labels }));

  const SYMBOLS = ['A', 'B', 'C', 'D', 'E', 'F', 'G'];

  test('finds no differences in correct positions and sets the metrics', async () => {
    await book('acme', SYMBOLS);
    const { page, deps } = await run();
    expect(page).toEqual({ positions: 7, differing: 0, differences: [], done: true });
    expect(await gauge(deps, 'positionsDiffering')).toEqual([{ value: 0 }]);
    expect(await gauge(deps, 'positionsVerifications')).toEqual([{ outcome: 'equal', value: 1 }]);
    const [{ value }] = (await gauge(deps, 'positionsVerifiedTimestamp')) as [{ value: number }];
    expect(Math.abs(value - Date.now() / 1_000)).toBeLessThan(60);
  });

  test('verifies the positions of all accounts page by page, each position once', async () => {
    await book('acme', SYMBOLS);
    await book('bravo', SYMBOLS);
    const { page, handle } = await run({ pagePositions: 3 });
    expect(page).toMatchObject({ positions: 14, differing: 0, done: true });
    const { events } = await handle.fetchHistory();
    const calls = events?.filter(
      ({ activityTaskScheduledEventAttributes }) => activityTaskScheduledEventAttributes,
    );
    expect(calls).toHaveLength(5);
  });

  test('verifies the balances page by page, each account once', async () => {
    await book('acme', ['A']);
    await database.pool.query(
      `insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
       select unnest($1::text[]), 'USD', 0, 1, 0, 0, now()`,
      [SYMBOLS],
    );
    const { page, handle } = await run({ pagePositions: 3 });
    expect(page).toMatchObject({ positions: 1, differing: 7, done: true });
    expect(page.differences.map(({ accountId }) => accountId)).toEqual(SYMBOLS);
    const { events } = await handle.fetchHistory();
    expect(events?.filter((each) => each.activityTaskScheduledEventAttributes)).toHaveLength(3);
  });

  const PAGES_PER_RUN = 10;
  test('continues as new after a number of pages, which limits its history', async () => {
    const seen: (string | undefined)[] = [];
    await harness.startWorker({
      purgeDedupRows: () => Promise.reject(new Error('not part of this test')),
      verifyPositions: ({ positions, after }) => {
        seen.push(after?.symbol);
        const progress = { positions: positions + 1, differing: 0, differences: [] };
        if (progress.positions === 23) return Promise.resolve({ ...progress, done: true });
        return Promise.resolve({
          ...progress,
          after: { accountId: 'acme', symbol: `S${progress.positions}` },
          done: false,
        });
      },
    });
    const handle = await harness.client.workflow.start<typeof positionsVerifyWorkflow>(
      'positionsVerifyWorkflow',
      {
        taskQueue: harness.taskQueue,
        workflowId: `verify-${randomUUID()}`,
        args: [undefined, PAGES_PER_RUN],
      },
    );
    expect(await handle.result()).toMatchObject({ positions: 23, done: true });
    expect(seen).toEqual([undefined, ...Array.from({ length: 22 }, (_, index) => `S${index + 1}`)]);
    const first = harness.client.workflow.getHandle(handle.workflowId, handle.firstExecutionRunId);
    const { status, historyLength } = await first.describe();
    expect(status.name).toBe('CONTINUED_AS_NEW');
    expect(historyLength).toBeLessThan(100);
  });

  test('reports both values of a difference and changes nothing', async () => {
    await book('acme', SYMBOLS);
    await database.pool.query("update positions set quantity = 3 where symbol = 'C'");
    const before = await accountRows(database.pool, 'acme');
    const { page, deps } = await run({ pagePositions: 3 });
    expect(page).toMatchObject({ positions: 7, differing: 1, done: true });
    expect(page.differences).toEqual([
      {
        accountId: 'acme',
        symbol: 'C',
        where: 'position',
        stored: 'quantity 3, average 1.25, realised 0',
        recomputed: 'quantity 2, average 1.25, realised 0',
      },
    ]);
    expect(await accountRows(database.pool, 'acme')).toEqual(before);
    expect(await gauge(deps, 'positionsDiffering')).toEqual([{ value: 1 }]);
    expect(await gauge(deps, 'positionsVerifications')).toEqual([{ outcome: 'differing', value: 1 }]);
  });

  test('finds deleted positions', async () => {
    await book('acme', SYMBOLS);
    await database.pool.query("delete from position_changes where symbol in ('A', 'D', 'G')");
    await database.pool.query("delete from positions where symbol in ('A', 'D', 'G')");
    const { page } = await run({ pagePositions: 2 });
    expect(page).toMatchObject({ positions: 7, differing: 3 });
    expect(page.differences.map(({ symbol, stored }) => [symbol, stored])).toEqual([
      ['A', 'none'],
      ['D', 'none'],
      ['G', 'none'],
    ]);
  });

  test('lists the first 100 differences and counts all of them', async () => {
    const symbols = Array.from({ length: 130 }, (_, index) => `S${index}`);
    await book('acme', symbols);
    await database.pool.query('update positions set quantity = quantity + 1');
    const { page } = await run({ pagePositions: 50 });
    expect(page).toMatchObject({ positions: 130, differing: 130 });
    expect(page.differences).toHaveLength(100);
  });

  test('the command line can verify one account or all of them', async () => {
    await book('acme', SYMBOLS);
    await book('bravo', ['A']);
    await database.pool.query("delete from position_changes where symbol = 'A'");
    await database.pool.query("delete from positions where symbol = 'A'");
    const differing: VerifyPage['differences'][number][] = [];
    expect(await verifyPositions(database.pool, undefined, (each) => differing.push(each))).toBe(8);
    expect(await verifyPositions(database.pool, 'bravo', (each) => differing.push(each))).toBe(1);
    expect(await verifyPositions(database.pool, 'nobody', (each) => differing.push(each))).toBe(0);
    expect(differing.map(({ accountId }) => accountId)).toEqual(['acme', 'bravo', 'bravo']);
  });
});
