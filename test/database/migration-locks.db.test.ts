import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';
import { migrate as migrateTekil, MIGRATIONS_DIRECTORY } from '../../src/db/migrations';
import { silentLogger, type Logger } from '../../src/platform/logger';
import { applyMigrations } from '../../src/platform/migrator';
import { packageRoot } from '../../src/platform/package-root';
import { JournalLock } from '../../src/venues/kit/journal-lock';
import { openJournal } from '../../src/venues/kit/open-journal';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

let database: TestDatabase;
const folder = mkdtempSync(join(tmpdir(), 'tekil-migrations-'));
const readers: Client[] = [];
let plans = 0n;

beforeAll(async () => {
  database = await createEmptyDatabase();
});

afterAll(async () => {
  await Promise.all(readers.map((reader) => reader.end()));
  await database.drop();
  rmSync(folder, { recursive: true });
});

/** Holds a read lock until its transaction ends, as a dump does. */
async function startReading(table: string): Promise<Client> {
  const reader = new Client({ connectionString: database.url, application_name: 'pg_dump' });
  readers.push(reader);
  await reader.connect();
  await reader.query(`begin; lock table ${table} in access share mode`);
  return reader;
}

function recordingLogger(): { logger: Logger; warnings: object[] } {
  const warnings: object[] = [];
  const warn = (fields: object) => warnings.push(fields);
  return { logger: Object.assign(Object.create(silentLogger()) as Logger, { warn }), warnings };
}

/** Creates tables, and for each one a migration that changes it. */
async function setup(tables: readonly string[]) {
  const directory = mkdtempSync(join(folder, 'plan-'));
  for (const [index, table] of tables.entries()) {
    await database.pool.query(`create table ${table} (id integer)`);
    writeFileSync(join(directory, `000${index}_${table}.sql`), `alter table ${table} add column note text;`);
  }
  plans += 1n;
  const plan = {
    connectionString: database.url,
    applicationName: 'migrate',
    directory,
    table: `applied_${plans}`,
    lock: plans,
    prepare: () => Promise.resolve(),
  };
  const { logger, warnings } = recordingLogger();
  return { warnings, migrate: (limit = {}) => applyMigrations({ ...plan, ...limit }, logger) };
}

async function isAwaited(table: string, forMs = 0): Promise<boolean> {
  const { rowCount } = await database.pool.query(
    `select from pg_locks join pg_database d on d.oid = database and d.datname = current_database()
     where relation = $1::regclass and waitstart < clock_timestamp() - $2 * interval '1 ms'`,
    [table, forMs],
  );
  return rowCount !== 0;
}

describe('a migration', () => {
  test.concurrent('releases the tables that it has locked while another is in use, and tries again', async () => {
    const { migrate, warnings } = await setup(['orders', 'fills']);
    const dump = await startReading('fills');
    const migrating = migrate();
    await waitFor('the migration to wait', () => isAwaited('fills'));
    const { rows } = await database.pool.query('insert into orders values (1) returning *');
    expect(rows).toEqual([{ id: 1 }]);
    await dump.query('commit');
    expect(await migrating).toEqual(['0000_orders', '0001_fills']);
    expect(warnings).not.toEqual([]);
  });

  test.concurrent('adds up its waits, even if each is short', async () => {
    const tables = ['a', 'b', 'c', 'd', 'e'];
    const { migrate, warnings } = await setup(tables);
    const dumps = await Promise.all(tables.map(startReading));
    const migrating = migrate();
    for (const [index, table] of tables.entries()) {
      await waitFor(`a wait for ${table}`, () => warnings.length > 0 || isAwaited(table, 400));
      await dumps[index]!.query('commit');
    }
    expect(await migrating).toHaveLength(tables.length);
    expect(warnings).not.toEqual([]);
  });

  test.concurrent('gives up in the end, changes nothing, and names the session in its way', async () => {
    const { migrate } = await setup(['free', 'busy']);
    await startReading('busy');
    await expect(migrate({ giveUpAfterMs: 1_000 })).rejects.toThrow(
      /in use after 1 s, by process \d+ \(pg_dump\)/,
    );
    expect((await database.pool.query('select * from free')).fields).toHaveLength(1);
  });

  test.concurrent('is the one that gives way in a deadlock', async () => {
    const { migrate, warnings } = await setup(['keys', 'slow', 'events']);
    const [slow, order] = [await startReading('slow'), await startReading('events')];
    const migrating = migrate();
    await waitFor('the migration to wait', () => isAwaited('slow'));
    const ordering = order.query('insert into keys values (1); commit');
    await waitFor('the order to wait', () => warnings.length > 0 || isAwaited('keys'));
    await slow.query('commit');
    await ordering;
    expect(await migrating).toHaveLength(3);
  });

  test.concurrent('is not repeated after an error of its own', async () => {
    const { migrate, warnings } = await setup(['gone']);
    await database.pool.query('drop table gone');
    await expect(migrate()).rejects.toThrow('"gone" does not exist');
    expect(warnings).toEqual([]);
  });

  test.concurrent('of a journal gives way, too, while the adapter of an earlier release keeps the journal', async () => {
    const options = { databaseUrl: database.url, schema: 'journal', onFatal: () => undefined };
    const { runner } = await import('node-pg-migrate');
    await runner({
      ...options,
      createSchema: true,
      dir: join(packageRoot(), 'migrations', 'venues'),
      migrationsTable: 'migrations',
      direction: 'up',
      count: 2,
      log: () => undefined,
    });
    const earlier = new JournalLock(options, silentLogger());
    await earlier.acquire();
    const dump = await startReading('journal.reports');
    const opening = openJournal(options, silentLogger());
    await waitFor('the migration to wait', () => isAwaited('journal.reports'));
    await earlier.query({ text: 'select from commands' });
    await dump.query('commit');
    await earlier.release();
    const journal = await opening;
    expect((await journal.pool.query('select state from commands')).rows).toEqual([]);
    await journal.close();
  });
});

test.each([
  ['0.6.0', '0071'],
  ['0.7.0', '0086'],
  ['0.8.0', '0097'],
])(
  'the upgrade from %s holds no table that an order needs while it waits for that order',
  async (_, next) => {
    const released = await createEmptyDatabase();
    const { runner } = await import('node-pg-migrate');
    await runner({
      databaseUrl: released.url,
      dir: MIGRATIONS_DIRECTORY,
      migrationsTable: 'pgmigrations',
      direction: 'up',
      count: readdirSync(MIGRATIONS_DIRECTORY).filter((name) => name < next).length,
      log: () => undefined,
    });
    const order = await released.pool.connect();
    await order.query('begin; lock table orders in row exclusive mode');
    const migrating = migrateTekil({ connectionString: released.url }, silentLogger());
    let tables: string[] = [];
    await waitFor('the migration to wait', async () => {
      const { rows } = await released.pool.query<{ name: string }>(`
      select relname as name from pg_locks join pg_class c on c.oid = relation
      where mode <> 'AccessShareLock' and relname not like 'pg%' and pid in (
        select pid from pg_stat_activity where datname = current_database() and wait_event = 'relation')`);
      tables = rows.map(({ name }) => name);
      return tables.includes('orders');
    });
    await order.query('commit');
    order.release();
    await migrating;
    await released.drop();
    expect(tables).toEqual(['orders']);
  },
);
