import type { Config, TemporalConfig } from '../../config/config';
import { alignHeartbeats } from '../../db/executions/booking-heartbeats';
import { createPool } from '../../db/pool';
import { prepareDatabase, type DatabaseOptions } from '../../db/roles/prepare-database';
import { registerVenues } from '../../db/venues/register-venues';
import { ensureTopics } from '../../kafka/topics';
import type { Logger } from '../../platform/logger';
import { pollUntil } from '../../platform/repeat';
import { withDatabase } from '../../platform/stored-pin';
import { applySchedules, maintenanceTaskQueue, type AppliedSchedule } from '../../temporal/schedules';
import { ensureSearchAttributes } from '../../temporal/search-attributes';
import { guardCommand, pinInstallation, refuseForeignDatabases } from './installation-pin';
import { topicOptions } from './kafka-settings';
import { markServers, refuseOtherOwners } from './server-owners';
import { temporalServer } from './temporal-server';
import { withTemporal } from './temporal-client';

export interface BootstrapOptions extends DatabaseOptions {
  /** A trial gets no pin, and doesn't mark its topics and namespace as its own. */
  readonly isTrial?: boolean;
  /** Doesn't ask whether another installation has the topics or the namespace. */
  readonly takeOver?: boolean | undefined;
}

/** Creates everything that the processes need in PostgreSQL, Temporal and Kafka. Repeated and concurrent calls are safe. */
export async function bootstrap(
  config: Config,
  logger: Logger,
  options: BootstrapOptions = {},
): Promise<void> {
  const { isTrial = false, takeOver = false } = options;
  const ownerUrl = config.DATABASE_OWNER_URL ?? config.DATABASE_URL;
  // These read files that the settings name, so a wrong path changes nothing.
  const temporal = temporalServer(config);
  const topics = topicOptions(config);
  await guardCommand(config, ownerUrl);
  // Their users may not exist yet. Only `pinInstallation` writes through these URLs, and it checks again.
  await refuseForeignDatabases(config, ownerUrl, { onUnread: () => [] });
  if (!takeOver) await refuseOtherOwners(config, ownerUrl, logger);
  await ensureSearchAttributes(temporal);
  await prepareDatabase(config, options, logger);
  await ensureTopics(topics, logger);
  await ensureVenues({ ...config, DATABASE_URL: ownerUrl }, logger);
  await withDatabase(ownerUrl, alignHeartbeats);
  // Late, because a scheduled cleanup can start at once and needs the tables and topics.
  await ensureSchedules({ ...config, DATABASE_URL: ownerUrl }, logger);
  if (isTrial) return;
  await markServers(config, ownerUrl, logger);
  // Last, so that settings which don't work are not pinned, and no process starts on half an installation.
  await pinInstallation(config, ownerUrl);
}

/** Adding the second venue reads the acknowledgements of all open orders. */
const VENUES_TIMEOUT_MS = 120_000;

/** Adds and removes venues as VENUES says. */
export async function ensureVenues(config: Config, logger: Logger): Promise<void> {
  const pool = createPool(
    {
      connectionString: config.DATABASE_URL,
      size: 1,
      statementTimeoutMs: VENUES_TIMEOUT_MS,
      connectTimeoutMs: config.DATABASE_CONNECT_TIMEOUT_MS,
      applicationName: 'tekil venues',
    },
    logger,
  );
  try {
    await registerVenues(pool, config.VENUES);
  } finally {
    await pool.end();
  }
}

/** A Temporal server that has just started can't create schedules for some seconds. */
const SCHEDULE_LIMITS = { timeoutMs: 30_000, intervalMs: 500 } as const;

/** Creates or updates the schedules of this installation. Repeated and concurrent calls are safe. */
export async function ensureSchedules(config: TemporalConfig, logger: Logger): Promise<AppliedSchedule[]> {
  const options = {
    taskQueue: maintenanceTaskQueue(config.TEMPORAL_TASK_QUEUE),
    prefix: config.TEMPORAL_SCHEDULE_PREFIX,
  };
  return withTemporal(config, logger, async (client) => {
    let cause: unknown;
    const tryOnce = () =>
      applySchedules(client, options).catch((error: unknown) => {
        cause = error;
        return undefined;
      });
    const applied = await pollUntil(tryOnce, SCHEDULE_LIMITS);
    if (applied === undefined) throw new Error('the schedules could not be created', { cause });
    return applied;
  });
}
