import { nameRuns, recordFailures, recordFinding, takeRunsToInspect } from '../../src/db/orders/failing-runs';
import { beginRepair, listStoppedRuns, takeOverRepairs } from '../../src/db/orders/repairs';
import { isOrderSettled } from '../../src/db/orders/settled-orders';
import { recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import type { Execution } from '../../src/domain/execution';
import { orderWorkflowId } from '../../src/domain/order';
import { REPAIR_RATE } from '../../src/domain/repair';
import { createFailureLog } from '../../src/recovery/failure-log';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
beforeEach(async () => {
  database = await createTestDatabase();
});
afterEach(() => database.drop());

async function aFailingRun(runId: string, failures: number) {
  const key = { accountId: 'acme', clientOrderId: runId };
  const run = { ...key, runId, workflowId: orderWorkflowId(key) };
  await recordFailures(database.pool, [{ runId, failures, cause: 'a test' }]);
  await nameRuns(database.pool, [run]);
  return run;
}

async function aStoppedRun(runId: string, hasExecutions = false) {
  const run = await aFailingRun(runId, 3);
  await recordFinding(database.pool, run, { state: 'stopped', hasExecutions });
  return run;
}

test('a run is inspected after its third failure, whichever workers have had them', async () => {
  await aFailingRun('run', 1);
  await aFailingRun('run', 1);
  expect(await takeRunsToInspect(database.pool, 10)).toEqual([]);
  const run = await aFailingRun('run', 1);
  expect(await takeRunsToInspect(database.pool, 10)).toEqual([run]);
  expect(await takeRunsToInspect(database.pool, 10)).toEqual([]);
});

test('failures that could not be stored count when the database works again', async () => {
  const { pool } = database;
  const log = createFailureLog(pool);
  await pool.query('alter table order_repairs rename to away');
  log.add({ runId: 'run', cause: 'first' });
  log.add({ runId: 'run', cause: 'second' });
  const storing = log.store();
  log.add({ runId: 'run', cause: 'third' });
  await expect(storing).rejects.toThrow('order_repairs');
  await pool.query('alter table away rename to order_repairs');
  await log.store();
  await log.store();
  expect((await pool.query('select failures, cause from order_repairs')).rows).toEqual([
    { failures: 3, cause: 'third' },
  ]);
});

test('a failed replay counts as three failures, and any other as one', async () => {
  const log = createFailureLog(database.pool);
  log.add({ runId: 'a', cause: '[TMPRL1100] Nondeterminism error: Non-deprecated patch marker encountered' });
  log.add({ runId: 'b', cause: 'the connection was lost' });
  await log.store();
  const { rows } = await database.pool.query('select failures from order_repairs order by run_id');
  expect(rows).toEqual([{ failures: 3 }, { failures: 1 }]);
});

test('an order is settled unless its venue owes an acknowledgement, or the answer to a question', async () => {
  const { pool } = database;
  const order = await anAcceptedOrder(pool, { quantity: '10' });
  const after = async (type: Execution['type'], more: Partial<Execution> = {}): Promise<boolean> => {
    await applyTo(pool, order, anExecutionOf(order, type, more));
    return isOrderSettled(pool, keyOf(order));
  };
  const answer = (attempt: number) => after('STATUS', { attempt, orderStatus: 'LIVE' });
  expect(await isOrderSettled(pool, keyOf(order))).toBe(false);
  expect([await after('NEW'), await after('FILL', { executionId: 'f', quantity: '1' })]).toEqual([
    true,
    true,
  ]);
  expect([await after('BUST', { refExecutionId: 'f' }), await after('FILL'), await answer(1)]).toEqual([
    false,
    false,
    true,
  ]);
  expect([await after('CANCEL_REJECTED', { attempt: 1 }), await answer(2)]).toEqual([false, true]);
  await recordGivenUp(pool, { ...keyOf(order), command: 'STATUS_REQUEST', attempt: 3, sent: true });
  expect([await isOrderSettled(pool, keyOf(order)), await answer(4)]).toEqual([false, true]);
  expect(await after('STATUS', { attempt: 5, orderStatus: 'FILLED' })).toBe(false);
  expect(await after('FILL', { quantity: '9' })).toBe(true);
});

test('orders with a waiting cancel are repaired first, then those with waiting fills', async () => {
  await aStoppedRun('idle');
  await aStoppedRun('filled', true);
  const { accountId, clientOrderId } = await aStoppedRun('cancelled');
  await anAcceptedOrder(database.pool, { accountId, clientOrderId });
  await recordCancelRequest(database.pool, { accountId, clientOrderId, attempt: 1 });
  const runs = await listStoppedRuns(database.pool, 10);
  expect(runs.map(({ runId }) => runId)).toEqual(['cancelled', 'filled', 'idle']);
});

test('runs are taken up to the limit, also if the table was analysed while it was empty', async () => {
  const { pool } = database;
  const fill = (count: number, state: string) =>
    pool.query(
      `insert into order_repairs (run_id, state, failures, cause, workflow_id, begun_at)
       select $2 || n, $2, 3, 'a test', 'order:acme:' || n, case when $2 = 'begun' then now() - interval '1 hour' end
       from generate_series(1, $1::integer) n`,
      [count, state],
    );
  await pool.query('alter table order_repairs set (autovacuum_enabled = off)');
  await fill(200, 'failing');
  await pool.query('delete from order_repairs; analyze order_repairs');
  await fill(100, 'failing');
  await fill(100, 'begun');
  expect([(await takeRunsToInspect(pool, 40)).length, (await takeOverRepairs(pool, 25)).length]).toEqual([
    40, 25,
  ]);
});

test('the pause before a repair is taken over doubles, unless an operator waits', async () => {
  const { pool } = database;
  await beginRepair(pool, await aStoppedRun('run'));
  const takenAfter = async (seconds: number, isRequested = false): Promise<number> => {
    await pool.query(`update order_repairs set begun_at = now() - $1 * interval '1 s'`, [seconds]);
    return (await takeOverRepairs(pool, 1, isRequested)).length;
  };
  expect([
    await takenAfter(16),
    await takenAfter(16),
    await takenAfter(31),
    await takenAfter(16, true),
  ]).toEqual([1, 0, 1, 1]);
});

test('all processes together begin no more repairs of unsettled orders than the rate allows, and each one once', async () => {
  const { pool } = database;
  const runs = await Promise.all(Array.from({ length: 40 }, (_, index) => aStoppedRun(`run-${index}`)));
  const resting = await anAcceptedOrder(pool, { accountId: 'acme', clientOrderId: 'settled' });
  await applyTo(pool, resting, anExecutionOf(resting, 'NEW'));
  const settled = await aStoppedRun('settled');
  const begin = async () =>
    (await Promise.all([...runs, ...runs].map((run) => beginRepair(pool, run)))).filter(
      (each) => typeof each === 'object',
    );
  // The repairs must not leave the rate's period on a slow machine.
  await pool.query(`
    create function later() returns trigger language plpgsql as $$ begin new.begun_at = now() + interval '8 minutes'; return new; end $$;
    create trigger later before update of state on order_repairs for each row execute function later()`);
  expect(await begin()).toHaveLength(REPAIR_RATE.count);
  expect(await listStoppedRuns(pool, 10)).toEqual([settled]);
  expect(await beginRepair(pool, settled)).toMatchObject(settled);
  await pool.query(`update order_repairs set begun_at = now() - interval '1 minute' where state = 'begun'`);
  expect(await begin()).toHaveLength(runs.length - REPAIR_RATE.count);
});
