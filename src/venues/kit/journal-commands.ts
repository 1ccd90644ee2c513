import type { InstrumentTerms, VenueInstrument } from '../../contracts/instrument-names';
import type { VenueCommand } from '../../contracts/venue-command';
import type { Queryable } from './journal-lock';

/** The journal's statements about commands. They run on the connection that holds its lock. */

/** A command with its ids at the venue. */
export interface IdentifiedCommand extends VenueCommand {
  /** Identifies the command at the venue. */
  readonly id: string;
  /** Identifies the order at the venue: the `id` of its NEW_ORDER. */
  readonly orderId: string;
  /** When Tekil sent the command. RFC 3339. */
  readonly sentAt: string;
  /** What the venue calls the symbol, and how it counts quantities; absent if Tekil doesn't know. */
  readonly instrument?: VenueInstrument;
  /** The currencies and the multiplier of the instrument. Only a NEW_ORDER has them, and only if the instrument is defined. */
  readonly terms?: InstrumentTerms;
  /** True for a STATUS_REQUEST that is a routine check. It isn't repeated, so an adapter that is short of requests may drop it. */
  readonly isCheck?: boolean;
  /** True for an order that reduces risk, such as a stop or a close, and for its replacements. Send them before other orders. */
  readonly isUrgent?: boolean;
}

/**
 * - waiting: it is still to be sent. An order or a replacement in this state certainly hasn't reached the venue.
 * - doubtful: it may have reached the venue. An order or a replacement gets this state before it is sent.
 * - repeated: a doubtful order that was sent again, to a venue that refuses repeated ids.
 * - sent: a cancel or status request whose call has returned.
 * - dropped: this adapter never sends it.
 */
export type CommandState = 'waiting' | 'doubtful' | 'repeated' | 'sent' | 'dropped';

export interface NewCommand {
  readonly command: IdentifiedCommand;
  readonly state: CommandState;
  /** True if another adapter has taken the order. */
  readonly isForeign: boolean;
}

/** The row `c` of the table `commands` as an IdentifiedCommand. */
export const COMMAND_JSON = `json_build_object('id', c.id, 'orderId', c.order_id)::jsonb || c.content::jsonb`;

/**
 * Stores commands, in their sequence, and returns the ids of the new ones.
 * @param range their messages. The journal records how far it has read, and whether it has missed some.
 */
export async function storeCommands(
  journal: Queryable,
  commands: readonly NewCommand[],
  range?: OffsetRange,
): Promise<Set<string>> {
  const incoming = commands.map(({ command: { id, orderId, ...content }, ...rest }, position) => {
    const { accountId, clientOrderId, symbol, side, command, attempt } = content;
    return {
      position,
      id,
      orderId,
      accountId,
      clientOrderId,
      symbol,
      side,
      command,
      attempt,
      content,
      ...rest,
    };
  });
  const { rows } = await journal.query<{ id: string }>({
    name: 'store-commands',
    text: `
      with incoming as (
        select * from json_to_recordset($1::json) as i(
          position int, id text, "orderId" text, "accountId" text, "clientOrderId" text, symbol text, side text,
          command text, attempt bigint, content json, state text, "isForeign" boolean)
      ), opened as (
        insert into orders (id, account_id, client_order_id, symbol, side, is_foreign)
        select distinct on ("orderId") "orderId", "accountId", "clientOrderId", symbol, side, "isForeign"
        from incoming order by "orderId", position
        on conflict do nothing
        returning id
      ), stored as (
        insert into commands (id, order_id, command, attempt, content, state)
        select id, "orderId", command, attempt, content, state from incoming order by position
        on conflict do nothing
        returning id
      ), progressed as (
        update progress
        set offsets = offsets || jsonb_build_object($2::text, $4::bigint + 1),
            has_gap = has_gap
              or $3::bigint > coalesce((offsets ->> $2::text)::bigint, case when is_migrated then $3::bigint else 0 end)
        -- The inserts must finish first: they can wait for the writer of reports, which also locks this row.
        where $2::text is not null and (select count(*) from opened) + (select count(*) from stored) >= 0
      )
      select id from stored`,
    values: [JSON.stringify(incoming), range?.partition, range?.first, range?.last],
  });
  return new Set(rows.map(({ id }) => id));
}

/** Consecutive messages of the commands' topic. */
export interface OffsetRange {
  readonly partition: number;
  readonly first: string;
  readonly last: string;
}

/** `reported`: the journal has no command for the order, but the venue has reported it. */
export type Ownership = 'own' | 'foreign' | 'reported';

/** Says whose orders these are. Those that the journal has never heard of are left out. */
export async function readOwnership(
  journal: Queryable,
  orderIds: readonly string[],
): Promise<Map<string, Ownership>> {
  const { rows } = await journal.query<{ id: string; ownership: Ownership }>({
    name: 'read-ownership',
    text: `
      select named.id, case o.is_foreign when true then 'foreign' when false then 'own' else 'reported' end as ownership
      from unnest($1::text[]) as named(id) left join orders o on o.id = named.id and o.id = any($1::text[])
      where o.id is not null or exists (select from reports where unclaimed is not null and unclaimed ->> 'id' = named.id)`,
    values: [orderIds],
  });
  return new Map(rows.map(({ id, ownership }) => [id, ownership]));
}

/**
 * Returns the commands that are still to be sent, in their sequence: those of some orders, or all. A replacement doesn't say what its
 * order is for, so it inherits `isUrgent` here.
 */
export async function readWaiting(
  journal: Queryable,
  orderIds?: readonly string[],
): Promise<IdentifiedCommand[]> {
  const { rows } = await journal.query<{ command: IdentifiedCommand }>({
    text: `
      select ${COMMAND_JSON} || coalesce((
        select '{"isUrgent": true}'::jsonb from commands placed
        where c.command = 'REPLACE' and placed.id = c.order_id and placed.content ->> 'isUrgent' = 'true'), '{}') as command
      from commands c
      where state = 'waiting' and ($1::text[] is null or order_id = any($1::text[])) order by number`,
    values: [orderIds ?? null],
  });
  return rows.map(({ command }) => command);
}

export interface StateChange {
  /** The id of the command. */
  readonly id: string;
  readonly from: readonly CommandState[];
  readonly to: CommandState;
  /** True if the adapter is called next. That time is stored, for the order's timeline. */
  readonly isCall?: boolean;
}

/**
 * Changes the state of each command that is in an expected state, and returns their ids. A retry with the same `changeId` has the
 * same result.
 *
 * An order that the venue has reported can't be waiting, whatever `send` has thrown. A change to or from that state fails, and
 * leaves it doubtful. If the venue has called the order unknown, only an execution or another status counts as such a report.
 */
export async function changeStates(
  journal: Queryable,
  changes: readonly StateChange[],
  changeId: string,
): Promise<Set<string>> {
  const { rows } = await journal.query<{ id: string }>({
    name: 'change-states',
    text: `
      with expected as (
        select c.id, venue.has_it, case when venue.has_it then 'doubtful' else i."to" end as "to",
               i."isCall" and venue.has_it is not true as is_call
        from json_to_recordset($1::json) as i(id text, "from" text[], "to" text, "isCall" boolean) join commands c on c.id = i.id,
        lateral (
          select bool_or(r.event is not null or r.statement ->> 'status' <> 'UNKNOWN')
                 or bool_and(r.statement ->> 'status' is null) as has_it
          from reports r where r.order_id = c.id and 'waiting' = any(i."from" || i."to")
        ) as venue
        where c.id = any($3::text[]) and (c.state = any(i."from") or c.change_id = $2::uuid)
      ), changed as (
        update commands c set state = e."to", change_id = $2::uuid, called_at = case when e.is_call then now() else c.called_at end
        from expected e
        where c.id = any($3::text[]) and c.id = e.id and (c.state <> e."to" or e.is_call)
      )
      select id from expected where has_it is not true`,
    values: [JSON.stringify(changes), changeId, changes.map(({ id }) => id)],
  });
  return new Set(rows.map(({ id }) => id));
}

/** Queues the cancels again that may not have reached the venue, are still in time, and have no answer. */
export async function requeueCancels(journal: Queryable): Promise<void> {
  await journal.query({
    text: `
      update commands c set state = 'waiting' from orders o
      where o.id = c.order_id and o.is_open and c.command = 'CANCEL' and c.state = 'doubtful'
        and (c.content ->> 'sendBy')::timestamptz > now()
        and not exists (
          select from reports r
          where r.order_id = o.id and r.event ->> 'type' = 'CANCEL_REJECTED' and (r.event ->> 'attempt')::bigint >= c.attempt)`,
  });
}

/** Returns the NEW_ORDER of each open order that isn't waiting to be sent and has no execution. */
export async function readUnconfirmed(journal: Queryable): Promise<IdentifiedCommand[]> {
  const { rows } = await journal.query<{ command: IdentifiedCommand }>({
    text: `
      select ${COMMAND_JSON} as command from orders o join commands c on c.id = o.id
      where o.is_open and not o.is_foreign and c.state <> 'waiting'
        and not exists (select from reports r where r.order_id = o.id and r.event is not null)
      order by c.number`,
  });
  return rows.map(({ command }) => command);
}

/**
 * Deletes some ended orders to which nothing has happened for `keepMs`, and returns their number. An order stays while it could
 * still be sent, has something unpublished, or has a report that is set aside.
 */
export async function pruneOrders(journal: Queryable, keepMs: number, limit: number): Promise<number> {
  const { rows } = await journal.query<{ count: number }>({
    text: `
      with cutoff as (
        select least(now() - $1::float * interval '1 millisecond', (select min(queued_at) from outgoing)) as at
      ), old as (
        select o.id from commands oldest join orders o on o.id = oldest.order_id
        where oldest.received_at < (select at from cutoff) and not o.is_open and o.disputed_at is null
          and not exists (
            select from commands c where c.order_id = o.id and (
              c.received_at >= (select at from cutoff) or c.state = 'waiting'
              or c.command in ('NEW_ORDER', 'REPLACE') and (c.content ->> 'sendBy')::timestamptz > now()))
          and not exists (
            select from reports r where r.order_id = o.id and (r.received_at >= (select at from cutoff) or r.fault is not null))
        order by oldest.received_at
        limit $2::int
      ), deleted as (
        delete from orders where id in (select id from old) returning id
      ), advanced as (
        -- If Kafka delivers these commands again, they must not count as never sent.
        update progress set began_at = greatest(began_at, (
          select max((content ->> 'sentAt')::timestamptz) + interval '1 millisecond'
          from commands where order_id in (select id from old)))
        where exists (select from old)
      )
      select count(*)::int as count from deleted`,
    values: [keepMs, limit],
  });
  return rows[0]?.count ?? 0;
}
