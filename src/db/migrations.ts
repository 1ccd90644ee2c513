import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Client } from 'pg';
import { findMissingIndexes } from '../platform/concurrent-indexes';
import type { Logger } from '../platform/logger';
import { applyMigrations } from '../platform/migrator';
import { packageRoot } from '../platform/package-root';
import { LARGE_INDEXES } from './large-indexes';
import { MIGRATION_LOCK } from './locks';
import { allRows, type Queryable } from './pool';
import { findDedupLayout, type DedupLayout } from './retention/dedup-layout';

export const MIGRATIONS_DIRECTORY = join(packageRoot(), 'migrations');
/** node-pg-migrate records the applied migrations here, by file name without extension. */
const MIGRATIONS_TABLE = 'pgmigrations';
/** Ends the name of a migration that processes without it must not survive, e.g. `0020_split_orders.stops-processes`. */
export const STOPS_PROCESSES = '.stops-processes';

interface MigrateOptions {
  readonly connectionString: string;
  /** Layout of a new database, `plain` by default. An existing database has to have this layout already. */
  readonly dedupLayout?: DedupLayout | undefined;
  /** These run before and after the migrations, on their connection and under their lock. */
  readonly before?: (client: Client) => Promise<unknown>;
  readonly after?: (client: Client) => Promise<unknown>;
}

/** Thrown if this version can't work with the database, because a newer one has migrated it. */
export class NewerDatabaseError extends Error {
  override readonly name = 'NewerDatabaseError';
}

/** Thrown if the database exists and has a different dedup layout than requested. */
export class DedupLayoutMismatchError extends Error {
  override readonly name = 'DedupLayoutMismatchError';

  constructor(existing: DedupLayout, requested: DedupLayout) {
    super(
      `The database has the ${existing} dedup layout, not the requested ${requested} one, and the layout of an existing ` +
        `database cannot be changed. To keep it, omit --dedup-layout. For the ${requested} layout, migrate a new, empty database.`,
    );
  }
}

/**
 * Applies all pending migrations in one transaction. A second call changes nothing, and concurrent calls wait for each
 * other. Migrations of a newer version are accepted unless they stop processes, so that an installation can go back.
 * @returns the names of the migrations that this call applied.
 * @throws {NewerDatabaseError | DedupLayoutMismatchError}
 */
export async function migrate(
  { connectionString, dedupLayout, before, after }: MigrateOptions,
  logger: Logger,
): Promise<readonly string[]> {
  return applyMigrations(
    {
      connectionString,
      applicationName: 'tekil migrate',
      directory: MIGRATIONS_DIRECTORY,
      table: MIGRATIONS_TABLE,
      lock: MIGRATION_LOCK,
      indexes: LARGE_INDEXES,
      prepare: async (client) => {
        if (await hasMigrationsTable(client)) await checkMigrations(client);
        await selectDedupLayout(client, dedupLayout);
        await before?.(client);
      },
      finish: after,
    },
    logger,
  );
}

/** Passes the layout to the migration that creates `processed_events`. */
async function selectDedupLayout(client: Client, requested: DedupLayout | undefined): Promise<void> {
  if (requested === undefined) return;
  const existing = await findDedupLayout(client);
  if (existing !== undefined && existing !== requested)
    throw new DedupLayoutMismatchError(existing, requested);
  await client.query(`select set_config('tekil.dedup_layout', $1::text, false)`, [requested]);
}

/**
 * Checks that the processes of this version can work with the database.
 * @throws {NewerDatabaseError} if a newer version has applied a migration that stops them.
 */
export async function checkMigrations(queryable: Queryable): Promise<void> {
  const stopping = await listAppliedMigrations(queryable, STOPS_PROCESSES);
  if (stopping.length === 0) return;
  const known = await listKnownMigrations();
  const unknown = stopping.filter((name) => !known.includes(name));
  if (unknown.length === 0) return;
  throw new NewerDatabaseError(
    `This version of Tekil can't work with the database since the migration ${unknown.join(', ')}. Start the version that added it.`,
  );
}

/** Returns the migrations of this version that the database lacks, or else the indexes that follow them. */
export async function findPendingMigrations(queryable: Queryable): Promise<string[]> {
  const applied = (await hasMigrationsTable(queryable)) ? await listAppliedMigrations(queryable) : [];
  const pending = (await listKnownMigrations()).filter((name) => !applied.includes(name));
  return pending.length > 0 ? pending : findMissingIndexes(queryable, LARGE_INDEXES);
}

export async function hasMigrationsTable(queryable: Queryable): Promise<boolean> {
  const found = await allRows(queryable, {
    text: 'select where to_regclass($1::text) is not null',
    values: [`public.${MIGRATIONS_TABLE}`],
  });
  return found.length > 0;
}

async function listKnownMigrations(): Promise<string[]> {
  const files = await readdir(MIGRATIONS_DIRECTORY);
  return files.filter((file) => file.endsWith('.sql')).map((file) => basename(file, '.sql'));
}

async function listAppliedMigrations(queryable: Queryable, ending = ''): Promise<string[]> {
  const applied = await allRows<{ name: string }>(queryable, {
    // Not prepared: it runs before a pooler that changes the connection is refused.
    text: `select name as "name" from public.${MIGRATIONS_TABLE} where name like $1::text order by id`,
    values: [`%${ending}`],
  });
  return applied.map(({ name }) => name);
}
