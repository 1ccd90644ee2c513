import { findConnectionLimit } from '../../db/connection-limit';
import type { Queryable } from '../../db/pool';
import type { Logger } from '../../platform/logger';
import type { PoolOptions } from '../../platform/postgres-pool';

/** One for a run, and one that shows the last finding. */
const PROBE_CONNECTIONS = 2;

export type Program = 'order-api' | 'order-worker' | 'fill-bridge' | 'console';

interface SmallPool extends Partial<
  Pick<PoolOptions, 'readsByKey' | 'kept' | 'idleMs' | 'statementTimeoutMs'>
> {
  readonly size: number;
  readonly programs: readonly Program[];
}

const WORKERS = ['order-api', 'order-worker'] as const;
/** The pool of shared tasks is only open in the process that has their turns. It outlasts the rest of a task without work. */
const WHILE_IN_TURN = { kept: 0, idleMs: 15_000 };

/** The pools beside each program's main pool, so that no work waits for the connections of another. PostgreSQL shows `tekil NAME`. */
export const POOLS = {
  cancels: { programs: WORKERS, size: 3, kept: 1, readsByKey: true },
  // Three plans leave a connection for single statements.
  groups: { programs: WORKERS, size: 4, kept: 2, readsByKey: true },
  'cancel requests': { programs: ['order-api', 'console'], size: 3 },
  // API keys are cached.
  'order-api keys': { programs: ['order-api'], size: 2, kept: 1 },
  'order-api readiness': { programs: ['order-api'], size: 1 },
  'console readiness': { programs: ['console'], size: 1 },
  // Each activity uses one connection, and one replaces a broken one. The verification reads a page of fills in one statement.
  maintenance: { programs: ['order-worker'], size: 8, kept: 0, statementTimeoutMs: 60_000 },
  repairs: { programs: ['order-worker'], size: 2, ...WHILE_IN_TURN },
  'protection check': { programs: ['order-worker'], size: 1, ...WHILE_IN_TURN },
  margin: { programs: ['order-worker'], size: 2 },
  // Its transaction stays open while Kafka answers.
  'event publisher': { programs: ['order-worker'], size: 1 },
  'venue health': { programs: ['order-worker'], size: 1 },
  'quote recorder': { programs: ['order-worker'], size: 1, kept: 0, idleMs: 1_000 },
  // Its queries normally take milliseconds. A metric is not worth a long one.
  'backlog sampler': { programs: ['order-worker'], size: 1, kept: 0, statementTimeoutMs: 1_000 },
} as const satisfies Record<string, SmallPool>;

export type PoolName = keyof typeof POOLS;

export const CONSOLE_CONNECTIONS = 8;

/** The most connections to PostgreSQL in each program's pools. */
export function connectionsOf(poolSize: number): Record<Program, number> {
  const sumOf = (program: Program, main = poolSize): number =>
    Object.values<SmallPool>(POOLS).reduce(
      (sum, { programs, size }) => (programs.includes(program) ? sum + size : sum),
      main,
    );
  return {
    'order-api': sumOf('order-api'),
    'order-worker': sumOf('order-worker'),
    'fill-bridge': sumOf('fill-bridge'),
    console: sumOf('console', CONSOLE_CONNECTIONS),
  };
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
