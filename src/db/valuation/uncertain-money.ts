import { firstRow, type Queryable } from '../pool';

/** Says why an account's money is uncertain; undefined if it isn't. */
export async function findImpossibleFill(
  queryable: Queryable,
  accountId: string,
): Promise<string | undefined> {
  const row = await firstRow<{ doubt: string | null }>(queryable, {
    text: 'select impossible_fill_of($1::text) as "doubt"',
    values: [accountId],
  });
  return row?.doubt ?? undefined;
}
