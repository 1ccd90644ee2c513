import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { migrate } from '../../src/db/migrations';
import { createPool, type Pool } from '../../src/db/pool';
import type { DedupLayout } from '../../src/db/retention/dedup-layout';
import { startPostgres } from '../../src/dev/postgres';
import { silentLogger } from '../../src/platform/logger';

const STATEMENT_TIMEOUT_MS = 3_600_000;
const CONNECT_TIMEOUT_MS = 5_000;

/** Starts a PostgreSQL server with durable commits for the duration of `work`, and deletes its data afterwards. */
export async function withPostgres(work: (url: string, dataDir: string) => Promise<void>): Promise<void> {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-bench-'));
  try {
    const postgres = await startPostgres({ dataDir, durable: true });
    try {
      await work(postgres.url, dataDir);
    } finally {
      await postgres.stop();
    }
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

/** Creates a pool with a statement timeout of one hour. */
export function benchPool(connectionString: string, size: number, readsByKey = false): Pool {
  return createPool(
    {
      connectionString,
      size,
      readsByKey,
      statementTimeoutMs: STATEMENT_TIMEOUT_MS,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      applicationName: 'tekil bench',
    },
    silentLogger(),
  );
}

/** Runs all migrations. */
export async function migrateBench(connectionString: string, dedupLayout?: DedupLayout): Promise<void> {
  await migrate({ connectionString, dedupLayout }, silentLogger());
}

/** Returns the URL of another database on the same server. */
export function databaseAt(url: string, database: string): string {
  const target = new URL(url);
  target.pathname = `/${database}`;
  return target.href;
}
