import { allRows, firstRow, type Queryable } from '../pool';

/** Names are similar if they differ in case and signs only, as `SIM` and `Sim-`. */
const LETTERS = (name: string): string => `lower(regexp_replace(${name}, '[^A-Za-z0-9]', '', 'g'))`;

/** Each different value of an indexed column. It is read by jumping, so its cost doesn't grow with the table. */
const valuesOf = (column: string, table: string): string => `
  (select ${column} from ${table} order by ${column} limit 1)
  union all
  select (select t.${column} from ${table} t where t.${column} > v.value order by t.${column} limit 1)
  from values_of_${table} v where v.value is not null`;

/** Finds a source that has executions and a name similar to one that has none. */
export async function findSimilarSource(queryable: Queryable, source: string): Promise<string | undefined> {
  const row = await firstRow<{ source: string }>(queryable, {
    text: `
      with recursive values_of_fills (value) as (${valuesOf('source', 'fills')})
      select value as "source" from values_of_fills
      where ${LETTERS('value')} = ${LETTERS('$1::text')} and not exists (select from fills where source = $1::text)
      limit 1`,
    values: [source],
  });
  return row?.source;
}

interface SimilarAccount {
  readonly unknown: string;
  readonly similar: string;
}

/** Finds the accounts that have no orders, and have names similar to others that do. */
export async function findSimilarAccounts(
  queryable: Queryable,
  accounts: readonly string[],
): Promise<SimilarAccount[]> {
  return allRows<SimilarAccount>(queryable, {
    text: `
      with recursive values_of_orders (value) as (${valuesOf('account_id', 'orders')})
      select name as "unknown", min(value) as "similar"
      from unnest($1::text[]) as name join values_of_orders on ${LETTERS('value')} = ${LETTERS('name')}
      where not exists (select from orders where account_id = name)
      group by name order by name`,
    values: [accounts],
  });
}
