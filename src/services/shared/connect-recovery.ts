import type { Config, ConfigFor } from '../../config/config';
import { lockRecovery } from '../../db/books';
import { requireRecoveryRights } from '../../db/recovery/recovery-runs';
import { createPool, type Pool, type PoolClient } from '../../db/pool';
import { requireAllVenues } from '../../db/venues/register-venues';
import { ensureTopics } from '../../kafka/topics';
import type { Logger } from '../../platform/logger';
import { ensureSearchAttributes } from '../../temporal/search-attributes';
import { ensureSchedules, ensureVenues } from './bootstrap';
import { guardCommand } from './installation-pin';
import { commandTopics, topicOptions } from './kafka-settings';
import { connectExecutionDelivery, connectOrderWorkflows } from './order-workflows';
import { temporalServer } from './temporal-server';
import type { RecoveryParts } from '../../recovery/recovery-parts';
import { withTemporal } from './temporal-client';
import { storesOf } from './stores';

/** One statement numbers all events since the backup. */
const STATEMENT_TIMEOUT_MS = 1_800_000;
const POOL_SIZE = 10;

export function createRecoveryPool(config: ConfigFor<'DATABASE_URL'>, logger: Logger): Pool {
  return createPool(
    {
      connectionString: config.DATABASE_URL,
      size: POOL_SIZE,
      statementTimeoutMs: STATEMENT_TIMEOUT_MS,
      connectTimeoutMs: config.DATABASE_CONNECT_TIMEOUT_MS,
      applicationName: 'tekil recover',
    },
    logger,
  );
}

/**
 * Connects a recovery to the three stores.
 * @param repairs takes the lock of a recovery, and first creates what an empty Temporal or Kafka lacks
 * @throws {Error} if another recovery is running
 */
export async function connectRecovery<T>(
  config: Config,
  logger: Logger,
  say: (line: string) => void,
  repairs: boolean,
  work: (parts: RecoveryParts) => Promise<T>,
): Promise<T> {
  await guardCommand(config, config.DATABASE_URL);
  const pool = createRecoveryPool(config, logger);
  const lock = repairs ? await pool.connect() : undefined;
  try {
    if (lock !== undefined) await prepare(config, logger, lock);
    return await withTemporal(config, logger, (temporal) =>
      work({
        ...storesOf(config, 'tekil-recover', { pool, temporal, logger }),
        commandTopics: commandTopics(config),
        defaultRequestsPerSecond: config.API_ACCOUNT_REQUESTS_PER_SECOND,
        workflows: connectOrderWorkflows(config, temporal, pool),
        delivery: connectExecutionDelivery(config, temporal, pool),
        say,
      }),
    );
  } finally {
    lock?.release(true);
    await pool.end();
  }
}

async function prepare(config: Config, logger: Logger, lock: PoolClient): Promise<void> {
  const topics = topicOptions(config);
  await requireRecoveryRights(lock);
  if (!(await lockRecovery(lock))) throw new Error('another "tekil recover" is running');
  await ensureSearchAttributes(temporalServer(config));
  await ensureTopics(topics, logger);
  await requireAllVenues(lock, config.VENUES);
  await ensureVenues(config, logger);
  await ensureSchedules(config, logger);
}
