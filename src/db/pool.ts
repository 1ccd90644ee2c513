import type { Pool, PoolClient, QueryResult, QueryResultRow } from 'pg';

export { createPool } from '../platform/postgres-pool';
export type { Pool, PoolClient };

/** One SQL statement. PostgreSQL parses and plans a named one only once per connection. */
export interface Statement {
  readonly text: string;
  readonly name?: string;
  readonly values?: readonly unknown[];
}

/** A pool or one of its connections, for functions that run a single statement. */
export interface Queryable {
  query<R extends QueryResultRow>(statement: Statement): Promise<QueryResult<R>>;
}

/**
 * Finds out if the database can be written to. If not, the connection is closed, and the next one may lead to the new primary.
 * @throws an error for which `databaseFault` returns `unreachable`
 */
export async function requireWritable(queryable: Queryable): Promise<void> {
  await queryable.query({ name: 'require-writable', text: 'select require_writable()' });
}

/** SQL that formats a timestamp as RFC 3339 in UTC, always with six decimal places. */
export const rfc3339 = (timestamp: string): string =>
  `to_char(${timestamp} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`;

export const millisecondsOf = (time: string): string => `floor(extract(epoch from ${time}) * 1000)::float8`;

export const listOf = (rows: string): string =>
  `(select coalesce(json_agg(listed), '[]') from (${rows}) listed)`;

/** SQL for an interval that doubles with each earlier try, from `firstMs` up to `mostMs`. */
export const growingPause = (earlierTries: string, firstMs: number, mostMs: number): string =>
  `least(${firstMs} * 2 ^ least(${earlierTries}, 20), ${mostMs}) * interval '1 ms'`;

export async function firstRow<R extends QueryResultRow>(
  queryable: Queryable,
  statement: Statement,
): Promise<R | undefined> {
  const result = await queryable.query<R>(statement);
  return result.rows[0];
}

export async function allRows<R extends QueryResultRow>(
  queryable: Queryable,
  statement: Statement,
): Promise<R[]> {
  const result = await queryable.query<R>(statement);
  return result.rows;
}
