import type { StatementBody } from '../../contracts/statements';
import { allRows, type Pool, type PoolClient, type Queryable, type Statement } from '../pool';
import type { PositionKey } from '../positions/positions';
import { inTransaction } from '../transaction';

/** Trades and positions that are compared in one statement. */
const PAGE_SUBJECTS = 5_000;

/** Lets one process at a time change the statements and differences of a source. */
export async function lockSource(connection: PoolClient, source: string): Promise<void> {
  await connection.query({
    text: 'select pg_advisory_xact_lock(hashtextextended($1::text, 5))',
    values: [source],
  });
}

interface ComparedSubject {
  readonly subject: string;
  readonly kind: string | null;
  readonly executionId: string | null;
  readonly accountId: string | null;
  readonly clientOrderId: string | null;
  readonly symbol: string | null;
  readonly theirs: object | null;
  readonly ours: object | null;
}

/**
 * Compares trades and positions of a source with the books. Settles differences that have gone or changed, and adds new ones.
 * @param positions may be longer than a page; so may the trades
 */
export async function compareSubjects(
  connection: PoolClient,
  source: string,
  executionIds: readonly string[],
  positions: readonly PositionKey[],
): Promise<void> {
  for (let start = 0; start < Math.max(executionIds.length, positions.length); start += PAGE_SUBJECTS) {
    const page = <T>(all: readonly T[]): readonly T[] => all.slice(start, start + PAGE_SUBJECTS);
    const compared = await findDifferences(connection, source, page(executionIds), page(positions));
    await updateDifferences(connection, source, compared);
  }
}

/** Finds what differs, and what has an open difference. */
async function findDifferences(
  queryable: Queryable,
  source: string,
  executionIds: readonly string[],
  positions: readonly PositionKey[],
): Promise<ComparedSubject[]> {
  return allRows<ComparedSubject>(queryable, {
    text: `
      select c.subject as "subject", c.kind as "kind", c.execution_id as "executionId", c.account_id as "accountId",
             c.client_order_id as "clientOrderId", c.symbol as "symbol", c.theirs as "theirs", c.ours as "ours"
      from (select * from compare_statements($1::text, $2::text[], '{}', '{}')
            union all select * from compare_positions($1::text, $3::text[], $4::text[])) c
      where c.kind is not null
         or exists (select from statement_differences d
                    where d.source = $1::text and d.subject = c.subject and d.settled_at is null)`,
    values: [
      source,
      executionIds,
      positions.map(({ accountId }) => accountId),
      positions.map(({ symbol }) => symbol),
    ],
  });
}

async function updateDifferences(
  connection: PoolClient,
  source: string,
  compared: readonly ComparedSubject[],
): Promise<void> {
  if (compared.length === 0) return;
  const values = [source, JSON.stringify(compared)];
  const subjects = `
    jsonb_to_recordset($2::jsonb) as c (subject text, kind text, "executionId" text, "accountId" text, "clientOrderId" text,
                                        symbol text, theirs jsonb, ours jsonb)`;
  await connection.query({
    text: `
      update statement_differences d set settled_at = clock_timestamp()
      from ${subjects}
      where d.source = $1::text and d.subject = c.subject and d.settled_at is null
        and (d.kind, d.theirs, d.ours) is distinct from (c.kind, c.theirs, c.ours)`,
    values,
  });
  await connection.query({
    text: `
      insert into statement_differences
        (source, subject, kind, execution_id, account_id, client_order_id, symbol, theirs, ours)
      select $1::text, c.subject, c.kind, c."executionId", c."accountId", c."clientOrderId", c.symbol, c.theirs, c.ours
      from ${subjects}
      where c.kind is not null
        -- A conflict would use up an id each time.
        and not exists (select from statement_differences d
                        where d.source = $1::text and d.subject = c.subject and d.settled_at is null)
      on conflict (source, subject) where settled_at is null do nothing`,
    values,
  });
}

type CoveredTime = Pick<StatementBody, 'id' | 'source' | 'accounts' | 'coversFrom' | 'coversTo'>;

/**
 * Compares the fills that a statement should contain and doesn't. PostgreSQL doesn't know yet how many trades the statement has, so
 * the limit keeps it from reading all of them for each fill.
 */
export async function compareMissingFills(connection: PoolClient, statement: CoveredTime): Promise<void> {
  const { id, source, accounts, coversFrom, coversTo } = statement;
  await compareFound(connection, source, {
    text: `
      select f.execution_id as "executionId" from fills f
      where f.source = $1::text and f.executed_at > $2::timestamptz and f.executed_at <= $3::timestamptz
        and ($4::text[] is null or f.account_id = any ($4::text[]))
        and (select true from statement_trades t
             where t.source = f.source and t.execution_id = f.execution_id and t.statement_id = $5::bigint
             limit 1) is null`,
    values: [source, coversFrom, coversTo, accounts, id],
  });
}

/** Compares everything that a statement has said, after it was withdrawn. Earlier statements may count again. */
export async function compareWithdrawn(connection: PoolClient, statement: CoveredTime): Promise<void> {
  const { id, source, coversFrom, coversTo } = statement;
  await compareFound(connection, source, {
    text: `
      select execution_id as "executionId" from statement_trades where source = $1::text and statement_id = $2::bigint
      union select execution_id from statement_trades
      where source = $1::text and executed_at > $3::timestamptz and executed_at <= $4::timestamptz
      union select execution_id from fills
      where source = $1::text and executed_at > $3::timestamptz and executed_at <= $4::timestamptz`,
    values: [source, id, coversFrom, coversTo],
  });
  const positions = await allRows<PositionKey>(connection, {
    text: `
      select account_id as "accountId", symbol as "symbol" from statement_positions
      where source = $1::text and statement_id = $2::bigint`,
    values: [source, id],
  });
  await compareSubjects(connection, source, [], positions);
}

async function runStatement(queryable: Queryable, statement: Statement): Promise<void> {
  await queryable.query(statement);
}

/** Compares the trades that a query finds, page by page. */
async function compareFound(connection: PoolClient, source: string, query: Statement): Promise<void> {
  await runStatement(connection, {
    ...query,
    text: `declare compared_trades no scroll cursor for ${query.text}`,
  });
  let page: { readonly executionId: string }[];
  do {
    page = await allRows(connection, { text: `fetch ${PAGE_SUBJECTS} from compared_trades` });
    const ids = page.map(({ executionId }) => executionId);
    await compareSubjects(connection, source, ids, []);
  } while (page.length === PAGE_SUBJECTS);
  await connection.query({ text: 'close compared_trades' });
}

/** Compares the open differences of a source again, because fills may have been booked or busted since. */
export async function compareOpenDifferences(connection: PoolClient, source: string): Promise<void> {
  await compareFound(connection, source, {
    text: `
      select execution_id as "executionId" from statement_differences
      where source = $1::text and settled_at is null and execution_id is not null`,
    values: [source],
  });
  const positions = await allRows<PositionKey>(connection, {
    text: `
      select account_id as "accountId", symbol as "symbol" from statement_differences
      where source = $1::text and settled_at is null and execution_id is null`,
    values: [source],
  });
  await compareSubjects(connection, source, [], positions);
}

/** Compares all open differences again. */
export async function recheckDifferences(pool: Pool): Promise<void> {
  const rows = await allRows<{ source: string }>(pool, {
    text: `select distinct source as "source" from statement_differences where settled_at is null`,
  });
  for (const { source } of rows) {
    await inTransaction(pool, async (connection) => {
      await lockSource(connection, source);
      await compareOpenDifferences(connection, source);
    });
  }
}
