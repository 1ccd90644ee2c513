import type { Client, QueryResult, QueryResultRow } from 'pg';
import type { Logger } from './logger';

/** For the name of each index, what follows `on` in `create index`. */
export type Indexes = Readonly<Record<string, string>>;

interface Database {
  query<R extends QueryResultRow>(statement: { text: string; values: unknown[] }): Promise<QueryResult<R>>;
}

const NOTICE_AFTER_MS = 10_000;

/** Returns the names of the indexes that don't exist, or whose build hasn't finished. */
export async function findMissingIndexes(database: Database, indexes: Indexes): Promise<string[]> {
  const { rows } = await database.query<{ name: string }>({
    text: `
      select name as "name" from unnest($1::text[]) with ordinality as wanted (name, place)
      where not exists (select from pg_index where indexrelid = to_regclass(name) and indisvalid) order by place`,
    values: [Object.keys(indexes)],
  });
  return rows.map(({ name }) => name);
}

/**
 * Builds the missing indexes while their tables are in use. Only one caller may do so at a time.
 * @param waitMs limits each wait for an older transaction. No statement of the processes queues behind that wait.
 */
export async function buildIndexes(
  client: Client,
  indexes: Indexes,
  waitMs: number,
  logger: Logger,
): Promise<void> {
  await client.query(`set lock_timeout = ${waitMs}`);
  for (const name of await findMissingIndexes(client, indexes)) {
    const notice = setTimeout(() => {
      logger.info(
        { index: name },
        'an index is being built, or waits for an older transaction; trading goes on',
      );
    }, NOTICE_AFTER_MS);
    try {
      // A build that was interrupted leaves an invalid index.
      await client.query(`drop index concurrently if exists ${name}`);
      await client.query(`create index concurrently ${name} on ${indexes[name]}`);
    } catch (error) {
      throw new Error(
        `The migrations are applied, but the index ${name} is missing (${String(error)}). Run the command again while no dump or other long transaction is open.`,
        { cause: error },
      );
    } finally {
      clearTimeout(notice);
    }
  }
}
