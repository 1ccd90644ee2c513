import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from '../platform/package-root';
import { allRows, type Queryable } from './pool';

const ROLE_FILE = join(packageRoot(), 'deploy', 'postgres', 'service-role.sql');
const TABLE_RULE =
  /^(grant|revoke)\s+([\w, ()]+?)\s+on\s+(?!schema\b|all sequences\b)([^;]+?)\s+(?:to|from)\s+tekil_service;/gm;
/** A privilege on one column, such as `update (is_published)`. */
const COLUMN_PRIVILEGE = /(?<=^grant )\w+ \(\w+\)/gm;

interface MissingGrant {
  readonly role: string;
  readonly privilege: string;
  readonly tables: readonly string[];
}

/**
 * Lists what service-role.sql would grant and the current user lacks. If this database uses the role tekil_service, the owner of
 * the tables, who lacks nothing, gets the list for that role.
 */
export async function findMissingGrants(queryable: Queryable): Promise<MissingGrant[]> {
  const sql = await readFile(ROLE_FILE, 'utf8');
  const isGranted = readRules(sql);
  const lacking = await allRows<MissingGrant>(queryable, {
    text: `
      select r.rolname as "role", privilege, array_agg(c.relname::text order by c.relname) as "tables"
      from pg_roles r, pg_class c, unnest($1::text[]) as privilege
      where (r.rolname = current_user
             or r.rolname = 'tekil_service' and has_table_privilege(r.oid, to_regclass('public.orders'), 'select')
                and pg_has_role(c.relowner, 'usage'))
        and c.relnamespace = 'public'::regnamespace and c.relkind in ('r', 'p') and not c.relispartition
        and not has_table_privilege(r.oid, c.oid, split_part(privilege, ' ', 1))
        and not exists (select from pg_attribute a
                        where a.attrelid = c.oid and case when split_part(privilege, ' ', 2) = '(' || a.attname || ')'
                          then has_column_privilege(r.oid, c.oid, a.attnum, split_part(privilege, ' ', 1)) end)
      group by 1, 2 order by 1, 2`,
    values: [['select', 'insert', 'update', 'delete', ...new Set(sql.match(COLUMN_PRIVILEGE))]],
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
