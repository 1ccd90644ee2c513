import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { WorkflowFailedError } from '@temporalio/client';
import { createMaintenanceActivities } from '../../activities';
import {
  connectMaintenance,
  maintenanceDependencies,
  type MaintenanceHarness,
} from '../temporal/maintenance-harness';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const HEADER = 'executionId,symbol,side,quantity,price,executedAt';

describe('the scheduled import of statements', () => {
  let harness: MaintenanceHarness;
  let database: TestDatabase;
  const directory = mkdtempSync(join(tmpdir(), 'tekil-statements-'));
  beforeAll(async () => {
    database = await createTestDatabase();
    harness = await connectMaintenance();
    const deps = maintenanceDependencies(database.pool, { statementsDirectory: directory });
    await harness.startWorker(createMaintenanceActivities(deps));
  });
  afterAll(async () => {
    await harness.stopWorkers();
    await harness.close();
    await database.drop();
    rmSync(directory, { recursive: true });
  });

  const write = (path: string, text: string, ageMs = 3_600_000): void => {
    const file = join(directory, path);
    writeFileSync(file, text);
    const changedAt = new Date(Date.now() - ageMs);
    utimesSync(file, changedAt, changedAt);
  };
  const run = (): Promise<unknown> =>
    harness.client.workflow.execute('statementsWorkflow', {
      taskQueue: harness.taskQueue,
      workflowId: `statements-${randomUUID()}`,
    });

  test('reads each file once, leaves out unfinished ones, and fails with the reason if one is wrong', async () => {
    mkdirSync(join(directory, 'LMAX-1'));
    write('LMAX-1/format.json', '{"values":{"side":{"B":"buy"}}}');
    write('LMAX-1/2026-03-14.csv', `${HEADER}\nE-1,EURUSD,B,1,1.1,2026-03-14 09:26:53`);
    write('LMAX-1/2026-03-15.csv', HEADER, 0);
    expect(await run()).toEqual({ imported: ['LMAX-1/2026-03-14.csv'], refused: [] });
    expect(await run()).toEqual({ imported: [], refused: [] });

    write('LMAX-1/2026-03-16.csv', `${HEADER}\nE-2,EURUSD,up,1,1.1,2026-03-16 09:26:53`);
    write('LMAX-1/2026-03-17.csv', `${HEADER}\nE-3,EURUSD,B,1,1.1,2026-03-17 09:26:53`);
    const failure = (await run().catch((error: unknown) => error)) as WorkflowFailedError;
    expect(failure.cause?.message).toContain('LMAX-1/2026-03-16.csv: line 2: side must be');
    const { rows } = await database.pool.query('select name from statements order by name');
    expect(rows).toEqual([{ name: '2026-03-14.csv' }, { name: '2026-03-17.csv' }]);
  });

  test('says what a file has that is not used', async () => {
    rmSync(join(directory, 'LMAX-1'), { recursive: true, force: true });
    mkdirSync(join(directory, 'DESK'));
    write('DESK/may.csv', `${HEADER},Trader\nE-7,EURUSD,buy,1,1.1,2026-05-04 09:26:53,t4`);
    expect(await run()).toMatchObject({ notes: ['DESK/may.csv: Columns not used: Trader'] });
  });
});
