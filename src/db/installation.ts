import type { Installation } from '../domain/installation-mark';
import { firstRow, type Queryable } from './pool';

/** Identifies an installation by the time of its first migration, which every backup has. The prefix tells a staging copy apart. */
export function findInstallation(
  queryable: Queryable,
  topicPrefix: string,
): Promise<Installation | undefined> {
  return firstRow<Installation>(queryable, {
    text: `
      select left(encode(sha256(convert_to(extract(epoch from run_on) || $1::text, 'UTF8')), 'hex'), 8) as "id",
             current_database() as "database"
      from public.pgmigrations m order by m.id limit 1`,
    values: [topicPrefix],
  });
}
