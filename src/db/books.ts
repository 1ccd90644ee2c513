import type { PublishedEvent } from '../contracts/published';
import type { BooksState } from '../contracts/system-state';
import { assert } from '../domain/assert';
import type { OrderKey } from '../domain/order';
import { TURNS } from './locks';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from './pool';

/** What PostgreSQL knows about the events that were published to Kafka. */
export interface PublicationState {
  /** Changes when the server restarts, and after a failover or a restore. */
  readonly database: string;
  /** The number of messages that the topic must have; null before the first publication. */
  readonly topicEnd: number | null;
  /** The same for the topic of actions. */
  readonly actionsEnd: number | null;
  /** The number of the last event that was published. */
  readonly lastNumber: number;
  /** The last event that was published while the topic had all of its messages. */
  readonly trustedNumber: number;
  /** When the latest event with a number happened, or the latest recovery ended; RFC 3339. */
  readonly lastEventAt: string;
  readonly books: BooksState;
}

/** Names the running database. A dump that is restored on a running server creates the database or the table's file again. */
export const THIS_DATABASE = `
  concat_ws(' ', extract(epoch from pg_postmaster_start_time()),
            (select oid from pg_database where datname = current_database()), pg_relation_filenode('event_publication'))`;

/** The `BooksState` in `event_publication`. A restored database says `unknown` from its first statement. */
export const booksState = (publication: string): string => `
  case when ${publication}.recovery_from is not null then 'incomplete'
       when ${publication}.checked_database <> ${THIS_DATABASE} then 'unknown' else 'complete' end`;

export const ARE_BOOKS_COMPLETE = `(select ${booksState('event_publication')} from event_publication where only_row) = 'complete'`;

/** True if a command is closed without a claim. A restored database may have forgotten one. */
export const isUnsentCommand = (command: string): string =>
  `(${command}.publish_at is null and ${command}.claims = 0 and ${command}.stored_in = ${THIS_DATABASE})`;

const LAST_EVENT_AT = `
  greatest((select recorded_at from order_events where number is not null order by number desc limit 1),
           (select max(ended_at) from recoveries), 'epoch')`;

export async function findPublicationState(queryable: Queryable): Promise<PublicationState> {
  const row = await firstRow<PublicationState>(queryable, {
    name: 'find-publication-state',
    text: `
      select ${THIS_DATABASE} as "database", to_json(topic_end) as "topicEnd", to_json(actions_end) as "actionsEnd",
             to_json(last_number) as "lastNumber", to_json(coalesce(doubted_number, last_number)) as "trustedNumber",
             ${rfc3339(LAST_EVENT_AT)} as "lastEventAt", ${booksState('event_publication')} as "books"
      from event_publication where only_row`,
  });
  assert(row !== undefined, 'event_publication has one row');
  return row;
}

/** A decision has to wait for `tekil recover`. Nothing was changed, and the same request can be sent again. */
export class IncompleteBooksError extends Error {
  override readonly name = 'IncompleteBooksError';
}

export async function findBooksState(queryable: Queryable): Promise<BooksState | undefined> {
  const row = await firstRow<{ books: BooksState }>(queryable, {
    name: 'find-books-state',
    text: `select ${booksState('event_publication')} as "books" from event_publication where only_row`,
  });
  return row?.books;
}

export async function awaitsRecovery(queryable: Queryable): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: 'select from event_publication where recovery_from is not null',
  });
  return row !== undefined;
}

/** Guards a decision that rests on the books. @throws {IncompleteBooksError} */
export async function requireCompleteBooks(queryable: Queryable): Promise<void> {
  if (await awaitsRecovery(queryable))
    throw new IncompleteBooksError(
      'the books may lack orders and fills; "tekil recover" has to finish first',
    );
}

export const INCOMPLETE_BOOKS = 'the books may be incomplete; see "tekil status"';

/** Guards a change that a recovery would overwrite with an older, lost one. @throws {IncompleteBooksError} */
export async function requireCheckedBooks(queryable: Queryable): Promise<void> {
  if ((await findBooksState(queryable)) !== 'complete') throw new IncompleteBooksError(INCOMPLETE_BOOKS);
}

/** Records that a database lacks nothing that the topics have, unless another one has taken over meanwhile. */
export async function recordChecked(queryable: Queryable, database: string): Promise<void> {
  await queryable.query({
    text: `
      update event_publication set checked_database = $1::text
      where $1::text = ${THIS_DATABASE} and checked_database is distinct from $1::text`,
    values: [database],
  });
}

/** Records that the topic of events has other offsets, but has lost nothing. */
export async function recordMovedTopic(queryable: Queryable, topicEnd: number): Promise<void> {
  await queryable.query({
    text: 'update event_publication set topic_end = $1::bigint, doubted_number = null, actions_end = null',
    values: [topicEnd],
  });
}

/** Returns true if one of these events was published and the database doesn't have it. */
export async function isEventMissing(
  queryable: Queryable,
  events: readonly PublishedEvent[],
): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from unnest($1::bigint[], $2::text[], $3::text[], $4::integer[])
        as published (number, account_id, client_order_id, sequence)
      where number > (select last_number from event_publication)
        and not exists (select from order_events e
                        where (e.account_id, e.client_order_id, e.sequence, e.number)
                            = (published.account_id, published.client_order_id, published.sequence, published.number))`,
    values: [
      events.map(({ number }) => number),
      events.map(({ accountId }) => accountId),
      events.map(({ clientOrderId }) => clientOrderId),
      events.map(({ sequence }) => sequence),
    ],
  });
  return row !== undefined;
}

/** Takes the lock of a recovery, which ends with the connection. Returns false if another process has it. */
export async function lockRecovery(connection: PoolClient): Promise<boolean> {
  const row = await firstRow<{ locked: boolean }>(connection, {
    text: `select pg_try_advisory_lock(${TURNS.recovery}) as "locked"`,
  });
  return row?.locked === true;
}

/** How long before the last published event the topics are read again: clocks differ, and messages take time. */
const MARGIN = '2 minutes';

/**
 * Begins a recovery, or continues one that was interrupted. From now on, new orders wait. What groups have planned may have been sent,
 * so the recovery asks about it like about any other order.
 * @returns the time from which PostgreSQL may lack something; RFC 3339
 */
export async function beginRecovery(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ since: string }>(queryable, {
    text: `
      with doubted as (
        delete from venue_commands where lane = 'plans'
      )
      update event_publication set recovery_from = ${RECOVERY_START}
      returning ${rfc3339('recovery_from')} as "since"`,
  });
  assert(row !== undefined, 'event_publication has one row');
  return row.since;
}

/** The time from which a recovery would read. */
export async function findRecoveryStart(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ since: string }>(queryable, {
    text: `select ${rfc3339(RECOVERY_START)} as "since" from event_publication`,
  });
  assert(row !== undefined, 'event_publication has one row');
  return row.since;
}

/** A backup from before the first order has no events. Kafka refuses times before 1970. */
const RECOVERY_START = `
  greatest('epoch', coalesce(recovery_from, (
    select recorded_at - interval '${MARGIN}' from order_events where number <= last_number order by number desc limit 1)))`;

/** Returns the orders that the database doesn't have. */
export async function findMissingOrders<K extends OrderKey>(
  queryable: Queryable,
  keys: readonly K[],
): Promise<K[]> {
  const rows = await allRows<{ place: number }>(queryable, {
    text: `
      select place::integer as "place"
      from unnest($1::text[], $2::text[]) with ordinality as k (account_id, client_order_id, place)
      where not exists (select from orders o
                        where o.account_id = k.account_id and o.client_order_id = k.client_order_id)`,
    values: [keys.map(({ accountId }) => accountId), keys.map(({ clientOrderId }) => clientOrderId)],
  });
  const missing = new Set(rows.map(({ place }) => place - 1));
  return keys.filter((_, index) => missing.has(index));
}

/** Lists the orders that were accepted since then and have ended, oldest first. */
export async function listEndedOrders(
  queryable: Queryable,
  since: string,
  { after, limit }: { readonly after: DatedOrder | undefined; readonly limit: number },
): Promise<DatedOrder[]> {
  return allRows<DatedOrder>(queryable, {
    text: `
      select k.account_id as "accountId", k.client_order_id as "clientOrderId", ${rfc3339('k.created_at')} as "acceptedAt"
      from idempotency_keys k join orders o using (account_id, client_order_id)
      where (k.created_at, k.account_id, k.client_order_id) > ($1::timestamptz, $2::text, $3::text)
        and o.status in ('FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED')
      order by k.created_at, k.account_id, k.client_order_id limit $4::integer`,
    values: [after?.acceptedAt ?? since, after?.accountId ?? '', after?.clientOrderId ?? '', limit],
  });
}

export interface DatedOrder extends OrderKey {
  /** RFC 3339. */
  readonly acceptedAt: string;
}
