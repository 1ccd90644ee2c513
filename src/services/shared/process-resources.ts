import { isIPv6 } from 'node:net';
import { hostname } from 'node:os';
/** Parts that several processes have in common. */
import { certificateExpiries } from '../../config/certificates';
import type { Config, StandaloneConfig } from '../../config/config';
import { databaseFault } from '../../db/errors';
import { logFailures } from '../../db/isolation';
import { checkMigrations, NewerDatabaseError } from '../../db/migrations';
import { DuplicateLog } from '../../db/orders/duplicates';
import { createPool, requireWritable, type Pool } from '../../db/pool';
import { checkDedupLayout } from '../../db/retention/dedup-layout';
import { requireSessionPooling } from '../../db/session-pooling';
import { requireAllVenues } from '../../db/venues/register-venues';
import { startAdminServer, watchChecks, type Checks } from '../../platform/admin-server';
import { perLifecycle, type Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { TableSizes } from '../../platform/plan-watch';
import { CONNECTION_CHECK_INTERVAL_MS, type PoolOptions } from '../../platform/postgres-pool';
import { showProbeIn } from '../../platform/probe/show-result';
import { startProbe } from '../../platform/probe/watch';
import { repeat } from '../../platform/repeat';
import { POOLS, warnOfFewConnections, type PoolName } from './connection-budget';
import { ProcessGuard } from './installation-pin';

const DATABASE_CHECK_INTERVAL_MS = 5_000;
const MIGRATION_CHECK_INTERVAL_MS = 2_000;
const CERTIFICATE_CHECK_INTERVAL_MS = 60_000;
const ALL_ADDRESSES = ['0.0.0.0', '::'];

/** The sum of the sizes of a process's pools. */
const connections = new WeakMap<Lifecycle, number>();
const guards = new WeakMap<Lifecycle, ProcessGuard>();

type PoolChoices = Partial<Pick<PoolOptions, 'size' | 'readsByKey' | 'kept' | 'idleMs'>>;

export interface PoolParts {
  readonly lifecycle: Lifecycle;
  readonly config: Config;
  readonly logger: Logger;
}

const tableSizesOf = perLifecycle(() => new TableSizes(CONNECTION_CHECK_INTERVAL_MS));
const smallPools = perLifecycle(() => new Map<PoolName, Pool>());

/** Returns a pool of `POOLS`. The first call in a process opens it. */
export function poolOf(parts: PoolParts, name: PoolName, choices: PoolChoices = {}): Pool {
  const { lifecycle, config, logger } = parts;
  const { programs, ...options } = POOLS[name];
  const pool =
    smallPools(parts).get(name) ??
    openPool(lifecycle, config, logger, `tekil ${name}`, { ...options, ...choices });
  smallPools(parts).set(name, pool);
  return pool;
}

/** Creates a connection pool that is closed when the process stops. */
export function openPool(
  lifecycle: Lifecycle,
  config: Config,
  logger: Logger,
  applicationName: string,
  options: PoolChoices = {},
): Pool {
  const pool = createPool(
    {
      connectionString: config.DATABASE_URL,
      size: config.DATABASE_POOL_SIZE,
      statementTimeoutMs: config.DATABASE_STATEMENT_TIMEOUT_MS,
      connectTimeoutMs: config.DATABASE_CONNECT_TIMEOUT_MS,
      applicationName,
      checkIntervalMs: CONNECTION_CHECK_INTERVAL_MS,
      tableSizes: tableSizesOf({ lifecycle }),
      admit: (connection) => guards.get(lifecycle)?.admit(connection, config.DATABASE_URL),
      ...options,
    },
    logger,
  );
  logFailures(pool, logger);
  connections.set(lifecycle, (connections.get(lifecycle) ?? 0) + pool.options.max);
  lifecycle.started('database pool', () => pool.end());
  return pool;
}

/** Opens the main pool of a process, and checks that it may run with this database. A fault that shows later goes to `fail`. */
export async function openDatabase(
  lifecycle: Lifecycle,
  parts: {
    readonly config: Config;
    readonly logger: Logger;
    readonly metrics: Metrics;
    readonly fail: (error: unknown) => void;
  },
  applicationName: string,
  options: PoolChoices = {},
): Promise<Pool> {
  const { config, logger, fail } = parts;
  const guard = new ProcessGuard(config);
  guards.set(lifecycle, guard);
  const pool = openPool(lifecycle, config, logger, applicationName, options);
  // This comes first, because the other checks read tables that a later release may have changed.
  await watchMigrations(lifecycle, pool, logger, fail);
  const database = { pool, venues: config.VENUES, poolSize: config.DATABASE_POOL_SIZE };
  await requireSafeDatabase(lifecycle, database, logger, fail);
  guard.enforce(fail);
  const program = applicationName.replace('tekil ', '');
  lifecycle.started('probe', startProbe(pool, program, logger, showProbeIn(parts.metrics)).stop);
  return pool;
}

export function openDuplicateLog(lifecycle: Lifecycle, pool: Pool, logger: Logger): DuplicateLog {
  const duplicates = new DuplicateLog(pool, logger);
  lifecycle.started('duplicate log', () => duplicates.close());
  return duplicates;
}

/** A readiness check that fails while the database doesn't answer or can't be written to. */
export function databaseCheck(pool: Pool): () => Promise<void> {
  return () => requireWritable(pool);
}

/**
 * Refuses to run with a database that would not recognise duplicates: because of its dedup tables, or because of a pooler that
 * changes the connection. Nor may it have a venue that the process doesn't know. Too few connections get a warning.
 * If the database doesn't answer, the process starts anyway, and the check is repeated until it does. If
 * it fails then, it calls `fail`.
 * @throws {DedupLayoutError | TransactionPoolingError}
 */
export async function requireSafeDatabase(
  lifecycle: Lifecycle,
  {
    pool,
    venues,
    poolSize,
  }: { readonly pool: Pool; readonly venues?: Config['VENUES']; readonly poolSize?: number },
  logger: Logger,
  fail: (error: unknown) => void,
  intervalMs = DATABASE_CHECK_INTERVAL_MS,
): Promise<void> {
  const isChecked = async (): Promise<boolean> => {
    try {
      await requireSessionPooling(pool);
      await checkDedupLayout(pool);
      await requireAllVenues(pool, venues);
      if (poolSize !== undefined) await warnOfFewConnections(pool, poolSize, logger);
      return true;
    } catch (error) {
      if (databaseFault(error) === 'permanent') throw error;
      logger.warn({ err: error }, 'could not check the database yet');
      return false;
    }
  };
  if (await isChecked()) return;
  const timer = setInterval(() => {
    isChecked().then((checked) => {
      if (checked) clearInterval(timer);
    }, fail);
  }, intervalMs);
  lifecycle.started('check of the database', () => {
    clearInterval(timer);
    return Promise.resolve();
  });
}

/**
 * Stops the process when the database gets a migration that this version can't work with. While the database doesn't
 * answer, the process continues.
 * @throws {NewerDatabaseError} if there is such a migration already.
 */
async function watchMigrations(
  lifecycle: Lifecycle,
  pool: Pool,
  logger: Logger,
  fail: (error: unknown) => void,
): Promise<void> {
  const findFault = async (): Promise<NewerDatabaseError | undefined> => {
    try {
      await checkMigrations(pool);
    } catch (error) {
      if (error instanceof NewerDatabaseError) return error;
      logger.warn({ err: error }, 'could not check the migrations; will retry');
    }
    return undefined;
  };
  let fault = await findFault();
  if (fault !== undefined) throw fault;
  const watch = repeat(async () => {
    if (fault !== undefined) return;
    fault = await findFault();
    if (fault !== undefined) fail(fault);
  }, MIGRATION_CHECK_INTERVAL_MS);
  lifecycle.started('check of the migrations', () => watch.stop());
}

/**
 * Serves health checks and metrics on a port of their own.
 * @param otherChecks only show in the metrics: a process that can still do a part of its work must stay in the load balancer. There,
 * they replace a readiness check of the same name
 * @returns the server's URL
 */
export async function openAdminServer(
  lifecycle: Lifecycle,
  config: StandaloneConfig,
  parts: { readonly logger: Logger; readonly metrics: Metrics; readonly tradingChecks?: Checks },
  checks: Checks,
  otherChecks: Checks = {},
): Promise<string> {
  const watch = watchChecks({ ...checks, ...otherChecks }, parts.metrics, parts.logger);
  lifecycle.started('checks', watch.stop);
  showCertificates(lifecycle, config, parts.metrics);
  const server = await startAdminServer({
    host: config.ADMIN_HOST,
    port: config.ADMIN_PORT,
    checks,
    ...parts,
  });
  lifecycle.started('admin server', () => server.close());
  parts.logger.info(
    { host: config.ADMIN_HOST, port: server.port, maxDatabaseConnections: connections.get(lifecycle) },
    'admin server started',
  );
  const host = ALL_ADDRESSES.includes(config.ADMIN_HOST) ? hostname() : config.ADMIN_HOST;
  return `http://${isIPv6(host) ? `[${host}]` : host}:${server.port}`;
}

function showCertificates(lifecycle: Lifecycle, config: StandaloneConfig, metrics: Metrics): void {
  const readExpiries = certificateExpiries(config);
  const watch = repeat(() => {
    for (const [setting, seconds] of Object.entries(readExpiries()))
      metrics.certificateExpiry.set({ setting }, seconds);
    return Promise.resolve();
  }, CERTIFICATE_CHECK_INTERVAL_MS);
  lifecycle.started('check of the certificates', watch.stop);
}
