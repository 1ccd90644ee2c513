import { join } from 'node:path';
import { Client, escapeIdentifier, type Pool } from 'pg';
import type { Logger } from '../../platform/logger';
import { packageRoot } from '../../platform/package-root';
import { createPool } from '../../platform/postgres-pool';
import { JournalLock, type LockOptions } from './journal-lock';

export interface OpenJournal {
  readonly pool: Pool;
  readonly lock: JournalLock;
  readonly close: () => Promise<void>;
}

const MIGRATIONS_DIRECTORY = join(packageRoot(), 'migrations', 'venues');
const POOL_SIZE = 8;
const STATEMENT_TIMEOUT_MS = 10_000;
const CONNECT_TIMEOUT_MS = 5_000;

/**
 * Opens the journal of an adapter, and creates or updates its tables. Only one process at a time can use a journal. A second
 * one waits until the first has ended, so an adapter can be started twice to have a replacement ready.
 */
export async function openJournal(options: LockOptions, logger: Logger): Promise<OpenJournal> {
  const { databaseUrl, schema } = options;
  const lock = new JournalLock(options, logger);
  await lock.acquire();
  try {
    await migrateJournal(databaseUrl, schema, logger);
  } catch (error) {
    await lock.release();
    throw error;
  }
  const pool = createPool(
    {
      connectionString: databaseUrl,
      schema,
      size: POOL_SIZE,
      statementTimeoutMs: STATEMENT_TIMEOUT_MS,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      applicationName: `tekil venue adapter ${schema}`,
    },
    logger,
  );
  return {
    pool,
    lock,
    close: async () => {
      await pool.end();
      await lock.release();
    },
  };
}

/** The schema of a consumer group's journal. Its name needs no quotes. */
export function schemaOf(groupId: string): string {
  return groupId.toLowerCase().replaceAll(/[^a-z0-9_]/g, '_');
}

/** Creates the schema if it is missing, and applies the pending migrations. */
async function migrateJournal(databaseUrl: string, schema: string, logger: Logger): Promise<void> {
  const client = new Client({
    connectionString: databaseUrl,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    application_name: 'tekil venue adapter migrate',
  });
  await client.connect();
  try {
    // "if not exists" would require the right to create schemas even if there is nothing to create.
    const found = await client.query('select from pg_namespace where nspname = $1::text', [schema]);
    if (found.rowCount === 0) await client.query(`create schema ${escapeIdentifier(schema)}`);
    // node-pg-migrate is an ES module, which a CommonJS build can only import dynamically.
    const { runner } = await import('node-pg-migrate');
    await runner({
      dbClient: client,
      dir: MIGRATIONS_DIRECTORY,
      direction: 'up',
      schema,
      migrationsTable: 'migrations',
      singleTransaction: true,
      // The journal has a lock of its own.
      noLock: true,
      log: (message) => {
        logger.debug({ part: 'migrations' }, message);
      },
    });
  } finally {
    await client.end();
  }
}
