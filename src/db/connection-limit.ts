import { assert } from '../domain/assert';
import { firstRow, type Queryable } from './pool';

/** The number of connections that the server allows ordinary users. */
export async function findConnectionLimit(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ limit: number }>(queryable, {
    text: `
      select current_setting('max_connections')::integer - current_setting('superuser_reserved_connections')::integer
             - coalesce(current_setting('reserved_connections', true)::integer, 0) as "limit"`,
  });
  assert(row !== undefined, 'a select without a table returns one row');
  return row.limit;
}
