import { allRows, type Pool } from '../../src/db/pool';
import { BUSY_ACCOUNT, type Installation } from './aged-books';

/** Measures with pg_stat_statements, which the server must have loaded. */

export interface StatementCost {
  readonly text: string;
  readonly calls: number;
  /** The pages of 8 kB that all calls have read, from memory or from disk. */
  readonly buffers: number;
}

/** Returns the statements that ran in a database during some work, the most expensive first. */
export async function costsDuring(pool: Pool, work: () => Promise<unknown>): Promise<StatementCost[]> {
  const database = '(select oid from pg_database where datname = current_database())';
  await pool.query(
    `create extension if not exists pg_stat_statements schema age; select age.pg_stat_statements_reset(0, ${database}, 0)`,
  );
  await work();
  return allRows<StatementCost>(pool, {
    text: `
      select query as "text", calls::float8 as "calls", (shared_blks_hit + shared_blks_read)::float8 as "buffers"
      from age.pg_stat_statements where dbid = ${database} and calls > 0 and query !~ 'pg_stat_statements' order by 3 desc`,
  });
}

export const shortText = ({ text }: StatementCost): string =>
  text
    .replaceAll(/[\s|]+/g, ' ')
    .trim()
    .slice(0, 100);

export const daysAgo = (days: number): string =>
  new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);

/** Returns a function that requests a path as the busy account or as an operator, and resolves with the status. */
export async function openReader(at: Installation): Promise<(path: string) => Promise<number>> {
  const client = await at.createApiKey(at.pool, BUSY_ACCOUNT);
  const operator = await at.createApiKey(at.pool, 'reader', 'operator');
  return async (path) => {
    const { key } = path.startsWith('/v1/operator/') ? operator : client;
    const response = await fetch(`${at.apiUrl}${path}`, { headers: { authorization: `Bearer ${key}` } });
    await response.arrayBuffer();
    return response.status;
  };
}
