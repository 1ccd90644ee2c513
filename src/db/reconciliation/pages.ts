import { allRows, type PoolClient, type Queryable, type Statement } from '../pool';

/** Rows that are stored or compared at a time, so that the size of a statement doesn't matter. */
export const PAGE_ROWS = 5_000;

/** Reads the rows that a query has at the start, page by page, within a transaction. Read them to the end. */
export async function* pagesOf<Row extends object>(
  connection: PoolClient,
  cursor: string,
  query: Statement,
): AsyncGenerator<Row[]> {
  await (connection as Queryable).query({
    ...query,
    text: `declare ${cursor} no scroll cursor for ${query.text}`,
  });
  let page: Row[];
  do {
    page = await allRows<Row>(connection, { text: `fetch ${PAGE_ROWS} from ${cursor}` });
    if (page.length > 0) yield page;
  } while (page.length === PAGE_ROWS);
  await connection.query({ text: `close ${cursor}` });
}
