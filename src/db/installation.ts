import type { Installation } from '../domain/installation-mark';
import { hasMigrationsTable } from './migrations';
import { firstRow, type Queryable } from './pool';

/**
 * Identifies an installation by the time of its first migration, which every backup has. The prefix tells a staging copy apart.
 * A database without a schema has none.
 */
export async function findInstallation(
  queryable: Queryable,
  topicPrefix: string,
): Promise<Installation | undefined> {
  if (!(await hasMigrationsTable(queryable))) return undefined;
  return firstRow<Installation>(queryable, {
    text: `
      select left(encode(sha256(convert_to(extract(epoch from run_on) || $1::text, 'UTF8')), 'hex'), 8) as "id",
             current_database() as "database"
      from public.pgmigrations m order by m.id limit 1`,
    values: [topicPrefix],
  });
}
