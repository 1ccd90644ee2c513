import type { MoneyEvent } from '../../contracts/balances';
import { inBatches } from '../../platform/repeat';
import { CLOCK_NUMBER, type EventFeed } from '../event-feed';
import { takesTurn, TURNS } from '../locks';
import { allRows, firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { entryColumns } from './entries';

const ENTRIES_PER_BATCH = 5_000;
const MAX_BATCHES = 10;

/**
 * A restored database has forgotten its latest numbers, and may book the lost entries in other parts. The clock keeps it from using
 * a number again. Within a balance, `recorded_at` never decreases, so its entries are numbered in their sequence.
 *
 * A reader whose last event is gone is told where to resume. The cost is that each entry is written twice.
 */
const NUMBER_BATCH = `
  with batch as materialized (
    select ctid as address, row_number() over (order by recorded_at, sequence rows unbounded preceding) as place
    from money_entries where number = 0 order by recorded_at, sequence limit ${ENTRIES_PER_BATCH}
  )
  update money_entries e
  set number = place + (
    select greatest(max(number), ${CLOCK_NUMBER})
    from money_entries where number > 0)
  from batch where e.ctid = batch.address`;

/** Numbers the entries that have been committed since the last call. Does nothing while another process is doing it. */
export async function numberMoneyEntries(pool: Pool): Promise<void> {
  await inBatches(
    MAX_BATCHES,
    async () => (await inTransaction(pool, numberBatch, { readsByKey: true })) >= ENTRIES_PER_BATCH,
  );
}

async function numberBatch(connection: Queryable): Promise<number> {
  // A statement of its own, so that the next one sees the numbers of the previous turn.
  const turn = await firstRow(connection, { text: `select where ${takesTurn(TURNS.moneyNumbers)}` });
  if (turn === undefined) return 0;
  const { rowCount } = await connection.query({ name: 'number-money-entries', text: NUMBER_BATCH });
  return rowCount ?? 0;
}

async function lastNumberUpTo(queryable: Queryable, number: number): Promise<number> {
  const row = await firstRow<{ number: number | null }>(queryable, {
    text: 'select to_json(max(number)) as "number" from money_entries where number > 0 and number <= $1::bigint',
    values: [number],
  });
  return row?.number ?? 0;
}

export const MONEY_FEED: EventFeed = {
  lastNumber: (queryable) => lastNumberUpTo(queryable, Number.MAX_SAFE_INTEGER),
  lastNumberUpTo,
  list: (queryable, { accountId, afterNumber, limit }) =>
    allRows<MoneyEvent>(queryable, {
      text: `
        select to_json(e.number) as "number", e.account_id as "accountId", e.currency as "currency", ${entryColumns('e')},
               trim_scale(e.balance)::text as "balance"
        from money_entries e
        where e.number > 0 and e.number > $1::bigint and ($2::text is null or e.account_id = $2::text)
        order by e.number limit $3::integer`,
      values: [afterNumber, accountId, limit],
    }),
  listNews: (queryable, afterNumber) =>
    allRows(queryable, {
      // Without the order and limit, PostgreSQL may read the whole index by account, until the table is next analyzed.
      text: `
        select account_id as "accountId", to_json(max(number)) as "number"
        from (select account_id, number from money_entries where number > 0 and number > $1::bigint
              order by number limit ${ENTRIES_PER_BATCH}) e
        group by account_id`,
      values: [afterNumber],
    }),
};
