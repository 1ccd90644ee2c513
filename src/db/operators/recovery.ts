import type { StreamedEvent } from '../../contracts/event-stream';
import type { LogEntryBody } from '../../contracts/audit-log';
import { assert } from '../../domain/assert';
import type { OrderKey } from '../../domain/order';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';

/** What PostgreSQL knows about the events that were published to Kafka. */
export interface PublicationState {
  /** Changes when the server restarts, and after a failover or a restore. */
  readonly database: string;
  /** The number of messages that the topic must have; null before the first publication. */
  readonly topicEnd: number | null;
  /** When the latest event with a number happened; RFC 3339. */
  readonly lastEventAt: string;
  readonly isRecovering: boolean;
}

export async function findPublicationState(queryable: Queryable): Promise<PublicationState> {
  const row = await firstRow<Omit<PublicationState, 'topicEnd'> & { topicEnd: string | null }>(queryable, {
    // A dump that is restored on a running server creates the table again.
    text: `
      select concat_ws(' ', pg_postmaster_start_time(), tableoid) as "database", topic_end::text as "topicEnd",
             ${rfc3339(LAST_EVENT_AT)} as "lastEventAt", recovery_from is not null as "isRecovering"
      from event_publication`,
  });
  assert(row !== undefined, 'event_publication has one row');
  return { ...row, topicEnd: row.topicEnd === null ? null : Number(row.topicEnd) };
}

const LAST_EVENT_AT = `
  coalesce((select recorded_at from order_events where number is not null order by number desc limit 1), 'epoch')`;

/** Returns true if one of these events was published and the database doesn't have it. */
export async function isEventMissing(
  queryable: Queryable,
  events: readonly StreamedEvent[],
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

/** The number of an advisory lock, as SQL. */
export const RECOVERY_LOCK = `hashtextextended('recovery', 5)`;

/** Takes the lock of a recovery, which ends with the connection. Returns false if another process has it. */
export async function lockRecovery(connection: PoolClient): Promise<boolean> {
  const row = await firstRow<{ locked: boolean }>(connection, {
    text: `select pg_try_advisory_lock(${RECOVERY_LOCK}) as "locked"`,
  });
  return row?.locked === true;
}

/** How long before the last published event the topics are read again: clocks differ, and messages take time. */
const MARGIN = '2 minutes';

/**
 * Begins a recovery, or continues one that was interrupted. From now on, new orders wait.
 * @returns the time from which PostgreSQL may lack something; RFC 3339
 */
export async function beginRecovery(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ since: string }>(queryable, {
    text: `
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

/**
 * Ends a recovery. An event with a number that was published for another one gets a new number.
 * @param published the highest number on the topic
 * @param topicEnd the number of messages on the topic
 */
export async function endRecovery(queryable: Queryable, published: number, topicEnd: number): Promise<void> {
  await queryable.query({
    text: `
      with unpublished as (
        update order_events set number = null
        where number > (select last_number from event_publication) and number <= $1::bigint
      )
      update event_publication
      set last_number = greatest(last_number, $1::bigint), topic_end = $2::bigint, recovery_from = null`,
    values: [published, topicEnd],
  });
}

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

/** What operators did after a time, from the tables that a recovery can't fill again. */
const ACTIONS_SINCE = `
  select done_at, action, subject, reason, done_by from operator_actions where done_at > $1::timestamptz
  union all
  select changed_at, 'change trading rule',
         concat_ws(' ', coalesce(nullif(account_id, ''), 'all accounts'), coalesce(nullif(symbol, ''), 'all symbols'),
                   jsonb_strip_nulls(rule)::text),
         reason, changed_by
  from trading_rule_changes where changed_at > $1::timestamptz
  union all
  select (decision ->> 'at')::timestamptz, 'book adjustment',
         concat_ws(' ', id, 'of', account_id, symbol, kind, terms::text, 'from', effective_at::text),
         reason, concat_ws(' and ', proposed_by, decision ->> 'by')
  from adjustments where (decision ->> 'isBooked')::boolean and (decision ->> 'at')::timestamptz > $1::timestamptz
  union all
  select revoked_at, 'revoke API key', concat_ws(' ', key_id, 'of', account_id), '', ''
  from api_keys where revoked_at > $1::timestamptz`;

/** Lists what operators did after a time, oldest first. */
export async function listActionsSince(
  queryable: Queryable,
  since: string,
  limit: number,
): Promise<LogEntryBody[]> {
  return allRows<LogEntryBody>(queryable, {
    text: `
      select ${rfc3339('done_at')} as "at", action as "action", subject as "subject", reason as "reason", done_by as "by"
      from (${ACTIONS_SINCE}) l order by l.done_at limit $2::integer`,
    values: [since, limit],
  });
}

export async function findPublishedActionsUntil(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ until: string }>(queryable, {
    text: `select ${rfc3339('actions_until')} as "until" from event_publication`,
  });
  assert(row !== undefined, 'event_publication has one row');
  return row.until;
}

export async function recordPublishedActions(queryable: Queryable, until: string): Promise<void> {
  await queryable.query({
    text: 'update event_publication set actions_until = greatest(actions_until, $1::timestamptz)',
    values: [until],
  });
}
