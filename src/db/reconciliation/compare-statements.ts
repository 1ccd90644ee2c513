import type { DifferenceBody } from '../../contracts/differences';
import type { StatementBody } from '../../contracts/statements';
import { ALL_CLIENTS } from '../../domain/trade-differences';
import { exclusive, LOCKS } from '../locks';
import { allRows, type Pool, type PoolClient, type Queryable, type Statement } from '../pool';
import type { PositionKey } from '../positions/positions';
import { inTransaction } from '../transaction';
import { compareAmounts, compareFees, compareMoney, compareOpenMoney } from './compare-money';
import { matchAgain, REPLACED_FILLS } from './content-trades';
import { PAGE_ROWS, pagesOf } from './pages';
import { updateDifferences, type ComparedSubject } from './update-differences';

/** Lets one process at a time change the statements and differences of a source. */
export async function lockSource(connection: PoolClient, source: string): Promise<void> {
  await connection.query({
    text: `select ${exclusive(LOCKS.source('$1::text'))}`,
    values: [source],
  });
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
  for (let start = 0; start < Math.max(executionIds.length, positions.length); start += PAGE_ROWS) {
    const page = <T>(all: readonly T[]): readonly T[] => all.slice(start, start + PAGE_ROWS);
    const compared = await findDifferences(connection, source, page(executionIds), page(positions));
    await updateDifferences(connection, source, compared);
    await compareFees(connection, source, page(executionIds));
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
      where source = $1::text and executed_at >= $3::timestamptz and executed_at <= $4::timestamptz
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
  await compareAmounts(connection, statement);
}

/** Compares the trades that a query finds, page by page. */
async function compareFound(connection: PoolClient, source: string, query: Statement): Promise<void> {
  for await (const page of pagesOf<{ executionId: string }>(connection, 'compared_trades', query))
    await compareAgain(
      connection,
      source,
      page.map(({ executionId }) => executionId),
    );
}

/** Trades without an execution id first look for their fills again. */
async function compareAgain(connection: PoolClient, source: string, ids: readonly string[]): Promise<void> {
  await compareSubjects(
    connection,
    source,
    [...new Set([...ids, ...(await matchAgain(connection, source, ids))])],
    [],
  );
}

/** Compares the trade, position or amount of a difference again. */
export async function compareDifference(
  connection: PoolClient,
  { source, executionId, accountId, symbol, money }: Omit<DifferenceBody, 'id'>,
): Promise<void> {
  if (money != null) await compareMoney(connection, source, [{ accountId, symbol, money }]);
  else if (executionId !== null) await compareAgain(connection, source, [executionId]);
  else await compareSubjects(connection, source, [], [{ accountId: accountId ?? ALL_CLIENTS, symbol }]);
}

/** Compares the open differences of a source again, because fills may have been booked or busted since. */
export async function compareOpenDifferences(connection: PoolClient, source: string): Promise<void> {
  await compareFound(connection, source, {
    text: `
      select execution_id as "executionId" from statement_differences
      where source = $1::text and settled_at is null and execution_id is not null
      union select execution_id from (${REPLACED_FILLS}) replaced where source = $1::text`,
    values: [source],
  });
  const positions = await allRows<PositionKey>(connection, {
    text: `
      select coalesce(account_id, '${ALL_CLIENTS}') as "accountId", symbol as "symbol" from statement_differences
      where source = $1::text and settled_at is null and kind = 'POSITION'`,
    values: [source],
  });
  await compareSubjects(connection, source, [], positions);
  await compareOpenMoney(connection, source);
}

/** Compares all open differences again. */
export async function recheckDifferences(pool: Pool): Promise<void> {
  const rows = await allRows<{ source: string }>(pool, {
    text: `
      select source as "source" from statement_differences where settled_at is null
      union select source from (${REPLACED_FILLS}) replaced`,
  });
  for (const { source } of rows) {
    await inTransaction(pool, async (connection) => {
      await lockSource(connection, source);
      await compareOpenDifferences(connection, source);
    });
  }
}
