import { DatabaseError, type Pool } from 'pg';
import type { ExecutionEvent } from '../../contracts/execution-event';
import type { VenueInstrument } from '../../contracts/instrument-names';
import type { CheckAnswer } from '../../contracts/order-check';
import type { SetAsideReport } from '../../contracts/set-aside-report';
import type { VenueCommand } from '../../contracts/venue-command';
import type { Movement } from '../../domain/movement';
import { COMMAND_JSON, type CommandState, type IdentifiedCommand } from './journal-commands';
import type { Statement, StoredReport, VenueReport } from './venue-report';

/** The journal's statements about orders and reports. migrations/venues creates its tables. */

/** True for content that PostgreSQL will never accept: data exceptions and exceeded limits. */
export function isRefusedContent(error: unknown): error is DatabaseError {
  return error instanceof DatabaseError && /^(22|54)/.test(error.code ?? '');
}

/** An order with everything that decides what a report means. It is updated while a batch of reports is processed. */
export interface OrderRecord
  extends OrderHistory, Pick<VenueCommand, 'accountId' | 'clientOrderId' | 'symbol' | 'side'> {
  readonly orderId: string;
  /** The state of its NEW_ORDER; null if the journal has none. */
  readonly state: CommandState | null;
  /** True if the journal has no NEW_ORDER for it, but may have missed one. */
  readonly isIncomplete: boolean;
  readonly executions: ExecutionEvent[];
  readonly statements: Statement[];
  readonly fees: Movement[];
  /** The attempts of the status requests that have no answer yet. */
  readonly questions: number[];
  isOpen: boolean;
  isForeign: boolean;
}

/** @param ids of orders, or of their commands */
export async function readOrders(pool: Pool, ids: readonly string[]): Promise<OrderRecord[]> {
  const { rows } = await pool.query<OrderRecord>({
    name: 'read-orders',
    text: `
      select o.id as "orderId", o.account_id as "accountId", o.client_order_id as "clientOrderId", o.symbol, o.side,
             o.is_open as "isOpen", o.is_foreign as "isForeign", (select state from commands where id = o.id) as state,
             (select has_gap from progress) and not exists (select from commands where id = o.id) as "isIncomplete",
             -- The driver reads JSON many times faster than an array of it.
             to_json(array(select ${COMMAND_JSON} from commands c where order_id = o.id order by number)) as commands,
             to_json(array(
               select event from reports where order_id = o.id and event ->> 'type' <> 'STATUS' order by number)) as executions,
             to_json(array(
               select statement from reports where order_id = o.id and statement is not null order by number)) as statements,
             to_json(array(select movement from reports where order_id = o.id and movement is not null order by number)) as fees,
             array(
               select attempt::int from commands
               where order_id = o.id and command = 'STATUS_REQUEST' and not is_answered order by number
             ) as questions
      from orders o
      where o.id = any($1::text[] || array(select order_id from commands where id = any($1::text[])))`,
    values: [[...new Set(ids)]],
  });
  return rows;
}

/**
 * Returns the id of the order that has this id of the venue. Venues use ids again and have placeholders for none, so it must be the
 * only such order.
 * @param mustBeOpen true if the message also has an unknown id, so that it may be about somebody else's later order
 */
export async function findByVenueOrderId(
  pool: Pool,
  venueOrderId: string,
  mustBeOpen: boolean,
): Promise<string | undefined> {
  const { rows } = await pool.query<{ id: string; isOpen: boolean }>({
    text: `
      select id, is_open as "isOpen" from orders
      where upper($1::text) not in ('0', 'NONE', 'UNKNOWN', 'N/A')
        and id in (select order_id from reports where event ->> 'venueOrderId' = $1::text)
      limit 2`,
    values: [venueOrderId],
  });
  const [order, other] = rows;
  return other === undefined && (order?.isOpen === true || !mustBeOpen) ? order?.id : undefined;
}

/** An order, and the command by which the venue has named it. */
export interface NamedOrder extends Pick<VenueCommand, 'symbol' | 'command'> {
  /** The id that the venue has used. */
  readonly id: string;
  readonly orderId: string;
  readonly instrument: VenueInstrument | null;
}

/** Finds the order of each id that belongs to an order or to one of its commands. */
export async function findNamedOrders(pool: Pool, ids: readonly string[]): Promise<NamedOrder[]> {
  const { rows } = await pool.query<NamedOrder>({
    name: 'find-named-orders',
    text: `
      select named.id, o.id as "orderId", o.symbol, coalesce(c.command, 'NEW_ORDER') as command,
             -- Another version of Tekil may have sent the latest command without it.
             (select i.content -> 'instrument' from commands i
              where i.order_id = o.id and i.content -> 'instrument' is not null
              order by i.number desc limit 1) as instrument
      from unnest($1::text[]) as named(id)
      left join commands c on c.id = named.id
      join orders o on o.id = coalesce(c.order_id, named.id)`,
    values: [ids],
  });
  return rows;
}

/** The state of an order after a batch of reports. */
export interface OrderChange extends Pick<OrderRecord, 'orderId' | 'isOpen' | 'isForeign'> {
  readonly isDisputed: boolean;
  readonly lacksFills: boolean;
}

/**
 * Stores reports, in their sequence, and queues the new ones for publication. One that is known has no effect. The answer to a
 * status request is preceded by all earlier executions of its order, whose fees are published again, too.
 * @param position how far the adapter has read the venue's reports; undefined leaves it as it is
 */
export async function storeReports(
  pool: Pool,
  reports: readonly StoredReport[],
  orders: readonly OrderChange[],
  position: string | undefined,
): Promise<void> {
  await pool.query({
    name: 'store-reports',
    text: `
      with incoming as (
        select * from rows from (json_to_recordset($1::json) as (
          "orderId" text, digest text, event json, raw text, notice json, unclaimed json, statement json, movement json,
          "isDated" boolean))
          with ordinality as i("orderId", digest, event, raw, notice, unclaimed, statement, movement, "isDated", position)
      ), stored as (
        insert into reports (order_id, digest, event, raw, fault, unclaimed, statement, movement)
        select "orderId", digest, event, raw, notice ->> 'fault', unclaimed, statement, movement
        from incoming where movement is null or "orderId" is not null order by position
        on conflict (digest) do nothing
        returning number, digest, event
      ), changed as (
        update orders o
        set is_open = i."isOpen", is_foreign = i."isForeign", lacks_fills = i."lacksFills",
            disputed_at = case when i."isDisputed" then coalesce(o.disputed_at, now()) end
        from json_to_recordset($2::json)
          as i("orderId" text, "isOpen" boolean, "isForeign" boolean, "isDisputed" boolean, "lacksFills" boolean)
        where o.id = any($4::text[]) and o.id = i."orderId"
          and (o.is_open, o.is_foreign, o.disputed_at is not null, o.lacks_fills)
            <> (i."isOpen", i."isForeign", i."isDisputed", i."lacksFills")
      ), answers as (
        select "orderId", (event ->> 'attempt')::bigint as attempt from incoming where event ->> 'type' = 'STATUS'
      ), answered as (
        update commands c set is_answered = true from answers a
        where c.command = 'STATUS_REQUEST' and c.order_id = a."orderId" and c.attempt = a.attempt
      ), progressed as (
        update progress set position = $3::text where $3::text is not null
      ), moved as (
        insert into outgoing_movements (event, is_dated)
        (select movement, null::boolean from reports
         where order_id = any(array(select "orderId" from answers)) and movement is not null order by number)
        union all
        select movement, "isDated" from incoming where movement is not null
      )
      insert into outgoing (event)
      select event from (
        select number, event from reports
        where order_id = any(array(select "orderId" from answers)) and event ->> 'type' <> 'STATUS'
        union all
        select number, coalesce(event, (select notice from incoming i where i.digest = s.digest order by position limit 1))
        from stored s where digest is not null
      ) as queued
      order by number`,
    values: [
      JSON.stringify(reports),
      JSON.stringify(orders),
      position ?? null,
      orders.map(({ orderId }) => orderId),
    ],
  });
}

/**
 * Returns the orders whose statements have disagreed with their executions for `minAgeMs`, with that time, the longest first.
 * @param waitsMs a higher minimum for some orders
 */
export async function readDisputed(
  pool: Pool,
  minAgeMs: number,
  limit: number,
  waitsMs: ReadonlyMap<string, number>,
): Promise<Map<string, number>> {
  const { rows } = await pool.query<{ id: string; ageMs: number }>({
    text: `
      select id, 1000 * extract(epoch from now() - disputed_at)::float as "ageMs" from orders
      where disputed_at < now() - $1::int * interval '1 millisecond'
        and disputed_at < now() - coalesce(($3::jsonb ->> id)::int, 0) * interval '1 millisecond'
      order by disputed_at limit $2::int`,
    values: [minAgeMs, limit, Object.fromEntries(waitsMs)],
  });
  return new Map(rows.map(({ id, ageMs }) => [id, ageMs]));
}

/** Counts the age of these disputes from now. */
export async function restartDisputes(pool: Pool, orderIds: readonly string[]): Promise<void> {
  await pool.query({
    text: 'update orders set disputed_at = now() where id = any($1::text[])',
    values: [orderIds],
  });
}

interface UnclaimedReport {
  readonly number: string;
  readonly report: VenueReport;
}

/** Returns the reports that matched no order when they arrived and have one of these ids, ours or the venue's, in their sequence. */
export async function readUnclaimed(pool: Pool, ids: readonly string[]): Promise<UnclaimedReport[]> {
  const { rows } = await pool.query<UnclaimedReport>({
    text: `
      select number, unclaimed as report from reports
      where unclaimed is not null and (
        unclaimed ->> 'id' = any($1::text[])
        -- The venue may have used its id for another order on an earlier day.
        or unclaimed ->> 'venueOrderId' = any($1::text[]) and unclaimed ->> 'id' = '' and received_at > now() - interval '1 minute')
      order by number`,
    values: [ids],
  });
  return rows;
}

export async function deleteReports(pool: Pool, numbers: readonly string[]): Promise<void> {
  await pool.query({ text: 'delete from reports where number = any($1::bigint[])', values: [numbers] });
}

const QUEUES = { executions: 'outgoing', movements: 'outgoing_movements' } as const;

export type Queue = keyof typeof QUEUES;

export interface Outgoing {
  readonly number: string;
  readonly event: ExecutionEvent | Movement | SetAsideReport | CheckAnswer;
  readonly isDated: boolean | null;
}

/** Queues the answers to checks behind the executions. The journal keeps nothing of them. */
export async function queueCheckAnswers(pool: Pool, answers: readonly CheckAnswer[]): Promise<void> {
  await pool.query({
    name: 'queue-check-answers',
    text: 'insert into outgoing (event) select value from json_array_elements($1::json)',
    values: [JSON.stringify(answers)],
  });
}

/** Returns the oldest messages that Kafka hasn't acknowledged. */
export async function readOutgoing(pool: Pool, queue: Queue, limit: number): Promise<Outgoing[]> {
  const { rows } = await pool.query<Outgoing>({
    name: `read-${QUEUES[queue]}`,
    text: `
      select number, event, ${queue === 'movements' ? 'is_dated' : 'null'} as "isDated" from ${QUEUES[queue]}
      order by number limit $1::int`,
    values: [limit],
  });
  return rows;
}

/** Doesn't wait for the disk: if PostgreSQL crashes and forgets this, the messages are only published again. */
export async function deleteOutgoing(pool: Pool, queue: Queue, numbers: readonly string[]): Promise<void> {
  await pool.query({
    name: `delete-${QUEUES[queue]}`,
    text: `
      delete from ${QUEUES[queue]} using (select set_config('synchronous_commit', 'off', true)) as this_transaction
      where number = any($1::bigint[])`,
    values: [numbers],
  });
}

/** Everything that the journal knows about an order. */
export interface OrderHistory {
  readonly commands: readonly IdentifiedCommand[];
  /** Without answers to status requests. */
  readonly executions: readonly ExecutionEvent[];
}

/** @param id of the order at the venue, or of one of its commands */
export async function readHistory(pool: Pool, id: string): Promise<OrderHistory> {
  const [order] = await readOrders(pool, [id]);
  return { commands: order?.commands ?? [], executions: order?.executions ?? [] };
}

interface OrderMessages {
  readonly orderId: string;
  readonly messages: readonly string[];
}

/** Returns what the venue has sent about each order, the oldest first. */
export async function readMessages(pool: Pool, orderIds: readonly string[]): Promise<OrderMessages[]> {
  const { rows } = await pool.query<OrderMessages>({
    name: 'read-messages',
    text: `
      select order_id as "orderId", json_agg(raw order by number) as messages from reports
      where order_id = any($1::text[]) and raw is not null group by order_id`,
    values: [orderIds],
  });
  return rows;
}

/** Returns the NEW_ORDER of each order that the venue has reported and that hasn't ended. */
export async function readOpenOrders(pool: Pool): Promise<IdentifiedCommand[]> {
  const { rows } = await pool.query<{ command: IdentifiedCommand }>(`
    select ${COMMAND_JSON} as command
    from orders o join commands c on c.id = o.id
    where o.is_open and not o.is_foreign and exists (select from reports r where r.order_id = o.id)
    order by c.number`);
  return rows.map(({ command }) => command);
}

/** Returns the NEW_ORDER of each order that may have reached the venue, and that hasn't ended or still lacks fills. */
export async function readUnfinishedOrders(pool: Pool): Promise<IdentifiedCommand[]> {
  const { rows } = await pool.query<{ command: IdentifiedCommand }>(`
    select ${COMMAND_JSON} as command
    from orders o join commands c on c.id = o.id
    where (o.is_open or o.lacks_fills) and not o.is_foreign
      and (c.state in ('doubtful', 'repeated') or exists (select from reports r where r.order_id = o.id))
    order by c.number`);
  return rows.map(({ command }) => command);
}

export interface Progress {
  /** The journal is complete from this time. */
  readonly beganAt: Date;
  /** The time at which this process began to take commands. */
  readonly startedAt: Date;
  /** How far the adapter has read the reports of its venue. */
  readonly position: string | null;
  readonly prunesByDefault: boolean;
}

/** Records that an adapter takes commands with this journal from now on. */
export async function recordStart(pool: Pool): Promise<Progress> {
  const { rows } = await pool.query<Progress>(`
    update progress set has_begun = true, began_at = case when has_begun then began_at else now() end
    returning began_at as "beganAt", now() as "startedAt", position, not is_migrated as "prunesByDefault"`);
  const [progress] = rows;
  if (progress === undefined) throw new Error('the journal has no row in its table "progress"');
  return progress;
}

export interface Backlog {
  /** Executions that Kafka hasn't acknowledged. */
  readonly outgoing: number;
  /** How long the oldest of them has waited, or 0. */
  readonly oldestSeconds: number;
  /** Reports that could not be published. */
  readonly setAside: number;
}

export async function readBacklog(pool: Pool): Promise<Backlog> {
  const { rows } = await pool.query<Backlog>(`
    select (select count(*)::int from outgoing) as outgoing,
           (select coalesce(extract(epoch from now() - min(queued_at)), 0)::float from outgoing) as "oldestSeconds",
           (select count(*)::int from reports where fault is not null) as "setAside"`);
  return rows[0] ?? { outgoing: 0, oldestSeconds: 0, setAside: 0 };
}

export async function readMovementWaitSeconds(pool: Pool): Promise<number> {
  const { rows } = await pool.query<{ seconds: number }>(
    'select extract(epoch from now() - queued_at)::float as seconds from outgoing_movements order by number limit 1',
  );
  return rows[0]?.seconds ?? 0;
}
