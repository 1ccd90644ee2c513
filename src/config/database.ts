import { positiveInt, postgresUrl, secretFile } from './fields';

/** The connection to PostgreSQL, in every process. */
export const databaseSettings = {
  /** The database that stores orders, executions and positions. */
  DATABASE_URL: postgresUrl,
  /** The file with DATABASE_URL, in its place; it is read at the start. */
  DATABASE_URL_FILE: secretFile,
  /** The file with the password for DATABASE_URL, which then has none; it is read for each new connection, see docs/secrets.md. */
  DATABASE_PASSWORD_FILE: secretFile,
  /** The owner of that database, for `tekil bootstrap` and `tekil migrate` alone; the default is DATABASE_URL. */
  DATABASE_OWNER_URL: postgresUrl.optional(),
  /** The file with DATABASE_OWNER_URL, in its place. */
  DATABASE_OWNER_URL_FILE: secretFile,
  /** Size of a process's main pool, beside which it has small ones; fills are booked on at most half of it. */
  DATABASE_POOL_SIZE: positiveInt.default(16),
  /** Time limit for one SQL statement. */
  DATABASE_STATEMENT_TIMEOUT_MS: positiveInt.default(5_000),
  /** Time limit for getting a connection, free or new; a login that the server has begun to answer goes on for up to five times as long. */
  DATABASE_CONNECT_TIMEOUT_MS: positiveInt.default(2_000),
};
