import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPool, type Pool } from '../../src/db/pool';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import type { TestDatabase } from '../support/test-database';

/** Runs deploy/postgres/service-role.sql. */
export async function grantServiceRole(owner: Pool): Promise<void> {
  await owner.query(readFileSync(join(packageRoot(), 'deploy', 'postgres', 'service-role.sql'), 'utf8'));
}

/** Opens a pool that has only the rights of the role that is recommended for production. */
export async function connectAsService(database: TestDatabase): Promise<Pool> {
  await grantServiceRole(database.pool);
  const url = new URL(database.url);
  url.searchParams.set('options', '-c role=tekil_service');
  const limits = { size: 16, statementTimeoutMs: 20_000, connectTimeoutMs: 10_000 };
  return createPool({ connectionString: url.href, applicationName: 'tekil test', ...limits }, silentLogger());
}
