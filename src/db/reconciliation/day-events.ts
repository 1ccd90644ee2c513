import type { DayEvent } from '../../contracts/closing-days';
import type { DayReport } from '../../contracts/day-report';
import { finalMonth } from '../../domain/closing-days';
import { inBatches } from '../../platform/repeat';
import { CLOCK_NUMBER, type EventFeed } from '../event-feed';
import { takesTurn, TURNS } from '../locks';
import { allRows, firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { digestOf } from './replaced-reports';

/**
 * An event for each closed statement. After a restore, Tekil can't know which of the lost events a reader has got. So a day that is
 * closed again gets an event again, and its `statementId` tells a repeat.
 */

const EVENTS_PER_BATCH = 5_000;
const MAX_BATCHES = 10;
/** 128 bits of the digest. */
const ID_LENGTH = 32;

interface StoredReport {
  readonly report: DayReport;
  /** Of the report without `replaces`. */
  readonly digest: string;
  readonly lastClosedDay: string | null;
}

/** Call it in the transaction that stores the reports. */
export async function storeDayEvents(queryable: Queryable, stored: readonly StoredReport[]): Promise<void> {
  const events = stored.map(({ report, digest, lastClosedDay }) => ({
    account_id: report.accountId,
    day: report.day,
    statement_id: (report.replaces === undefined ? digest : digestOf(report)).slice(0, ID_LENGTH),
    month: finalMonth(report.day, lastClosedDay ?? undefined),
    is_reissued: report.replaces !== undefined,
  }));
  await queryable.query({
    text: `
      insert into day_events (account_id, day, statement_id, month, is_reissued)
      select * from json_to_recordset($1::json) e (account_id text, day date, statement_id text, month text, is_reissued boolean)`,
    values: [JSON.stringify(events)],
  });
}

/** Numbers the events that have been committed since the last call. Does nothing while another process is doing it. */
export async function numberDayEvents(pool: Pool): Promise<void> {
  await inBatches(
    MAX_BATCHES,
    async () => (await inTransaction(pool, numberBatch, { readsByKey: true })) >= EVENTS_PER_BATCH,
  );
}

const HIGHEST_NUMBER = `select greatest(max(number), ${CLOCK_NUMBER}) from day_events`;

async function numberBatch(connection: Queryable): Promise<number> {
  // A statement of its own, so that the next one sees the numbers of the previous turn.
  const turn = await firstRow(connection, { text: `select where ${takesTurn(TURNS.dayNumbers)}` });
  if (turn === undefined) return 0;
  const { rowCount } = await connection.query({
    text: `
    with batch as materialized (
      select account_id, day, row_number() over (order by day, account_id) as place
      from day_events where number = 0 order by day, account_id limit ${EVENTS_PER_BATCH})
    update day_events e set number = place + (${HIGHEST_NUMBER})
    from batch b where (e.account_id, e.day) = (b.account_id, b.day)`,
  });
  return rowCount ?? 0;
}

async function readNumber(queryable: Queryable, query: string): Promise<number> {
  const row = await firstRow<{ number: number | null }>(queryable, {
    text: `select to_json((${query})) as "number"`,
  });
  return row?.number ?? 0;
}

export const DAY_FEED: EventFeed = {
  lastNumber: (queryable) => readNumber(queryable, 'select max(number) from day_events'),
  highestCursor: (queryable) => readNumber(queryable, HIGHEST_NUMBER),
  async list(queryable, { accountId, afterNumber, limit }) {
    const rows = await allRows<{ event: DayEvent }>(queryable, {
      text: `
        select json_strip_nulls(json_build_object(
          'number', number, 'accountId', account_id, 'day', day, 'statementId', statement_id, 'month', month,
          'reissued', nullif(is_reissued, false))) as "event"
        from day_events where number > $1::bigint and ($2::text is null or account_id = $2::text)
        order by number limit $3::integer`,
      values: [afterNumber, accountId, limit],
    });
    return rows.map(({ event }) => event);
  },
  listNews: (queryable, afterNumber) =>
    allRows(queryable, {
      text: `
        select account_id as "accountId", to_json(max(number)) as "number"
        from (select account_id, number from day_events where number > $1::bigint order by number limit ${EVENTS_PER_BATCH}) e
        group by account_id`,
      values: [afterNumber],
    }),
};
