import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Client, type ClientBase } from 'pg';
import { MIGRATIONS_DIRECTORY, STOPS_PROCESSES } from '../../src/db/migrations';
import type { DedupLayout } from '../../src/db/retention/dedup-layout';
import { startPostgres } from '../../src/dev/postgres';
import { startTemporal, type TemporalServer } from '../../src/dev/temporal';
import { packageRoot } from '../../src/platform/package-root';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import {
  hasBackend,
  hasGroups,
  hasMargin,
  hasPlans,
  INSTALLATIONS,
  UNSENT_EXITS,
  type Venue,
} from './installations';
import type { RecordedRequest } from './recorder/running-release';

/**
 * What each release has stored, as files that never change. README.md describes them. A `release` is the name of a record:
 * a version, such as `0.4.0`, or another installation of it, such as `0.4.0-two-venues`.
 */

const RECORDS = new Map(
  readdirSync(__dirname)
    .flatMap((version) =>
      INSTALLATIONS.map(({ suffix, venue }) => {
        const folder = join(__dirname, version, `stored${suffix}`);
        return [`${version}${suffix}`, { version, folder, venue }] as const;
      }),
    )
    .filter(([, { folder }]) => existsSync(folder)),
);

function recordOf(release: string) {
  const record = RECORDS.get(release);
  if (record === undefined) throw new Error(`there is no record of ${release}`);
  return record;
}

const folderOf = (release: string): string => recordOf(release).folder;

const read = (release: string, file: string): string => readFileSync(join(folderOf(release), file), 'utf8');

const linesOf = (release: string, file: string): string[] => read(release, file).trimEnd().split('\n');

/** The record with two brackets whose stops were stored and never sent. */
export const UNSENT_EXITS_RECORD = `${UNSENT_EXITS.version}${UNSENT_EXITS.suffix}`;

/** The names of all other records, which have something of every kind. */
export const STORED_RECORDS: readonly string[] = [...RECORDS.keys()].filter(
  (name) => name !== UNSENT_EXITS_RECORD,
);

/** The releases whose data is recorded. */
export const STORED_RELEASES = STORED_RECORDS.filter((name) => recordOf(name).version === name);

const VERSIONS = STORED_RELEASES.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));

export const isOfNewestRelease = (release: string): boolean => recordOf(release).version === VERSIONS.at(-1);

/** True for the records of the oldest and of the newest release. */
export const isOfOuterRelease = (release: string): boolean =>
  recordOf(release).version === VERSIONS[0] || isOfNewestRelease(release);

/** The venue of the orders whose workflows are recorded. */
export const venueOf = (release: string): Venue => recordOf(release).venue;

export const storesGroups = (release: string): boolean => hasGroups(recordOf(release).version);

export const storesMargin = (release: string): boolean => hasMargin(recordOf(release).version);

export const storesPlans = (release: string): boolean => hasPlans(recordOf(release).version);

export const storesBackend = (release: string): boolean => hasBackend(recordOf(release).version);

export interface ReleasedMigration {
  readonly sha256: string;
  /** Relative to the repository. */
  readonly path: string;
}

export function migrationsOf(release: string): ReleasedMigration[] {
  return linesOf(release, 'migrations.sha256').map((line) => {
    const [sha256 = '', path = ''] = line.split(/\s+/);
    return { sha256, path };
  });
}

/** False if a later migration stops the processes of the release. */
export function canStillRun(release: string): boolean {
  const released = new Set(migrationsOf(release).map(({ path }) => basename(path, '.sql')));
  return readdirSync(MIGRATIONS_DIRECTORY)
    .map((file) => basename(file, '.sql'))
    .every((name) => released.has(name) || !name.endsWith(STOPS_PROCESSES));
}

/** The SQL statements of the release's processes. Only the newest release has them. */
export function statementsOf(release: string): string[] {
  return linesOf(release, 'statements.sql');
}

/** The requests that users sent to the release, with its answers. */
export function requestsOf(release: string): RecordedRequest[] {
  return linesOf(release, 'requests.jsonl').map((line) => JSON.parse(line) as RecordedRequest);
}

/** The API keys by the names that the requests use. */
export function keysOf(release: string): Readonly<Record<string, string>> {
  return JSON.parse(read(release, 'keys.json')) as Record<string, string>;
}

/** The messages of the topic `executions`. */
export function executionsOf(release: string): { readonly key: string; readonly value: string }[] {
  return linesOf(release, 'executions.jsonl').map((line) => JSON.parse(line) as never);
}

/** The rows of the release, as SQL. */
export function rowsOf(release: string): string {
  return read(release, 'rows.sql') + read(release, 'long-position.sql');
}

/** Creates a database as the release has left it. */
export async function createReleasedDatabase(release: string, layout: DedupLayout): Promise<TestDatabase> {
  const database = await createEmptyDatabase();
  const connection = await database.pool.connect();
  try {
    await storeRows(connection, release, layout);
  } finally {
    connection.release(true);
  }
  return database;
}

/** Creates the schema and the rows of the release in an empty database. */
async function storeRows(connection: ClientBase, release: string, layout: DedupLayout): Promise<void> {
  await connection.query(`select set_config('tekil.dedup_layout', $1, false)`, [layout]);
  await createTables(connection, release, 'migrations', 'pgmigrations');
  if (layout === 'partitioned') {
    // The migration has created partitions for the present days.
    await connection.query(DROP_PARTITIONS);
    await connection.query(read(release, 'partitions.sql'));
  }
  await connection.query(rowsOf(release));
}

/** Runs the release's migrations of a folder, as node-pg-migrate does. */
async function createTables(
  connection: ClientBase,
  release: string,
  folder: string,
  migrationsTable: string,
): Promise<void> {
  await connection.query(
    `create table ${migrationsTable} (id serial primary key, name varchar(255) not null, run_on timestamp not null)`,
  );
  for (const { path } of migrationsOf(release)) {
    if (dirname(path) !== folder) continue;
    await connection.query(readFileSync(join(packageRoot(), path), 'utf8'));
    const name = basename(path, '.sql');
    await connection.query(`insert into ${migrationsTable} (name, run_on) values ($1, now())`, [name]);
  }
}

/** The releases whose venue adapters had a journal. */
export const RELEASES_WITH_JOURNAL = STORED_RECORDS.filter((release) =>
  existsSync(join(folderOf(release), 'journal.sql')),
);

/** Creates a journal of the release, by default that of its simulated venue, in a schema with this name. */
export async function storeJournal(
  connection: ClientBase,
  release: string,
  schema: string,
  file = 'journal.sql',
): Promise<void> {
  await connection.query(`create schema ${schema}; set search_path to ${schema}`);
  await createTables(connection, release, 'migrations/venues', 'migrations');
  await connection.query(read(release, file));
}

const DROP_PARTITIONS = `
  do $$
  declare partition regclass;
  begin
    for partition in select inhrelid from pg_inherits where inhparent = 'processed_events'::regclass loop
      execute 'drop table ' || partition;
    end loop;
  end
  $$`;

function storeWorkflows(release: string, dataDir: string): void {
  mkdirSync(join(dataDir, 'temporal'));
  const database = gunzipSync(readFileSync(join(folderOf(release), 'temporal.db.gz')));
  writeFileSync(join(dataDir, 'temporal', 'temporal.db'), database);
}

/** Fills the data folder of `tekil start` with what the release has left in PostgreSQL and Temporal. */
export async function storeLocally(release: string, dataDir: string): Promise<void> {
  const server = await startPostgres({ dataDir, durable: false });
  const connection = new Client({ connectionString: server.url });
  await connection.connect();
  await storeRows(connection, release, 'plain');
  await connection.end();
  await server.stop();
  storeWorkflows(release, dataDir);
}

/** Starts a server with the open workflows of the release. */
export async function startReleasedTemporal(release: string): Promise<TemporalServer> {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-stored-'));
  storeWorkflows(release, dataDir);
  const server = await startTemporal({ dataDir, ui: false });
  return {
    ...server,
    stop: async () => {
      await server.stop();
      rmSync(dataDir, { recursive: true });
    },
  };
}
