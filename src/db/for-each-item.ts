import type { QueryResultRow } from 'pg';
import { assert } from '../domain/assert';
import { allRows, type Queryable } from './pool';

/** Returns what was read for one of the items of a page. */
export type Lookup<Item, Result> = (item: Item) => Result;

type ColumnType = 'text' | 'bigint' | 'boolean' | 'timestamptz' | 'jsonb';

interface ItemStatement<Item> {
  /** The values of an item, by names and types such as `account_id text`. */
  readonly columns: Readonly<Record<`${string} ${ColumnType}`, (item: Item) => unknown>>;
  /** A query that finds the rows of the item `s`. */
  readonly text: string;
}

/**
 * Follows an `order by`. The planner takes an unknown limit for a small one, so it chooses the index that has this order. With another,
 * it might read an account's history, or the recent rows of all accounts.
 */
export const IN_INDEX_ORDER = 'limit (select null::bigint)';

/** Runs a query for each item, in one statement that is planned once. The rows of an item keep their order. */
export async function rowsOfEach<Item, Row extends QueryResultRow>(
  queryable: Queryable,
  items: readonly Item[],
  { columns, text }: ItemStatement<Item>,
): Promise<Lookup<Item, Row[]>> {
  const lists = items.map((): Row[] => []);
  if (items.length > 0) {
    const given = Object.entries(columns).map(([column, valueOf], index) => {
      const [name, type] = column.split(' ');
      const values = items.map((item) => valueOf(item) ?? null);
      return {
        name,
        array: `$${index + 1}::${type}[]`,
        values: type === 'jsonb' ? values.map(jsonOf) : values,
      };
    });
    const rows = await allRows<Row & { itemNumber: number }>(queryable, {
      text: `
        select s.item_number::integer as "itemNumber", r.*
        from unnest(${given.map(({ array }) => array).join()}) with ordinality s (${given.map(({ name }) => name).join()}, item_number),
        lateral (${text} offset 0) r`,
      values: given.map(({ values }) => values),
    });
    for (const { itemNumber, ...row } of rows) lists[itemNumber - 1]?.push(row as unknown as Row);
  }
  return lookupOf(items.map((item, index) => [item, lists[index] ?? []]));
}

function jsonOf(value: unknown): string | null {
  return value === null ? null : JSON.stringify(value);
}

export function lookupOf<Item, Result>(pairs: Iterable<readonly [Item, Result]>): Lookup<Item, Result> {
  const results = new Map(pairs);
  return (item) => {
    assert(results.has(item), 'the item is one of the page');
    return results.get(item) as Result;
  };
}
