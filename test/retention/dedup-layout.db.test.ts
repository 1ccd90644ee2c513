import { registerDedup } from '../../src/cli/dedup';
import { allRows, type Queryable } from '../../src/db/pool';
import {
  checkDedupLayout,
  DEDUP_LAYOUTS,
  DedupLayoutError,
  type DedupLayout,
} from '../../src/db/retention/dedup-layout';
import {
  DAYS_AHEAD,
  DEFAULT_PARTITION,
  listPartitions,
  partitionOfDay,
} from '../../src/db/retention/dedup-partitions';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { requireSafeDatabase } from '../../src/services/shared/process-resources';
import { dayAt, passMidnight } from './dedup-layouts';
import { runTekil } from '../support/run-tekil';
import { createEmptyDatabase, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const databases: TestDatabase[] = [];
beforeEach(passMidnight);
afterEach(async () => {
  for (const database of databases.splice(0)) await database.drop();
});

/** Creates a database and applies `changes`, which are SQL statements. */
async function setup(layout: DedupLayout, ...changes: readonly string[]) {
  const database = await createTestDatabase(layout);
  databases.push(database);
  for (const change of changes) await database.pool.query(change);
  return { database, pool: database.pool, check: () => checkDedupLayout(database.pool) };
}

describe('the partitioned layout', () => {
  test('starts with partitions for today and the next days', async () => {
    const { pool } = await setup('partitioned');
    const partitions = await listPartitions(pool);
    const days = Array.from({ length: DAYS_AHEAD + 1 }, (_, distance) => distance);
    expect(partitions.map(({ name, from, to }) => [name, from, to])).toEqual([
      ...days.map((day) => [
        partitionOfDay(dayAt(day)),
        `${dayAt(day)}T00:00:00Z`,
        `${dayAt(day + 1)}T00:00:00Z`,
      ]),
      [DEFAULT_PARTITION, null, null],
    ]);
  });

  test('has the columns, checks, defaults and comments of the plain one', async () => {
    const [plain, { pool }] = [await setup('plain'), await setup('partitioned')];
    const expected = await shapeOf(plain.pool, 'processed_events');
    expect(await shapeOf(pool, 'processed_events')).toEqual(expected);
    for (const { name } of await listPartitions(pool)) {
      expect({ name, ...(await shapeOf(pool, name)), comments: undefined }).toEqual({
        name,
        ...expected,
        comments: undefined,
      });
    }
  });

  test('has exactly the key, index and trigger that it needs, on each partition', async () => {
    const [plain, { pool }] = [await setup('plain'), await setup('partitioned')];
    const expected = await indexesOf(plain.pool, 'processed_events');
    expect(expected).toEqual([
      'UNIQUE INDEX pkey USING btree (source, event_type, event_id)',
      'INDEX processed_at USING btree (processed_at)',
    ]);
    const partitions = (await listPartitions(pool)).map(({ name }) => name);
    for (const name of ['processed_events', ...partitions]) {
      expect([name, ...(await indexesOf(pool, name))]).toEqual([
        name,
        'UNIQUE INDEX pkey USING btree (source, event_type, event_id, event_time)',
        expected[1],
      ]);
      const triggers = await allRows(pool, {
        text: `select tgname as "name" from pg_trigger where tgrelid = $1::regclass`,
        values: [name],
      });
      expect([name, triggers]).toEqual([name, [{ name: 'processed_events_identity' }]]);
    }
  });

  test('rejects writes that are not in a read committed transaction', async () => {
    const { pool } = await setup('partitioned');
    const connection = await pool.connect();
    try {
      await connection.query('begin isolation level repeatable read');
      const writing = connection.query(
        `insert into processed_events values ('SIM', 'NEW', 'N-1', sha256('x'), now(), now())`,
      );
      await expect(writing).rejects.toThrow('read committed');
    } finally {
      connection.release(true);
    }
  });
});

describe.each(DEDUP_LAYOUTS)('the check of the dedup tables on the %s layout', (layout) => {
  test('accepts the schema of this version', async () => {
    const { check } = await setup(layout);
    await expect(check()).resolves.toBeUndefined();
  });

  test('lists all wrong keys and columns at once', async () => {
    const { check } = await setup(
      layout,
      'create unique index fills_wrong on fills (source, execution_id, booked_at)',
      'create unique index keys_wrong on idempotency_keys (created_at)',
    );
    const error = await check().catch((fault: unknown) => fault);
    expect(error).toBeInstanceOf(DedupLayoutError);
    expect(String(error)).toContain('fills_wrong of fills contains booked_at, whose default is now()');
    expect(String(error)).toContain('keys_wrong of idempotency_keys contains created_at');
  });

  test('rejects a table without its unique key', async () => {
    const { check } = await setup(layout, 'alter table fills drop constraint fills_execution_unique');
    await expect(check()).rejects.toThrow('fills has no valid unique key of exactly (source, execution_id)');
  });
});

describe('the check of the dedup tables', () => {
  // https://github.com/edictum-ai/edictum-console/issues/87
  test('rejects a table that is partitioned by insertion time', async () => {
    const { check } = await setup(
      'plain',
      'drop table processed_events',
      `create table processed_events (
         source text, event_type text, event_id text, created_at timestamptz not null default now(),
         unique (source, event_type, event_id, created_at)) partition by range (created_at)`,
    );
    const refusal = check();
    await expect(refusal).rejects.toThrow(
      /_key of processed_events contains created_at, whose default is now\(\)/,
    );
    await expect(refusal).rejects.toThrow('the partition key of processed_events contains created_at');
    await expect(refusal).rejects.toThrow(
      'no valid unique key of exactly (source, event_type, event_id, event_time)',
    );
    await expect(refusal).rejects.toThrow('its trigger processed_events_identity is missing or disabled');
  });

  test('rejects exactly those key columns whose default is not constant', async () => {
    const columns = [
      { type: 'timestamptz', expression: 'now()', constant: false },
      { type: 'timestamptz', expression: 'current_timestamp', constant: false },
      { type: 'date', expression: "(now() at time zone 'UTC')::date", constant: false },
      { type: 'timestamptz', expression: 'clock_timestamp()', constant: false },
      { type: 'text', expression: 'gen_random_uuid()::text', constant: false },
      { type: 'text', expression: "nextval('ids')", constant: false },
      { type: 'text', expression: 'current_user', constant: false },
      { type: 'text', expression: 'user_defined()', constant: false },
      { type: 'text', expression: "'EUREX'", constant: true },
      { type: 'timestamptz', expression: "timestamptz '2026-01-01 00:00:00+00'", constant: true },
      { type: 'text', expression: "lower('EUREX')", constant: true },
    ];
    const { check } = await setup(
      'plain',
      'create sequence ids',
      'create function user_defined() returns text language sql stable as $$ select now()::text $$',
      ...columns.flatMap(({ type, expression }, at) => [
        `alter table fills add column extra_${at} ${type} default ${expression}`,
        `create unique index fills_extra_${at} on fills (source, execution_id, extra_${at})`,
      ]),
    );
    const error = await check().catch((fault: unknown) => fault);
    const rejected = columns.filter((_, at) =>
      String(error).includes(`fills_extra_${at} of fills contains extra_${at},`),
    );
    expect(rejected).toEqual(columns.filter(({ constant }) => !constant));
  });

  test('includes the partitions, which can have defaults of their own', async () => {
    const { check } = await setup(
      'partitioned',
      `alter table ${DEFAULT_PARTITION} alter column event_time set default now()`,
    );
    await expect(check()).rejects.toThrow(`of ${DEFAULT_PARTITION} contains event_time`);
  });

  test.each(['drop trigger %s on processed_events', 'alter table processed_events disable trigger %s'])(
    'rejects a partitioned table without its trigger: %s',
    async (change) => {
      const { check } = await setup('partitioned', change.replace('%s', 'processed_events_identity'));
      await expect(check()).rejects.toThrow('processed_events_identity is missing or disabled');
    },
  );

  test('reports that the database was not migrated', async () => {
    const database = await createEmptyDatabase();
    databases.push(database);
    await expect(checkDedupLayout(database.pool)).rejects.toThrow('run "tekil migrate"');
  });
});

describe('a process that handles executions', () => {
  const LOSE_KEY = 'alter table fills drop constraint fills_execution_unique';
  const setupProcess = async (...changes: readonly string[]) => {
    const { pool } = await setup('plain', ...changes);
    const lifecycle = new Lifecycle(silentLogger());
    const failures: unknown[] = [];
    const fail = (error: unknown) => void failures.push(error);
    return {
      pool,
      lifecycle,
      failures,
      start: () => requireSafeDatabase(lifecycle, { pool }, silentLogger(), fail, 50),
    };
  };

  test('starts if duplicates can be detected', async () => {
    const { failures, start } = await setupProcess();
    await start();
    expect(failures).toEqual([]);
  });

  test('does not start if duplicates cannot be detected', async () => {
    const { start } = await setupProcess(LOSE_KEY);
    await expect(start()).rejects.toThrow(DedupLayoutError);
  });

  test('starts while the database is down, and stops if the later check fails', async () => {
    const { pool, lifecycle, failures, start } = await setupProcess(LOSE_KEY);
    const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
    // A real server could not be down for the first check and up for the second.
    const down = jest.spyOn(pool, 'query').mockImplementation(() => {
      throw refused;
    });
    await start();
    down.mockRestore();
    await waitFor('the process to be told to stop', () => failures.length > 0);
    expect(failures[0]).toBeInstanceOf(DedupLayoutError);
    await lifecycle.stop();
  });
});

describe('tekil dedup status', () => {
  const status = async ({ url }: TestDatabase): Promise<readonly string[]> => {
    const { out } = await runTekil(registerDedup, ['dedup', 'status', '--database-url', url]);
    return out.split('\n');
  };

  test('shows the size and the oldest row of a plain table', async () => {
    const { database } = await setup(
      'plain',
      `insert into processed_events values
         ('SIM', 'NEW', 'N-1', sha256('x'), '2026-03-14T09:26:53Z', '2026-03-14T09:26:54Z'),
         ('SIM', 'NEW', 'N-2', sha256('x'), '9999-12-31T00:00:00Z', '2026-03-15T09:26:54Z')`,
      'analyze processed_events',
    );
    expect(await status(database)).toEqual([
      'layout: plain',
      'oldest row processed: 2026-03-14T09:26:54Z',
      expect.stringMatching(/^rows: about 2, \d+ bytes$/),
    ]);
  });

  test('shows the partitions of a partitioned table', async () => {
    const { database } = await setup('partitioned');
    const lines = await status(database);
    expect(lines.slice(0, 4)).toEqual([
      'layout: partitioned',
      'oldest row processed: none',
      'rows: about 0 in 9 partitions',
      expect.stringMatching(
        `^  ${partitionOfDay(dayAt(0))}  ${dayAt(0)}T00:00:00Z to ${dayAt(1)}T00:00:00Z  about 0 rows  \\d+ bytes$`,
      ),
    ]);
    expect(lines.at(-1)).toMatch(/^ {2}processed_events_default {2}all other days/);
  });
});

async function shapeOf(queryable: Queryable, table: string): Promise<Record<string, unknown>> {
  const columns = await allRows(queryable, {
    text: `
      select attname, format_type(atttypid, atttypmod), attnotnull, pg_get_expr(adbin, adrelid) as default
      from pg_attribute left join pg_attrdef on adrelid = attrelid and adnum = attnum
      where attrelid = $1::regclass and attnum > 0 and not attisdropped order by attnum`,
    values: [table],
  });
  const checks = await allRows(queryable, {
    text: `
      select conname, pg_get_constraintdef(oid) as definition from pg_constraint
      where conrelid = $1::regclass and contype = 'c' order by conname`,
    values: [table],
  });
  const comments = await allRows(queryable, {
    text: `select objsubid, description from pg_description where objoid = $1::regclass order by objsubid`,
    values: [table],
  });
  return { columns, checks, comments };
}

/** Returns the index definitions without the names of table and partition. */
async function indexesOf(queryable: Queryable, table: string): Promise<string[]> {
  const rows = await allRows<{ definition: string }>(queryable, {
    text: `
      select pg_get_indexdef(indexrelid) as "definition" from pg_index
      where indrelid = $1::regclass and indisvalid order by indisunique desc, 1`,
    values: [table],
  });
  return rows.map(({ definition }) =>
    definition
      .replace('CREATE ', '')
      .replace(/INDEX processed_events\w*?_(pkey|processed_at)(_idx)? ON (ONLY )?public\.\w+/, 'INDEX $1'),
  );
}
