import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { loadConfig } from '../src/config/config';
import { DAYS_AHEAD } from '../src/db/retention/dedup-partitions';
import type { Pool } from '../src/db/pool';
import type { DedupLayout } from '../src/db/retention/dedup-layout';
import { noProgress, runPurge } from '../src/db/retention/purge-run';
import { openPurgeSession } from '../src/db/retention/purge-session';
import { PURGE_SESSION, purgePlan } from '../src/services/shared/maintenance';
import { benchPool, databaseAt, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';
import { insertEvents, partitionByDay } from './support/partitioned';
import { startSteadyFills, type SteadyFills } from './support/steady-fills';

/**
 * Measures how the deletion of old dedup rows affects fills that are booked at the same time. Half of the rows are past
 * the window. They are deleted by the cleanup, by a single DELETE and, with `--partitioned`, by dropping partitions,
 * each on a fresh copy of the same database.
 */
const { values: given } = parseArgs({
  options: {
    rows: { type: 'string', default: '10000000' },
    'window-seconds': { type: 'string', default: '5' },
    'batches-per-second': { type: 'string', default: '50' },
    partitioned: { type: 'boolean', default: false },
  },
});
const ROWS = Number(given.rows);
const WINDOW_SECONDS = Number(given['window-seconds']);
const LOAD = { batchesPerSecond: Number(given['batches-per-second']), fillsPerBatch: 4 };
const WINDOWS_BEFORE = 7;
const DAYS = 60;

const plan = purgePlan(
  loadConfig({ DATABASE_URL: 'postgres://unused', TEMPORAL_ADDRESS: 'unused:1', KAFKA_BROKERS: 'unused:1' }),
);

interface Method {
  readonly name: string;
  readonly layout: DedupLayout;
  readonly deleteRows: (pool: Pool) => Promise<void>;
}

const METHODS: readonly Method[] = [
  { name: 'the cleanup: batches', layout: 'plain', deleteRows: runCleanup },
  { name: 'one single DELETE', layout: 'plain', deleteRows: runOneDelete },
  ...(given.partitioned
    ? [
        {
          name: 'the cleanup with partitions: dropping days',
          layout: 'partitioned' as const,
          deleteRows: runCleanup,
        },
      ]
    : []),
];

async function runCleanup(pool: Pool): Promise<void> {
  const opened = await openPurgeSession(pool, 'bench', PURGE_SESSION);
  if (!('session' in opened)) throw new Error('another cleanup is running');
  try {
    // One run deletes a limited number of rows, so several may be needed.
    for (;;) {
      const { tables } = await runPurge(opened.session, plan, noProgress(plan), {
        onBatch: () => undefined,
        pause: (ms) => pause(ms),
      });
      if (tables.every(({ done }) => done)) return;
    }
  } finally {
    opened.session.close();
  }
}

async function runOneDelete(pool: Pool): Promise<void> {
  await pool.query(
    "delete from processed_events where processed_at < now() - $1::bigint * interval '1 millisecond'",
    [plan.windowMs.processed_events],
  );
}

function poolOf(url: string, database: string): Pool {
  return benchPool(databaseAt(url, database), 16);
}

/** Creates a database with the dedup rows of 60 days, which is then copied for each method. */
async function createTemplate(url: string, layout: DedupLayout): Promise<string> {
  const database = `template_${layout}`;
  const server = poolOf(url, 'postgres');
  await server.query(`create database ${database}`);
  await server.end();
  const pool = poolOf(url, database);
  await migrateBench(databaseAt(url, database), layout);
  if (layout === 'partitioned') await partitionByDay(pool, DAYS, DAYS_AHEAD);
  await insertEvents(pool, ROWS, DAYS);
  await pool.query('vacuum analyze processed_events');
  await pool.query('checkpoint');
  await pool.end();
  return database;
}

interface DatabaseState {
  readonly tableBytes: number;
  readonly indexBytes: number;
  readonly rows: number;
  readonly deadlocks: number;
}

async function readState(pool: Pool): Promise<DatabaseState> {
  const { rows } = await pool.query<DatabaseState>(
    // pg_partition_tree returns no rows for a table without partitions.
    `select coalesce(sum(pg_table_size(relid)), pg_table_size('processed_events'))::float8 as "tableBytes",
            coalesce(sum(pg_indexes_size(relid)), pg_indexes_size('processed_events'))::float8 as "indexBytes",
            (select count(*) from processed_events where source like 'VENUE-%')::float8 as "rows",
            (select deadlocks from pg_stat_database where datname = current_database())::float8 as "deadlocks"
     from pg_partition_tree('processed_events') where isleaf`,
  );
  const [row] = rows;
  if (row === undefined) throw new Error('the state of the database was not returned');
  return row;
}

async function measureWindow(fills: SteadyFills): Promise<number> {
  return percentile(await fills.window(WINDOW_SECONDS), 0.99);
}

/** Measures windows until the work is done. The last window is incomplete and counts only if it is the only one. */
async function measureDuring(fills: SteadyFills, work: Promise<unknown>): Promise<number[]> {
  const p99s: number[] = [];
  const done = work.then(() => 'done' as const);
  for (;;) {
    const window = measureWindow(fills);
    const first = await Promise.race([done, window]);
    if (first === 'done' && p99s.length > 0) return p99s;
    p99s.push(await window);
    if (first === 'done') return p99s;
  }
}

async function measureMethod(url: string, template: string, method: Method): Promise<string[]> {
  const database = `run_${Date.now()}`;
  const server = poolOf(url, 'postgres');
  await server.query(`create database ${database} template ${template}`);
  const pool = poolOf(url, database);
  const before = await readState(pool);
  const fills = await startSteadyFills(pool, LOAD);
  await fills.window(WINDOW_SECONDS);
  const quiet: number[] = [];
  for (let window = 0; window < WINDOWS_BEFORE; window += 1) quiet.push(await measureWindow(fills));
  const startedAt = performance.now();
  const deleting = method.deleteRows(pool).then(() => (performance.now() - startedAt) / 1_000);
  const busy = await measureDuring(fills, deleting);
  const seconds = await deleting;
  await fills.stop();
  const after = await readState(pool);
  await pool.end();
  await server.query(`drop database ${database} with (force)`);
  await server.end();
  const deleted = before.rows - after.rows;
  const mebibytes = (part: 'tableBytes' | 'indexBytes'): string =>
    [before, after].map((state) => Math.round(state[part] / 2 ** 20)).join(' → ');
  return [
    method.name,
    `${deleted} in ${seconds.toFixed(1)} s`,
    spreadText(quiet, 1),
    spreadText(busy, 1),
    spreadText(
      busy.map((p99) => p99 / percentile(quiet, 0.5)),
      2,
    ),
    String(after.deadlocks - before.deadlocks),
    String(fills.skipped()),
    mebibytes('tableBytes'),
    mebibytes('indexBytes'),
  ];
}

runBenchmark(async () => {
  const fillsPerSecond = LOAD.batchesPerSecond * LOAD.fillsPerBatch;
  console.log(
    `${heading('npm run bench -- purge')} ${ROWS} rows, half of them past the window; ${fillsPerSecond} fills per second ` +
      `in batches of ${LOAD.fillsPerBatch}; windows of ${WINDOW_SECONDS} s.\n`,
  );
  await withPostgres(async (url) => {
    const rows: string[][] = [];
    const templates = new Map<DedupLayout, string>();
    for (const method of METHODS) {
      const template = templates.get(method.layout) ?? (await createTemplate(url, method.layout));
      templates.set(method.layout, template);
      rows.push(await measureMethod(url, template, method));
    }
    const head = [
      ...['method', 'rows deleted', 'p99 of a batch of fills before, ms', 'during, ms', 'ratio'],
      ...['deadlocks', 'batches skipped', 'table, MiB', 'indexes, MiB'],
    ];
    console.log(table(head, rows));
  });
});
