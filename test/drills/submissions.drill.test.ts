import { startOrder } from '../../src/client/temporal';
import { testCancelledCallers } from '../orders/cancelled-callers';
import { ExampleProject, testExamples } from '../orders/submission-examples';
import { anInput, startSubmissionSystem, type SubmissionSystem } from '../orders/submission-system';

const BACKLOG = 120;
const project = new ExampleProject();
let tekil: SubmissionSystem;
beforeAll(async () => {
  await project.install();
  tekil = await startSubmissionSystem({
    'matching.enableFairness': true,
    // Accounts take turns only within a partition.
    'matching.numTaskqueueWritePartitions': 1,
    'matching.numTaskqueueReadPartitions': 1,
  });
});
afterAll(async () => {
  project.remove();
  await tekil.stop();
});

describe('the examples', () => {
  testExamples(() => ({ tekil, project }), 60_000);
});

test("an account's backlog of submissions does not hold up another account", async () => {
  const { pool } = tekil.system.database;
  const { rowCount: ofExamples } = await pool.query('select from orders');
  await tekil.processes.get('order-api')!.kill();
  const flood = await Promise.all(Array.from({ length: BACKLOG }, () => startOrder(tekil.client, anInput())));
  const other = await startOrder(tekil.client, anInput({ accountId: 'other' }));
  tekil.processes.set('order-api', await tekil.system.start('order-api'));
  const countEarlierOrders = async (): Promise<number> => {
    const { rows } = await pool.query<{ earlier: number }>(
      `select count(*)::integer as earlier from orders where id < (select id from orders where account_id = 'other')`,
    );
    return rows[0]!.earlier - ofExamples!;
  };
  expect(await other.result()).toMatchObject({ status: 201 });
  expect(await countEarlierOrders()).toBeLessThan(BACKLOG / 4);
  for (const each of flood) expect(await each.result()).toMatchObject({ status: 201 });
});

// Its core names the first run of a child in a cancel.
describe("with a workflow on Temporal's SDK 1.24.0", () => {
  const older = new ExampleProject();
  beforeAll(() => older.install('1.24.0'));
  afterAll(() => {
    older.remove();
  });
  testCancelledCallers(() => ({ tekil, project: older }));
});
