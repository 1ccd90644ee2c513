import { registerNight } from '../../src/cli/night';
import { findBooksState } from '../../src/db/books';
import { todayOf } from '../../src/db/nights/nights';
import { inTransaction } from '../../src/db/transaction';
import { nextDay } from '../../src/domain/trading-day';
import { packageRoot } from '../../src/platform/package-root';
import { applySchedules, maintenanceTaskQueue } from '../../src/temporal/schedules';
import { runTekilOf } from '../cluster/versions';
import { runTekil } from '../support/run-tekil';
import { startSystem, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import { Closer } from './auto-close';
import { at, Broker, tradingDayEnd } from './broker';

let system: TestSystem;
let temporal: OperatorClient;
let scheduleIds: string[] = [];

beforeAll(async () => {
  [system, temporal] = await Promise.all([
    startSystem({ services: [], env: { SAMPLE_INTERVAL_MS: '500' } }),
    temporalClient(),
  ]);
});
afterAll(async () => {
  for (const id of scheduleIds) await temporal.client.schedule.getHandle(id).delete();
  await Promise.all([system.stop(), temporal.close()]);
});

test('the schedule books a night once, although its worker freezes while it posts', async () => {
  const { pool, url } = system.database;
  const worker = await system.start('order-worker');
  await waitFor('checked books', async () => (await findBooksState(pool)) === 'complete');
  const day = nextDay(todayOf({ tradingDayEnd }), -2);
  const broker = new Broker(pool, day);
  await broker.setTerms();
  await broker.rates([
    { symbol: 'EURUSD', long: '-7.2', short: '2.1', pointSize: '0.00001' },
    { symbol: 'US500', long: '-7.5', short: '1.5', daysPerYear: 360 },
  ]);
  const client = await broker.client();
  for (const [symbol, quantity] of [
    ['EURUSD', '100000'],
    ['US500', '10'],
  ] as const) {
    await client.adjust({ symbol, kind: 'TRANSFER', quantity, price: '1', at: at(day) });
    await client.adjust({ symbol, kind: 'TRANSFER', quantity: `-${quantity}`, at: at(nextDay(day)) });
  }

  const prefix = `${system.taskQueue}-`;
  const schedule = temporal.client.schedule.getHandle(`${prefix}night`);
  await inTransaction(pool, async (blocker) => {
    await blocker.query('select from balances for update');
    const applied = await applySchedules(temporal.client, {
      prefix,
      taskQueue: maintenanceTaskQueue(system.taskQueue),
    });
    scheduleIds = applied.map(({ id }) => id);
    await schedule.trigger();
    await waitFor('the worker to post', async () => {
      await blocker.query('select');
      const { rowCount } = await pool.query(`
        select from pg_stat_activity
        where datname = current_database() and wait_event_type = 'Lock' and query like '%insert into balances%'`);
      return rowCount === 1;
    });
    worker.freeze();
  });
  const run = () => runTekilOf(packageRoot(), { ...process.env, ...system.env }, 'night', 'run');
  await expect(
    run().finally(() => {
      worker.thaw();
    }),
  ).rejects.toMatchObject({ code: 1 });
  expect(await client.amounts()).toEqual(['-7.2']);

  const [first] = (await schedule.describe()).info.recentActions;
  expect(await temporal.client.workflow.result(first!.action.workflow.workflowId)).toMatchObject({
    days: expect.arrayContaining([day]) as string[],
    entries: 0,
    waits: [`US500 has no closing price on ${day}`],
  });
  await waitFor(
    'the metric of the alert',
    async () => (await worker.metric('tekil_night_waiting_seconds')) > 3_600,
  );

  await broker.givePrices(day, { US500: '5000' });
  await waitFor('the next run', async () => {
    await schedule.trigger();
    return (await worker.metric('tekil_night_waiting_seconds')) === 0;
  });
  await worker.stop();
  expect(await client.amounts()).toEqual(['-7.2', '-10.42']);
  const { out } = await runTekil(registerNight, ['night', 'show', '--day', day, '--database-url', url]);
  expect(out).toMatch(/US500 {2}5000 \(operator\).*USD {2}swaps 17.62/s);
});

test('the schedule closes each day once, although its worker is killed, and the gauges name what waits', async () => {
  const { pool } = system.database;
  const [day, last] = [-2, -1].map((back) => nextDay(todayOf({ tradingDayEnd }), back)) as [string, string];
  const broker = new Broker(pool, day);
  const closer = new Closer(broker);
  await closer.choose({ awaits: ['TEST'] });
  await closer.holder('trader', at(day));
  const schedule = temporal.client.schedule.getHandle(`${system.taskQueue}-close-days`);
  const night = temporal.client.schedule.getHandle(`${system.taskQueue}-night`);
  for (const each of [day, last]) await broker.givePrices(each, { EURUSD: '1.1' }, { allowFar: true });

  const doomed = await system.start('order-worker');
  await waitFor(
    'the gauge of the day',
    async () => (await doomed.metric('tekil_day_waiting_seconds', { day })) > 3_600,
  );
  await inTransaction(pool, async (blocker) => {
    await blocker.query('lock table day_events in share mode');
    await waitFor('the worker to store a statement', async () => {
      await Promise.all([blocker.query('select'), night.trigger(), schedule.trigger()]);
      const { rowCount } = await pool.query(`
        select from pg_stat_activity
        where datname = current_database() and wait_event_type = 'Lock' and query like '%insert into day_events%'`);
      return rowCount === 1;
    });
    await doomed.kill();
  });
  expect(await closer.closed()).toEqual([]);
  // Temporal would wait for two minutes without a heartbeat.
  for (const { workflow } of (await schedule.describe()).info.runningActions)
    await temporal.client.workflow.getHandle(workflow.workflowId).terminate();

  const worker = await system.start('order-worker');
  const missing = () => worker.metric('tekil_statement_missing_seconds', { source: 'TEST', day });
  await waitFor('only the statement to be missing', async () => {
    await schedule.trigger();
    return (await missing()) > 3_600 && (await worker.metric('tekil_day_waiting_seconds')) === 0;
  });
  expect(await closer.closed()).toHaveLength(2);
  await closer.choose();
  await waitFor('the events', async () => {
    await schedule.trigger();
    return (
      (await pool.query('select from day_events where number > 0')).rowCount === 4 && (await missing()) === 0
    );
  });
  await worker.stop();
  expect((await pool.query(`select from audit_log where action = 'close day'`)).rowCount).toBe(4);
});
