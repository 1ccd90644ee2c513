import { findConnectionLimit } from '../../db/connection-limit';
import type { Queryable } from '../../db/pool';
import type { Logger } from '../../platform/logger';

/** One for a run, and one that shows the last finding. */
const PROBE_CONNECTIONS = 2;

/** The most connections to PostgreSQL in each program's pools: its main pool, and the small ones of its other parts. */
export function connectionsOf(
  poolSize: number,
): Record<'order-api' | 'order-worker' | 'fill-bridge' | 'console', number> {
  return { 'order-api': poolSize + 13, 'order-worker': poolSize + 23, 'fill-bridge': poolSize, console: 12 };
}

/** Warns if the server couldn't serve the smallest installation without a single point of failure. */
export async function warnOfFewConnections(
  queryable: Queryable,
  poolSize: number,
  logger: Logger,
): Promise<void> {
  const { console: once, ...twice } = connectionsOf(poolSize);
  const processes = [once, ...Object.values(twice), ...Object.values(twice)];
  const needed = processes.reduce((sum, each) => sum + each + PROBE_CONNECTIONS, 0);
  const allowed = await findConnectionLimit(queryable);
  if (allowed >= needed) return;
  logger.warn(
    { allowed, needed },
    `PostgreSQL allows ${allowed} connections, but two each of order-api, order-worker and fill-bridge and a console may open ${needed}; ` +
      'raise max_connections and any CONNECTION LIMIT of the user or the database, or lower DATABASE_POOL_SIZE',
  );
}
