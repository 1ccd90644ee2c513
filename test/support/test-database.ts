import { createHash, randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import { LARGE_INDEXES } from '../../src/db/large-indexes';
import { migrate, MIGRATIONS_DIRECTORY } from '../../src/db/migrations';
import { createPool, type Pool } from '../../src/db/pool';
import type { DedupLayout } from '../../src/db/retention/dedup-layout';
import { silentLogger } from '../../src/platform/logger';
import { waivePin, withDatabase } from '../../src/platform/stored-pin';
import { serverAddress } from './environment';

/** Advisory lock that makes parallel test files create a template one after the other. */
const TEMPLATE_LOCK = 7_024_533_872;
const TEMPLATE_LOCK_TIMEOUT_MS = 60_000;

/** A database that only one test or test file uses. */
export interface TestDatabase {
  readonly url: string;
  readonly pool: Pool;
  /** Closes the pool and drops the database, even if there are other connections. */
  drop(): Promise<void>;
}

/**
 * Most tests invent accounts as they go, and are not about their terms. So until a test chooses a default plan, an account without terms
 * trades and withdraws as on the plan `unchecked`.
 */
const UNCHECKED_UNTIL_A_DEFAULT = `
  alter function has_terms rename to has_chosen_terms;
  create function has_terms(own trading_rules) returns boolean language plpgsql stable set enable_seqscan = off as $body$
  begin
    return has_chosen_terms(own)
      or not exists (select from trading_rules where account_id = '' and symbol = '' and default_plan is not null);
  end
  $body$`;

/** Creates a migrated database whose accounts need no terms of their own. */
export async function createTestDatabase(layout: DedupLayout = 'plain'): Promise<TestDatabase> {
  return withUncheckedAccounts(await createBootstrappedDatabase(layout));
}

/** Does the same for a database that a test has migrated itself. */
export async function withUncheckedAccounts(database: TestDatabase): Promise<TestDatabase> {
  // Not with the pool: some tests count its connections.
  const client = new Client({ connectionString: database.url });
  await client.connect();
  try {
    await client.query(UNCHECKED_UNTIL_A_DEFAULT);
    await waivePin(client);
  } finally {
    await client.end();
  }
  return database;
}

/** Creates a database as `bootstrap` leaves it, but unpinned. It is a copy of a template, which is migrated only once per server. */
export async function createBootstrappedDatabase(layout: DedupLayout = 'plain'): Promise<TestDatabase> {
  const template = await withServer((client) => ensureTemplate(client, layout));
  // Copying the files takes half the time of the default, which writes all pages to the log.
  const database = await openTestDatabase(`template ${template} strategy file_copy`);
  const name = new URL(database.url).pathname.slice(1);
  await withServer((client) => client.query(`revoke connect on database ${name} from public`));
  return database;
}

/** Creates a database without any tables, for tests of the migrations. */
export async function createEmptyDatabase(): Promise<TestDatabase> {
  return openTestDatabase('template template0 strategy file_copy');
}

/** Creates a migrated database with the options of a locale, which a copy of the template can't have. */
export async function createDatabaseWith(locale: string): Promise<TestDatabase> {
  const database = await openTestDatabase(`template template0 strategy file_copy ${locale}`);
  await migrate({ connectionString: database.url, dedupLayout: 'plain' }, silentLogger());
  return withUncheckedAccounts(database);
}

/** Counts the connections to this database that are waiting for a lock. */
export async function countLockWaits(pool: Pool): Promise<number> {
  const { rowCount } = await pool.query(
    `select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`,
  );
  return rowCount ?? 0;
}

async function openTestDatabase(source: string): Promise<TestDatabase> {
  const name = `tekil_test_${randomUUID().replaceAll('-', '')}`;
  await withServer((client) => client.query(`create database ${name} ${source}`));
  const url = urlOf(name);
  const pool = createPool(
    {
      connectionString: url,
      size: 16,
      statementTimeoutMs: 20_000,
      connectTimeoutMs: 10_000,
      applicationName: 'tekil test',
    },
    silentLogger(),
  );
  return {
    url,
    pool,
    drop: async () => {
      await pool.end();
      await withServer((client) => client.query(`drop database if exists ${name} with (force)`));
    },
  };
}

async function ensureTemplate(client: Client, dedupLayout: DedupLayout): Promise<string> {
  const name = `tekil_template_unpinned_${templateDigest(dedupLayout)}`;
  // The session holds the lock, so a test run that is killed doesn't block the next one.
  await client.query('select pg_advisory_lock($1::bigint)', [TEMPLATE_LOCK]);
  const found = await client.query('select 1 from pg_database where datname = $1::text', [name]);
  if (found.rowCount === 1) return name;
  const building = `${name}_building`;
  await client.query(`drop database if exists ${building} with (force)`);
  await client.query(`create database ${building} template template0`);
  await migrate({ connectionString: urlOf(building), dedupLayout }, silentLogger());
  await withDatabase(urlOf(building), waivePin);
  await client.query(`alter database ${building} rename to ${name}`);
  return name;
}

/** Changes with everything that the template depends on: the migrations and indexes, the layout and, if partitioned, the day. */
function templateDigest(layout: DedupLayout): string {
  const hash = createHash('sha256').update(layout).update(JSON.stringify(LARGE_INDEXES));
  if (layout === 'partitioned') hash.update(new Date().toISOString().slice(0, 10));
  for (const file of readdirSync(MIGRATIONS_DIRECTORY).sort()) {
    if (!file.endsWith('.sql')) continue;
    hash.update(file).update(readFileSync(join(MIGRATIONS_DIRECTORY, file)));
  }
  return hash.digest('hex').slice(0, 16);
}

function urlOf(database: string): string {
  const url = new URL(serverAddress('DATABASE_URL'));
  url.pathname = `/${database}`;
  return url.href;
}

async function withServer<T>(work: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client({
    connectionString: serverAddress('DATABASE_URL'),
    lock_timeout: TEMPLATE_LOCK_TIMEOUT_MS,
    application_name: 'tekil test set-up',
  });
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
}
