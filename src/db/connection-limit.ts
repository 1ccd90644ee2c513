import { assert } from '../domain/assert';
import { firstRow, type Queryable } from './pool';

/** The number of connections that the server allows this user in this database. A pooler's limits aren't visible. */
export async function findConnectionLimit(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ limit: number }>(queryable, {
    text: `
      select least(
        current_setting('max_connections')::integer - current_setting('superuser_reserved_connections')::integer
          - coalesce(current_setting('reserved_connections', true)::integer, 0),
        (select least(nullif(r.rolconnlimit, -1), nullif(d.datconnlimit, -1)) from pg_roles r, pg_database d
         where r.rolname = session_user and not r.rolsuper and d.datname = current_database())) as "limit"`,
  });
  assert(row !== undefined, 'a select without a table returns one row');
  return row.limit;
}
