import { createPool, type Pool } from '../../src/db/pool';
import { alignGrants } from '../../src/db/roles/grants';
import { rolesOf } from '../../src/db/roles/server';
import { silentLogger } from '../../src/platform/logger';
import type { TestDatabase } from '../support/test-database';

/** The role of the processes in a test's database. */
export function serviceRoleOf(url: string): string {
  return rolesOf(new URL(url).pathname.slice(1)).service;
}

/** Creates that role, and gives it the rights that `tekil bootstrap` would. */
export async function grantServiceRole(owner: Pool): Promise<void> {
  const service = serviceRoleOf(owner.options.connectionString!);
  await owner.query(`do $$ begin create role ${service}; exception when duplicate_object then null; end $$`);
  await alignGrants(owner, { service }, []);
}

/** Opens a pool that has only the rights of the processes. */
export async function connectAsService(database: TestDatabase): Promise<Pool> {
  await grantServiceRole(database.pool);
  const url = new URL(database.url);
  url.searchParams.set('options', `-c role=${serviceRoleOf(database.url)}`);
  const limits = { size: 16, statementTimeoutMs: 20_000, connectTimeoutMs: 10_000 };
  return createPool({ connectionString: url.href, applicationName: 'tekil test', ...limits }, silentLogger());
}
