import { Pool } from 'pg';
import { loadConfig } from '../../src/config/config';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics, type Metrics } from '../../src/platform/metrics';
import { startBacklogSampling } from '../../src/services/tasks/backlog-sampling';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const DAY_SECONDS = 86_400;

let database: TestDatabase;
let lifecycle: Lifecycle;

beforeEach(async () => {
  database = await createTestDatabase();
  lifecycle = new Lifecycle(silentLogger());
});

afterEach(async () => {
  await lifecycle.stop();
  await database.drop();
});

function startSampling(mainPool = database.pool): Metrics {
  const metrics = createMetrics();
  const config = loadConfig({
    DATABASE_URL: database.url,
    TEMPORAL_ADDRESS: '127.0.0.1:1',
    KAFKA_BROKERS: '127.0.0.1:1',
    DEDUP_WINDOW_DAYS: '30',
    SAMPLE_INTERVAL_MS: '20',
  });
  startBacklogSampling({ lifecycle, mainPool, config, metrics, logger: silentLogger() });
  return metrics;
}

/** Returns the backlog metrics as Prometheus would read them, by series. */
async function shown(metrics: Metrics): Promise<Record<string, number>> {
  const lines = (await metrics.registry.metrics()).split('\n');
  const series = lines.filter((line) =>
    /^tekil_(attention|dedup|quarantined_events|parked|sample)\w*[ {]/.test(line),
  );
  return Object.fromEntries(
    series.map((line) => [line.replace(/ \S+$/, ''), Number(/\S+$/.exec(line)?.[0])]),
  );
}

const sampled = (metrics: Metrics, sample: string, outcome = 'taken') =>
  waitFor(`the sample ${sample} to be ${outcome}`, async () => {
    const count = (await shown(metrics))[`tekil_samples_total{sample="${sample}",outcome="${outcome}"}`] ?? 0;
    return count > 0;
  });

describe('the backlog metrics', () => {
  test('are zero for an empty database', async () => {
    const metrics = startSampling();
    await sampled(metrics, 'parked');
    expect(await shown(metrics)).toMatchObject({
      'tekil_dedup_rows{table="processed_events"}': 0,
      'tekil_dedup_rows{table="idempotency_keys"}': 0,
      'tekil_dedup_oldest_row_age_seconds{table="processed_events"}': 0,
      'tekil_dedup_purge_lag_seconds{table="processed_events"}': 0,
      'tekil_quarantined_events_open{reason="malformed"}': 0,
      'tekil_quarantined_events_open{reason="conflict"}': 0,
      'tekil_quarantined_events_open{reason="wrong_order"}': 0,
      tekil_quarantined_events_oldest_open_age_seconds: 0,
      tekil_parked_executions_open: 0,
      tekil_parked_fills_of_positions: 0,
      tekil_parked_executions_oldest_open_age_seconds: 0,
    });
  });

  test('are measured while the main pool has no connection', async () => {
    const mainPool = new Pool({ connectionString: database.url });
    await mainPool.end();
    const metrics = startSampling(mainPool);
    const taken = 'tekil_samples_total{sample="parked",outcome="taken"}';
    await waitFor('a second round', async () => ((await shown(metrics))[taken] ?? 0) > 1);
    expect(await shown(metrics)).toMatchObject({ tekil_parked_executions_open: 0 });
  });

  test('count an order that two sources have acknowledged', async () => {
    const order = await anAcceptedOrder(database.pool);
    await applyTo(
      database.pool,
      order,
      ...['SIM', 'FIX'].map((source) => anExecutionOf(order, 'NEW', { source })),
    );
    const metrics = startSampling();
    await sampled(metrics, 'attention');
    expect(await shown(metrics)).toMatchObject({
      'tekil_attention_orders{reason="two_sources"}': 1,
      'tekil_attention_orders{reason="cancel_unanswered"}': 0,
    });
  });

  test('show a row that is 31 days old as one day behind a window of 30 days', async () => {
    await database.pool.query(
      `insert into processed_events (source, event_type, event_id, content_hash, event_time, processed_at)
       values ('SIM', 'FILL', '1', sha256('1'), now(), now() - interval '31 days')`,
    );
    const metrics = startSampling();
    await sampled(metrics, 'dedup');
    const lag = (await shown(metrics))['tekil_dedup_purge_lag_seconds{table="processed_events"}'];
    expect(Math.abs(lag! - DAY_SECONDS)).toBeLessThan(60);
  });

  test('disappear if they cannot be measured, while the others are still updated', async () => {
    const metrics = startSampling();
    await sampled(metrics, 'parked');
    await database.pool.query('alter table processed_events rename to elsewhere');
    await sampled(metrics, 'dedup', 'failed');
    await waitFor('the metrics to disappear', async () => {
      const series = Object.keys(await shown(metrics));
      return !series.some((name) =>
        /^tekil_dedup_(rows|oldest_row_age_seconds|purge_lag_seconds)\{/.test(name),
      );
    });
    const timestamp = (sample: string) => `tekil_sample_timestamp_seconds{sample="${sample}"}`;
    const failed = await shown(metrics);
    await waitFor('the parked executions to be measured again', async () => {
      return (await shown(metrics))[timestamp('parked')]! > failed[timestamp('parked')]!;
    });
    const after = await shown(metrics);
    expect(after).toMatchObject({ tekil_parked_executions_open: 0 });
    expect(after[timestamp('dedup')]).toBe(failed[timestamp('dedup')]);
  });
});
