import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from '../platform/package-root';
import { allRows, type Queryable } from './pool';

const ROLE_FILE = join(packageRoot(), 'deploy', 'postgres', 'service-role.sql');
const TABLE_RULE =
  /^(grant|revoke)\s+([a-z, ]+?)\s+on\s+(?!schema\b)([^;]+?)\s+(?:to|from)\s+tekil_service;/gm;

export interface MissingGrant {
  readonly role: string;
  readonly privilege: string;
  readonly tables: readonly string[];
}

/**
 * Lists what service-role.sql would grant and the current user lacks. If this database uses the role tekil_service, the owner of
 * the tables, who lacks nothing, gets the list for that role.
 */
export async function findMissingGrants(queryable: Queryable): Promise<MissingGrant[]> {
  const isGranted = readRules(await readFile(ROLE_FILE, 'utf8'));
  const lacking = await allRows<MissingGrant>(queryable, {
    text: `
      select r.rolname as "role", privilege, array_agg(c.relname::text order by c.relname) as "tables"
      from pg_roles r, pg_class c, unnest(array['select', 'insert', 'update', 'delete']) as privilege
      where (r.rolname = current_user
             or r.rolname = 'tekil_service' and has_table_privilege(r.oid, to_regclass('public.orders'), 'select')
                and pg_has_role(c.relowner, 'usage'))
        and c.relnamespace = 'public'::regnamespace and c.relkind in ('r', 'p') and not c.relispartition
        and not has_table_privilege(r.oid, c.oid, privilege)
      group by 1, 2 order by 1, 2`,
  });
  return lacking
    .map((row) => ({ ...row, tables: row.tables.filter((table) => isGranted(row.privilege, table)) }))
    .filter(({ tables }) => tables.length > 0);
}

/** The last statement of the file that covers a privilege on a table decides. */
function readRules(sql: string): (privilege: string, table: string) => boolean {
  const rules = [...sql.matchAll(TABLE_RULE)];
  const covers = (list: string, name: string): boolean =>
    /^all\b/.test(list) || list.split(/,\s*/).includes(name);
  return (privilege, table) =>
    rules.findLast(
      ([, , privileges = '', tables = '']) => covers(privileges, privilege) && covers(tables, table),
    )?.[1] === 'grant';
}
