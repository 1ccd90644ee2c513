import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { escapeIdentifier, type Pool } from 'pg';
import type { Logger } from '../../platform/logger';
import { applyMigrations } from '../../platform/migrator';
import { packageRoot } from '../../platform/package-root';
import { CONNECTION_CHECK_INTERVAL_MS, createPool } from '../../platform/postgres-pool';
import { logSecretFilesTo } from '../../platform/secret-file';
import { findSequenceFaults, listSequences } from '../../platform/sequences';
import { refuseCopy } from '../../platform/stored-pin';
import type { AdapterKafka } from './adapter-kafka';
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
const INSUFFICIENT_PRIVILEGE = '42501';

/**
 * Opens the journal of an adapter, and creates or updates its tables. Only one process at a time can use a journal. A second
 * one waits until the first has ended, so an adapter can be started twice to have a replacement ready.
 */
export async function openJournal(options: LockOptions, logger: Logger): Promise<OpenJournal> {
  const { databaseUrl, schema } = options;
  logSecretFilesTo(logger);
  // Before the lock, so that the process that has the journal keeps trading while a migration waits for a table.
  await migrateJournal(databaseUrl, schema, logger).catch((cause: unknown) => {
    if ((cause as { readonly code?: unknown }).code !== INSUFFICIENT_PRIVILEGE) throw cause;
    const remedy = `put the adapter's own user into VENUE_DATABASE_URL, and run "tekil bootstrap --journal ${schema}"`;
    throw new Error(`the database's user may not keep the journal ${schema}; ${remedy}`, { cause });
  });
  const lock = new JournalLock(options, logger);
  await lock.acquire();
  const pool = createPool(
    {
      connectionString: databaseUrl,
      schema,
      size: POOL_SIZE,
      readsByKey: true,
      checkIntervalMs: CONNECTION_CHECK_INTERVAL_MS,
      statementTimeoutMs: STATEMENT_TIMEOUT_MS,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      applicationName: `tekil venue adapter ${schema}`,
    },
    logger,
  );
  await logSequenceFaults(pool, schema, logger);
  return {
    pool,
    lock,
    close: async () => {
      await pool.end();
      await lock.release();
    },
  };
}

/** @throws {PinError} if the journal may be a copy of the one that belongs to these topics */
export function refuseCopiedJournal(
  databaseUrl: string,
  groupId: string,
  { brokers, topicPrefix = '' }: AdapterKafka,
): Promise<void> {
  return refuseCopy(databaseUrl, { brokers, topicPrefixes: [topicPrefix] }, schemaOf(groupId));
}

/** The adapter starts anyway: it can still cancel orders, and its reports are tried again. */
async function logSequenceFaults(pool: Pool, schema: string, logger: Logger): Promise<void> {
  try {
    for (const fault of await findSequenceFaults(pool, await listSequences(pool, [schema])))
      logger.error(fault);
  } catch (error) {
    logger.warn({ err: error }, 'the sequences of the journal could not be checked');
  }
}

/** The schema of a consumer group's journal. Its name needs no quotes. */
export function schemaOf(groupId: string): string {
  return groupId.toLowerCase().replaceAll(/[^a-z0-9_]/g, '_');
}

/** Creates the schema if it is missing, and applies the pending migrations. */
async function migrateJournal(databaseUrl: string, schema: string, logger: Logger): Promise<void> {
  await applyMigrations(
    {
      connectionString: databaseUrl,
      applicationName: 'tekil venue adapter migrate',
      directory: MIGRATIONS_DIRECTORY,
      table: 'migrations',
      schema,
      lock: createHash('sha256').update(`migrations of ${schema}`).digest().readBigInt64BE(),
      prepare: async (client) => {
        // "if not exists" would require the right to create schemas even if there is nothing to create.
        const found = await client.query('select from pg_namespace where nspname = $1::text', [schema]);
        if (found.rowCount === 0) await client.query(`create schema ${escapeIdentifier(schema)}`);
      },
    },
    logger,
  );
}
