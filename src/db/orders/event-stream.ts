import type { StreamedEvent } from '../../contracts/event-stream';
import { assert } from '../../domain/assert';
import { booksState } from '../books';
import type { EventFeed, EventPage } from '../event-feed';
import { allRows, firstRow, rfc3339, type Pool, type Queryable, type Statement } from '../pool';
import { inTransaction } from '../transaction';

/** Maximum number of events that one statement numbers. */
const MAX_NUMBERED = 5_000;

/**
 * Gives the next numbers to the events that have been committed since the last call. If events were numbered inside their
 * transactions, a reader could see 43 before 42 is committed, and never come back for it.
 */
export async function numberEvents(queryable: Queryable): Promise<void> {
  await queryable.query({
    name: 'number-events',
    text: `select number_events($1::integer) from event_publication where only_row and ${booksState('event_publication')} = 'complete'`,
    values: [MAX_NUMBERED],
  });
}

/** The number of the latest event, or 0. */
export async function lastEventNumber(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ number: string }>(queryable, {
    text: `
      select greatest((select max(number) from order_events where number is not null), last_number)::text as "number"
      from event_publication`,
  });
  return Number(row?.number ?? 0);
}

/** SQL for up to `$2` events after the number `$1`. */
const eventsAfter = (condition: string): string => `
  select e.number::text as "number", e.account_id as "accountId", e.client_order_id as "clientOrderId",
         o.symbol as "symbol", o.side as "side", e.sequence as "sequence", e.type as "type", e.detail as "detail",
         ${rfc3339('e.recorded_at')} as "recordedAt"
  from (select * from order_events where number > $1::bigint and ${condition} order by number limit $2::integer) e,
  lateral (select symbol, side from orders where (account_id, client_order_id) = (e.account_id, e.client_order_id) offset 0) o
  order by e.number`;

async function readEvents(queryable: Queryable, statement: Statement): Promise<StreamedEvent[]> {
  const rows = await allRows<Omit<StreamedEvent, 'number'> & { readonly number: string }>(
    queryable,
    statement,
  );
  return rows.map(({ number, ...event }) => ({ number: Number(number), ...event }));
}

/** Lists events by number. */
export function listEvents(
  queryable: Queryable,
  { accountId, afterNumber, limit }: EventPage,
): Promise<StreamedEvent[]> {
  return readEvents(queryable, {
    text: eventsAfter('($3::text is null or account_id = $3::text)'),
    values: [afterNumber, limit, accountId ?? null],
  });
}

/** Lists the accounts that have events after a number, with the number of the latest one. */
export async function listAccountsWithNews(
  queryable: Queryable,
  afterNumber: number,
): Promise<{ readonly accountId: string; readonly number: number }[]> {
  const rows = await allRows<{ accountId: string; number: string }>(queryable, {
    name: 'list-accounts-with-news',
    text: `
      select account_id as "accountId", max(number)::text as "number"
      from order_events where number > $1::bigint group by account_id`,
    values: [afterNumber],
  });
  return rows.map(({ accountId, number }) => ({ accountId, number: Number(number) }));
}

export const ORDER_FEED: EventFeed = {
  lastNumber: lastEventNumber,
  list: listEvents,
  async listNews(queryable, afterNumber) {
    await numberEvents(queryable);
    return listAccountsWithNews(queryable, afterNumber);
  },
};

/**
 * Passes the next events to `publish` and records that they were published. If this process ends in between, the next call
 * publishes them again.
 * @param publish returns the number of messages that the topic has afterwards
 * @returns their number; 0 also if another process is publishing, or while the database is being recovered
 */
export async function publishNextEvents(
  pool: Pool,
  limit: number,
  publish: (events: readonly StreamedEvent[]) => Promise<number>,
): Promise<number> {
  return inTransaction(
    pool,
    async (connection) => {
      const last = await firstRow<{ number: string }>(connection, {
        name: 'lock-event-publication',
        text: `
        select last_number::text as "number" from event_publication
        where ${booksState('event_publication')} = 'complete' for update skip locked`,
      });
      if (last === undefined) return 0;
      const events = await readEvents(connection, {
        name: 'list-unpublished-events',
        text: eventsAfter('true'),
        values: [last.number, limit],
      });
      const newest = events.at(-1);
      if (newest === undefined) return 0;
      const topicEnd = await publish(events);
      // If Kafka has lost messages, the topic stays behind `topic_end`.
      const { rowCount } = await connection.query({
        name: 'record-published-events',
        text: `
        update event_publication
        set last_number = $1::bigint, topic_end = greatest($2::bigint, topic_end + $3::bigint),
            doubted_number = case when $2::bigint < topic_end + $3::bigint then coalesce(doubted_number, last_number) end`,
        values: [newest.number, topicEnd, events.length],
      });
      assert(rowCount === 1, 'event_publication has one row');
      return events.length;
    },
    { readsByKey: true },
  );
}
