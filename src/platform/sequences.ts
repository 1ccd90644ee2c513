import { escapeLiteral, type Pool } from 'pg';

/** Without an index, only this many rows are compared. That finds a sequence that has started again from 1. */
const MAX_UNINDEXED_ROWS = 10_000;

/** A sequence that numbers a column. The names are quoted for SQL. */
export interface Sequence {
  readonly name: string;
  readonly table: string;
  readonly column: string;
  readonly isIndexed: boolean;
  readonly isReadable: boolean;
}

/** Lists the sequences of those tables in some schemas that the user may read. */
export async function listSequences(pool: Pool, schemas: readonly string[]): Promise<Sequence[]> {
  const { rows } = await pool.query<Sequence>({
    text: `
      select format('%I.%I', n.nspname, s.relname) as "name", format('%I.%I', n.nspname, t.relname) as "table",
             quote_ident(a.attname) as "column", has_sequence_privilege(s.oid, 'select') as "isReadable",
             exists (select from pg_index where indrelid = t.oid and indkey[0] = a.attnum and indpred is null) as "isIndexed"
      from pg_class s
      join pg_namespace n on n.oid = s.relnamespace
      join pg_depend d on d.classid = 'pg_class'::regclass and d.objid = s.oid and d.deptype in ('a', 'i')
      join pg_class t on t.oid = d.refobjid
      join pg_attribute a on a.attrelid = t.oid and a.attnum = d.refobjsubid
      where s.relkind = 'S' and n.nspname = any ($1::text[]) and a.atttypid in ('integer'::regtype, 'bigint'::regtype)
        and has_schema_privilege(n.oid, 'usage') and has_table_privilege(t.oid, 'select')
      order by 1`,
    values: [schemas],
  });
  return rows;
}

/** Describes each readable sequence whose next number isn't above those of its table, as after a move by logical replication. */
export async function findSequenceFaults(pool: Pool, sequences: readonly Sequence[]): Promise<string[]> {
  const readable = sequences.filter(({ isReadable }) => isReadable);
  const { rows } = await pool.query<{ behind: (boolean | null)[] }>(
    `select array[${readable.map(isBehind).join(', ')}]::boolean[] as "behind"`,
  );
  return readable.filter((_, index) => rows[0]?.behind[index] === true).map(faultOf);
}

/** SQL. The sequence is read after the statement's snapshot was taken, so a concurrent insert can't make it seem behind. */
function isBehind({ name, table, column, isIndexed }: Sequence): string {
  const rows = isIndexed ? table : `(select ${column} from ${table} limit ${MAX_UNINDEXED_ROWS}) sample`;
  return `(select max(${column}) from ${rows}) >= (select last_value + is_called::integer from ${name})`;
}

function faultOf({ name, table, column }: Sequence): string {
  const remedy = `select setval(${escapeLiteral(name)}, max(${column})) from ${table}`;
  return `the sequence ${name} is behind its table; run as its owner: ${remedy}`;
}
