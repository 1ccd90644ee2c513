import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  DedupLayoutMismatchError,
  migrate,
  MIGRATIONS_DIRECTORY,
  NewerDatabaseError,
} from '../../src/db/migrations';
import { allRows } from '../../src/db/pool';
import { findDedupLayout, type DedupLayout } from '../../src/db/retention/dedup-layout';
import { silentLogger } from '../../src/platform/logger';
import { dumpSchema, readFunctions, SCHEMA_FILE } from '../support/dump-schema';
import { serverAddress } from '../support/environment';
import { startService } from '../support/service-process';
import { createEmptyDatabase, createBootstrappedDatabase, type TestDatabase } from '../support/test-database';

const databases: TestDatabase[] = [];

afterEach(async () => {
  for (const database of databases.splice(0)) await database.drop();
});

interface Setup {
  readonly database: TestDatabase;
  readonly runMigrations: (dedupLayout?: DedupLayout) => Promise<readonly string[]>;
  readonly appliedMigrations: () => Promise<readonly unknown[]>;
}

async function setup(create: () => Promise<TestDatabase>): Promise<Setup> {
  const database = await create();
  databases.push(database);
  return {
    database,
    runMigrations: (dedupLayout) => migrate({ connectionString: database.url, dedupLayout }, silentLogger()),
    appliedMigrations: () =>
      allRows(database.pool, { text: 'select id, name, run_on from pgmigrations order by id' }),
  };
}

describe('the migrations', () => {
  test('create the committed schema', async () => {
    const { database } = await setup(() => createBootstrappedDatabase());
    expect(await dumpSchema(database.pool)).toBe(readFileSync(SCHEMA_FILE, 'utf8'));
  });

  test('create exactly the functions in migrations/functions', async () => {
    const { pool } = (await setup(() => createBootstrappedDatabase())).database;
    const migrated = await readFunctions(pool);
    const folder = join(MIGRATIONS_DIRECTORY, 'functions');
    const files = readdirSync(folder).sort();
    expect(migrated.map(({ name }) => `${name}.sql`).sort()).toEqual(files);
    for (const { name } of migrated) await pool.query(`drop function ${name} cascade`);
    const texts = files.map((file) => readFileSync(join(folder, file), 'utf8'));
    await pool.query(['set local check_function_bodies = off;', ...texts].join('\n'));
    expect(await readFunctions(pool)).toEqual(migrated);
  });

  test('change nothing if they run again', async () => {
    const { database, runMigrations, appliedMigrations } = await setup(createEmptyDatabase);
    const first = await runMigrations();
    expect(first).toContain('0001_operators');
    const before = { schema: await dumpSchema(database.pool), applied: await appliedMigrations() };
    expect(await runMigrations()).toEqual([]);
    expect({ schema: await dumpSchema(database.pool), applied: await appliedMigrations() }).toEqual(before);
  });

  test('run once if several processes start them at the same time', async () => {
    const { runMigrations, appliedMigrations } = await setup(createEmptyDatabase);
    const outcomes = await Promise.all([runMigrations(), runMigrations(), runMigrations()]);
    const applied = outcomes.flat();
    expect(new Set(applied).size).toBe(applied.length);
    expect(await appliedMigrations()).toHaveLength(applied.length);
  });

  test('accept the database of a newer version, unless one of its migrations stops processes', async () => {
    const { database, runMigrations } = await setup(() => createBootstrappedDatabase());
    const apply = (name: string): Promise<unknown> =>
      database.pool.query('insert into pgmigrations (name, run_on) values ($1, now())', [name]);
    await apply('9998_from-the-future');
    expect(await runMigrations()).toEqual([]);
    await apply('9999_from-the-future.stops-processes');
    const before = await dumpSchema(database.pool);
    const refusal = await runMigrations().catch((error: unknown) => error);
    expect(refusal).toBeInstanceOf(NewerDatabaseError);
    expect(String(refusal)).toContain('9999_from-the-future');
    expect(await dumpSchema(database.pool)).toBe(before);
  });

  test.each(['plain', 'partitioned'] as const)('keep the %s dedup layout of a database', async (layout) => {
    const { database, runMigrations } = await setup(createEmptyDatabase);
    await runMigrations(layout);
    expect(await findDedupLayout(database.pool)).toBe(layout);
    expect(await runMigrations()).toEqual([]);
    expect(await runMigrations(layout)).toEqual([]);
    const refusal = await runMigrations(layout === 'plain' ? 'partitioned' : 'plain').catch(
      (error: unknown) => error,
    );
    expect(refusal).toBeInstanceOf(DedupLayoutMismatchError);
    expect(String(refusal)).toContain(`The database has the ${layout} dedup layout`);
    expect(String(refusal)).toContain('omit --dedup-layout');
    expect(await findDedupLayout(database.pool)).toBe(layout);
  });
});

test('a running process stops at a migration of a newer version only if its name says so', async () => {
  const { database } = await setup(() => createBootstrappedDatabase());
  const apply = (name: string): Promise<unknown> =>
    database.pool.query('insert into pgmigrations (name, run_on) values ($1, now())', [name]);
  await apply('9998_from-the-future');
  const running = await startService('dist/src/services/console.js', {
    DATABASE_URL: database.url,
    TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
    KAFKA_BROKERS: serverAddress('KAFKA_BROKERS'),
    CONSOLE_PORT: '0',
  });
  await apply('9999_from-the-future.stops-processes');
  expect(await running.exited).toBe(1);
  expect(running.log()).toContain('since the migration 9999_from-the-future.stops-processes');
});

describe('the schema dump', () => {
  test('changes with every kind of change to a table or function', async () => {
    const { database } = await setup(() => createBootstrappedDatabase());
    const changes = [
      'alter table api_keys add column note text',
      "alter table api_keys alter column note set default 'none'",
      'alter table api_keys alter column note set not null',
      "alter table api_keys add constraint note_check check (note <> '')",
      'create index api_keys_note on api_keys (note)',
      "comment on column api_keys.note is 'The owner''s note'",
      "comment on table api_keys is 'Changed'",
      "create function stamp() returns trigger language plpgsql as 'begin return new; end'",
      "create or replace function stamp() returns trigger language plpgsql as 'begin return null; end'",
      "comment on function stamp() is 'Changed'",
      'create trigger api_keys_stamp before insert on api_keys for each row execute function stamp()',
      'alter trigger api_keys_stamp on api_keys rename to api_keys_stamped',
    ];
    const dump = async () =>
      JSON.stringify([await dumpSchema(database.pool), await readFunctions(database.pool)]);
    const seen = new Set([await dump()]);
    for (const change of changes) {
      await database.pool.query(change);
      seen.add(await dump());
    }
    expect(seen.size).toBe(changes.length + 1);
  });

  test.each([
    [
      'create materialized view open_keys as select key_id from api_keys where revoked_at is null',
      'open_keys (relation kind m)',
    ],
    ['create aggregate total (numeric) (sfunc = numeric_add, stype = numeric)', 'total (aggregate)'],
    ["create type colour as enum ('red')", 'colour (type)'],
  ])('fails for an object that it does not support: %s', async (change, named) => {
    const { database } = await setup(() => createBootstrappedDatabase());
    await database.pool.query(change);
    await expect(dumpSchema(database.pool)).rejects.toThrow(named);
  });
});
