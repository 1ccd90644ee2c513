import { Client } from 'pg';
import { allRows, type Queryable } from '../../../src/db/pool';

interface Table {
  readonly name: string;
  readonly columns: string;
  /** An SQL expression for the values of a row, as they stand in an insert statement. */
  readonly values: string;
  readonly key: string | null;
  readonly identity: string | null;
}

/** They belong to node-pg-migrate. */
const IGNORED_TABLES = ['pgmigrations', 'migrations'];
/** Loading an earlier table adds rows to these, whose ids can collide with the recorded ones. */
const FILLED_BY_TRIGGERS = ['open_brackets', 'corrected_accounts', 'currency_pairs', 'margin_marks'];

/**
 * Returns SQL that replaces all rows of the connection's schema by the present ones. The rows that mention `apartFrom` are in a text of
 * their own, to be run after the first.
 */
export async function dumpRows(
  database: Queryable,
  apartFrom: string,
): Promise<{ readonly rows: string; readonly apart: string }> {
  const tables = await readTables(database);
  const rows = [`truncate ${tables.map(({ name }) => name).join(', ')};`];
  const apart: string[] = [];
  for (const table of tables) {
    const found = await allRows<{ values: string }>(database, {
      text: `select ${table.values} as "values" from ${table.name} order by ${table.key ?? 'ctid'}`,
    });
    const lines = found.map(({ values }) => `(${values})`);
    if (FILLED_BY_TRIGGERS.includes(table.name)) rows.push(`delete from ${table.name};`);
    rows.push(
      ...insertionOf(
        table,
        lines.filter((line) => !line.includes(apartFrom)),
      ),
    );
    apart.push(
      ...insertionOf(
        table,
        lines.filter((line) => line.includes(apartFrom)),
      ),
    );
  }
  const sequences = tables.flatMap(({ name, identity }) =>
    identity === null
      ? []
      : `select setval(pg_get_serial_sequence('${name}', '${identity}'), max(${identity})) from ${name};`,
  );
  return { rows: textOf(rows), apart: textOf([...apart, sequences.join('\n')]) };
}

function textOf(statements: readonly string[]): string {
  return `${statements.join('\n\n')}\n`;
}

function insertionOf({ name, columns }: Table, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  return [`insert into ${name} (${columns}) overriding system value values\n${lines.join(',\n')};`];
}

/** Tables in the order of their creation, because foreign keys refer to earlier ones. */
function readTables(database: Queryable): Promise<Table[]> {
  return allRows<Table>(database, {
    text: `
      select c.relname as "name",
        string_agg(a.attname, ', ' order by a.attnum) as "columns",
        string_agg('coalesce(' || case
            when a.atttypid = any('{int4,int8,numeric,bool}'::regtype[]) then a.attname || '::text'
            when a.atttypid = 'bytea'::regtype
              then $part$'''\\x' || encode($part$ || a.attname || $part$, 'hex') || ''''$part$
            else 'quote_literal(' || a.attname || '::text)' end || ', ''null'')',
          ' || '', '' || ' order by a.attnum) as "values",
        (select string_agg(k.attname, ', ' order by array_position(i.indkey::smallint[], k.attnum))
         from pg_index i join pg_attribute k on k.attrelid = c.oid and k.attnum = any(i.indkey)
         where i.indrelid = c.oid and i.indisprimary) as "key",
        max(a.attname) filter (where a.attidentity <> '') as "identity"
      from pg_class c
      join pg_attribute a on a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped and a.attgenerated = ''
      where c.relnamespace = current_schema()::regnamespace and c.relkind = 'r' and c.relname <> all($1::text[])
      group by c.oid, c.relname
      order by c.oid`,
    values: [IGNORED_TABLES],
  });
}

/** Returns SQL that creates the partitions of the dedup table. */
export async function dumpPartitions(databaseUrl: string): Promise<string> {
  const client = new Client({ connectionString: databaseUrl });
  await client.connect();
  const partitions = await allRows<{ definition: string }>(client, {
    text: `
      select 'create table ' || relname || ' partition of processed_events ' || pg_get_expr(relpartbound, oid) || ';'
        as "definition"
      from pg_class where relispartition and relkind = 'r' order by relname`,
  });
  await client.end();
  return partitions.map(({ definition }) => `${definition}\n`).join('');
}
