import type { Client } from 'pg';
import { DatabaseClient } from '../platform/database-client';
import type { Pool } from './pool';

/** Something between Tekil and PostgreSQL changes the server connection between two statements. */
class TransactionPoolingError extends Error {
  override readonly name = 'TransactionPoolingError';
}

/**
 * Refuses a connection pooler that gives each transaction another server connection. Locks, settings and prepared statements
 * belong to a connection, so Tekil needs the same one for as long as it is connected.
 * @throws {TransactionPoolingError}
 */
export async function requireSessionPooling({ options }: Pool): Promise<void> {
  const [client, other] = [new DatabaseClient(options), new DatabaseClient(options)];
  // A connection that breaks between two statements is reported by the next one. Without a listener, it would end the process.
  for (const each of [client, other]) each.on('error', () => undefined);
  try {
    await Promise.all([client.connect(), other.connect()]);
    const before = await backendOf(client);
    // In transaction mode, this transaction takes the server connection that has just become free.
    await other.query('begin');
    await backendOf(other);
    if ((await backendOf(client)) === before) return;
  } finally {
    await Promise.all([client.end(), other.end()]);
  }
  throw new TransactionPoolingError(
    'DATABASE_URL leads to a connection pooler in transaction mode, which gives each transaction another connection. ' +
      'Tekil needs session mode (pool_mode = session in PgBouncer), or a direct connection',
  );
}

async function backendOf(client: Client): Promise<number | undefined> {
  const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as "pid"');
  return rows[0]?.pid;
}
