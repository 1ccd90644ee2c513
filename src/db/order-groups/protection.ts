import { assert } from '../../domain/assert';
import { withoutReason, withReasons } from '../../domain/attention';
import type { GroupKey } from '../../domain/order-groups/group';
import { findGaps, type Gap, type UncoveredPosition } from '../../domain/order-groups/share-checks';
import { booksState } from '../books';
import { isolateInTurn } from '../isolation';
import { takesTurn, TURNS } from '../locks';
import { storeAttention } from '../orders/attention';
import { isOfKindThat } from '../orders/group-kinds';
import { isAcknowledged, isOpen } from '../order-status';
import { cancellingSince } from '../orders/open-orders';
import { lockAcceptedOrder } from '../orders/order-updates';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { isUnpaused } from '../task-failures';
import { inTransaction } from '../transaction';
import { hasEnded, listCorrectedBrackets, RETURNS_FOR, SETTLED, SETTLE_MS } from './ended-brackets';
import { isLive, listChildren } from './groups';
import { exitLot, heldForExits } from './held';
import { POSITION, REDEFINITIONS } from './situation';
import { positionState, SoundPositions, type PositionState } from './sound-positions';

/**
 * Checks that positions have their stops. It reads requests, orders, fills and positions, and nothing that a plan has worked out.
 * It therefore finds a missing stop whatever the cause. It can't see a fault in `sharePosition` or `busted_purchases.sql`, which
 * the planners use, too.
 *
 * A bracket lacks a stop for what it has entered, not closed and not covered. That is excused as far as the account has sold it
 * since, or doesn't hold it. The statement selects what others have bought and sold, and `findGaps` judges it. What a close has
 * only reserved is still held.
 */

/** True if a client or an operator has asked for the cancel of an order `o` since the venue last refused one. */
const IS_ASKED_FOR = `(
  select type = 'CANCEL_REQUESTED' from order_events
  where (account_id, client_order_id) = (o.account_id, o.client_order_id)
    and (type = 'CANCEL_REJECTED' or type = 'CANCEL_REQUESTED' and detail ? 'keyId') order by sequence desc limit 1) is true`;
/** A stop that Tekil is cancelling may be gone, although that isn't booked. */
const PROTECTS = `${isAcknowledged('o')} and (${cancellingSince('o')} is null or ${IS_ASKED_FOR})`;
const UNFILLED = 'greatest(o.quantity - o.cumulative_quantity - coalesce(o.missing_quantity, 0), 0)';
/** Fills that never come must not cost a stop in silence. */
const SHOWS_MISSING_FILLS = `'fills_missing' = any (o.reasons)`;
/** The venue's clock may differ from Tekil's, but a fill `f` is neither before its order `o` nor after its booking. */
const FILLED_AT = 'least(greatest(f.executed_at, o.accepted_at), f.booked_at)';
const OF_BRACKET = '(o.account_id, o.group_id) = (b.account_id, b.group_id)';
const ENDED_AT = `(
  select max(recorded_at) from order_events
  where (account_id, client_order_id) = (o.account_id, o.client_order_id) and type in ('CANCELLED', 'EXPIRED', 'REJECTED'))`;

/** A stop can have several orders. If the client cancels one, and the venue ends another one later, the stop is missing. */
const IS_LAST_STOP_CANCELLED = `(
  select is_cancelled_exit(o) from orders o
  where (o.account_id, o.group_id, o.group_role) = (g.account_id, g.group_id, 'stopLoss') order by ${ENDED_AT} desc nulls last limit 1)`;

const IS_SETTLED_AND_FLAT = `case when l.settled_at > g.updated_at then
  (select q.quantity = 0 from venue_quantities(g.account_id, g.symbol) q where q.venue = g.venue) is true else false end`;

/**
 * The listed brackets that have a position by their own orders. One that isn't to have a stop is covered by its take profit, and has
 * left its position to the account once it has no open order.
 */
const BRACKETS = `
  select l.id, g.account_id, g.group_id, g.symbol, g.side, g.venue, g.accepted_at, g.request ? 'entry' as has_entry, ${exitLot('g', 'i')} as lot,
         g.cancel_requested_at, ${isLive('g')} as is_live, ${hasEnded('g')} and not has_open_order as has_ended,
         case when l.settled_at > g.updated_at then l.settled_at end as settled_at,
         case when is_entering and not i.is_sample then i.min_quantity else 0 end as least_stop,
         entered, stops, own.changed_at, has_open_order, wants_stop, not (wants_stop or has_open_order) as has_left,
         entered - exited as own, announced,
         greatest(entered - exited - announced - case when wants_stop then stops else greatest(stops, profits) end, 0) as lacking
  from (select distinct on (account_id, group_id) * from open_brackets order by account_id, group_id, id desc) l
  cross join lateral (
    select * from order_groups g where (account_id, group_id) = (l.account_id, l.group_id) and not ${IS_SETTLED_AND_FLAT} offset 0) g
  left join instruments i on i.symbol = g.symbol, lateral (
    select least(sum(o.cumulative_quantity) filter (where o.group_role = 'entry'), (g.request ->> 'quantity')::numeric) as entered,
           coalesce(sum(o.cumulative_quantity) filter (where o.group_role <> 'entry'), 0) as exited,
           coalesce(sum(o.missing_quantity) filter (where o.group_role <> 'entry' and ${SHOWS_MISSING_FILLS}), 0) as announced,
           coalesce(sum(${UNFILLED}) filter (where o.group_role = 'stopLoss' and ${PROTECTS}), 0) as stops,
           coalesce(sum(${UNFILLED}) filter (where o.group_role = 'takeProfit' and ${isAcknowledged('o')}), 0) as profits,
           bool_or(o.group_role = 'entry' and ${isOpen('o')}) as is_entering, bool_or(${isOpen('o')}) as has_open_order,
           max(o.updated_at) as changed_at,
           g.request ? 'stopLoss' and g.cancel_requested_at is null and not case
             when not bool_or(o.group_role = 'stopLoss' and o.cancel_attempt > 0 and is_cancelled_exit(o)) then false
             else ${IS_LAST_STOP_CANCELLED} end as wants_stop
    from orders o where (o.account_id, o.group_id) = (g.account_id, g.group_id) and o.status <> 'REFUSED' having count(*) > 0
  ) own
  where entered > exited and not exists (
    select from ${REDEFINITIONS} r where (r.account_id, r.symbol) = (g.account_id, g.symbol) and r.effective_at > g.accepted_at)`;

/** The positions in which a stop may be missing. `uncovered` is what no stop covers, and `covered` what the brackets account for. */
const POSITIONS = `
  select g.*, booked, held, held - (
    select coalesce(sum(${UNFILLED}), 0) from orders o
    where o.account_id = g.account_id and o.symbol = g.symbol and o.side <> g.side and coalesce(o.venue, 'main') = g.venue
      and o.stop_price is not null and ${PROTECTS}) as uncovered
  from (
    select ${POSITION}, sum(case when has_left then announced else own - lacking end) as covered,
           min(accepted_at) filter (where lacking > 0 and not has_left) as since
    from brackets group by ${POSITION} having bool_or(wants_stop and lacking > 0)
  ) g, cast(case g.side when 'buy' then 1 else -1 end as integer) sign, lateral (
    select sign * q.quantity as booked,
           coalesce(${heldForExits('g')} + (reserved_for_closes(g.account_id, g.symbol, g.side, g.venue)).reserved, sign * q.quantity) as held
    from venue_quantities(g.account_id, g.symbol) q where q.venue = g.venue and sign * q.quantity > 0 offset 0) q`;

/** The positions with an uncovered part, apart from the `SoundPositions` in `$2`. */
const SUSPECTS = `
  select * from (
    select p.*, ${positionState('p', 'p, listed')} from positions p join (
      select ${POSITION}, string_agg(row(b.*)::text, '' order by id) as listed
      from brackets b where (${POSITION}) in (select ${POSITION} from positions where uncovered > 0) group by ${POSITION}
    ) own using (${POSITION}) offset 0
  ) p where state not in (select unnest($2::text[]))`;

/**
 * What has changed the part of a position `p` that the brackets don't cover, and when. All purchases have the same origin here: whichever
 * of them follows a bust, the position is back and was never sold.
 */
const OUTSIDE_CHANGES = `
  select ${FILLED_AT}, f.position_sequence, f.effective_quantity * case f.side when p.side then 1 else -1 end, 'any', false,
         case f.side when p.side then f.booked_at else close_accepted_at(f.account_id, f.client_order_id) end
  from fills f, lateral (
    select accepted_at, venue, group_role from orders where (account_id, client_order_id) = (f.account_id, f.client_order_id) offset 0) o
  where (f.account_id, f.symbol) = (p.account_id, p.symbol) and coalesce(o.venue, 'main') = p.venue
    and coalesce(o.group_role, 'slice') = 'slice' and f.position_sequence > coalesce((
      select position_sequence from fills where (account_id, symbol) = (p.account_id, p.symbol) and booked_at < p.since
      order by position_sequence desc limit 1), -1)
  union all
  select at, sequence, change, 'any', is_bust, null from busted_purchases(p.account_id, p.symbol, p.side, p.venue, p.since)
  union all
  select *, 'any', false, null from changes_beside_fills(p.account_id, p.symbol, p.side, p.venue, p.since)
  union all
  -- A bracket without an entry takes its quantity when it is accepted.
  select b.accepted_at, null, -(b.request ->> 'quantity')::numeric, null, false, null from order_groups b
  where (b.account_id, b.symbol, b.side, b.venue) = (p.account_id, p.symbol, p.side, p.venue)
    and ${isOfKindThat('b.request', 'hasExits')} and not b.request ? 'entry'
    and b.accepted_at >= p.since and (select bool_or(o.status <> 'REFUSED') from orders o where ${OF_BRACKET})
  union all
  -- What other sells of a cash account have reserved.
  select 'infinity', null, p.held - p.booked + case p.side when 'buy' then unbooked_fees_at(p.account_id, p.symbol, p.venue) else 0 end,
         null, false, null`;

/** When the exits of a bracket `b` last got their quantity. */
const SIZED_AT = `(
  select max(greatest(o.accepted_at, (
    select max(created_at) from order_replacements
    where (account_id, client_order_id) = (o.account_id, o.client_order_id) and status = 'REPLACED')))
  from orders o where ${OF_BRACKET} and o.group_role <> 'entry')`;

/**
 * A bracket `b` begins with its first fill. One that has left gives back what its last exit was for, unless it has cancelled that because
 * the position was gone. The fills that never got an exit count like other purchases.
 */
const OWN_CHANGE = `
  (select ${FILLED_AT}, f.position_sequence, b.lacking, f.booked_at from orders o, lateral (
     select * from fills where (account_id, client_order_id) = (o.account_id, o.client_order_id) offset 0) f
   where not b.has_left and b.has_entry and ${OF_BRACKET} and o.group_role = 'entry' and f.effective_quantity > 0 order by 1, 2 limit 1)
  union all
  select b.accepted_at, null, b.lacking, null where not b.has_left and not b.has_entry
  union all
  (select least(ended_at, b.cancel_requested_at), null,
          case when o.status <> 'CANCELLED' or ended_at > b.cancel_requested_at or is_cancelled_exit(o)
            then least(${UNFILLED}, b.own) else 0 end, null
   from orders o, lateral (select coalesce(${ENDED_AT}, o.accepted_at) as ended_at offset 0) e
   where b.has_left and ${OF_BRACKET} and o.group_role <> 'entry' order by ended_at desc limit 1)
  union all
  select ${FILLED_AT}, f.position_sequence, f.effective_quantity, f.booked_at from orders o, lateral (
    select * from fills where (account_id, client_order_id) = (o.account_id, o.client_order_id) offset 0) f
  where b.has_left and ${OF_BRACKET} and o.group_role = 'entry' and f.booked_at > coalesce(${SIZED_AT}, '-infinity')`;

const IN_SEQUENCE = 'order by at, sequence, change, group_id';

/** Each `UncoveredPosition`. Its brackets share it in the sequence in which they began. */
const UNCOVERED = `
  select account_id as "accountId", position, state, trim_scale(uncovered)::text as "uncovered",
         coalesce(json_agg(bracket) filter (where bracket is not null), '[]') as "brackets",
         json_build_object(
           'held', trim_scale(rest)::text,
           'groupIds', coalesce(json_agg(group_id ${IN_SEQUENCE}) filter (where group_id is not null), '[]'),
           'moves', json_agg(dated_move(position_move(change, group_id, change, origin, is_bust), change, known_at) ${IN_SEQUENCE})
         ) as "history"
  from (
    select ${POSITION}, held - covered as rest, uncovered, position, state, c.*, null as group_id, null::json as bracket
    from suspects p, lateral (${OUTSIDE_CHANGES}) c (at, sequence, change, origin, is_bust, known_at)
    union all
    select ${POSITION}, held - covered, uncovered, position, state,
           at, sequence, change, case when sequence is not null then 'any' end, false, known_at,
           case when not has_left then group_id end,
           case when wants_stop then json_build_object(
             'groupId', group_id, 'entered', entered::text, 'stops', stops::text, 'lacking', lacking::text, 'lot', lot::text,
             'leastStop', least_stop::text) end
    from (select * from brackets join suspects using (${POSITION}) where lacking > 0 offset 0) b,
    lateral (${OWN_CHANGE}) c (at, sequence, change, known_at)
  ) moves group by ${POSITION}, rest, uncovered, position, state`;

/**
 * The rows of `open_brackets` that stay. A bracket whose position was closed by something else stays until it is settled. One that has left
 * its position explains why that is uncovered, as long as a bracket from its time lacks a stop. A group's status can only keep it longer.
 */
const STILL_LISTED = `
  select id from (
    select *, min(accepted_at) filter (where wants_stop and lacking > 0) over (partition by ${POSITION}) as since from brackets) b
  where has_open_order or is_live and wants_stop
     or has_left and changed_at > least(since, now() - interval '10 min')
     or cancel_requested_at is null and changed_at > now() - ${RETURNS_FOR} and settled_at is null
  union all
  select id from open_brackets where settled_at >= now() - $1::integer * interval '1 ms'`;

interface Reading {
  readonly positions: readonly (UncoveredPosition & PositionState & Pick<GroupKey, 'accountId'>)[];
  /** The rows of `open_brackets` that can go, unless their bracket has a gap. */
  readonly unlisted: readonly string[];
  /** Those that have become settled, with the same exception. */
  readonly settled: readonly string[];
}

/** Reads everything in one snapshot. */
async function readPositions(
  connection: PoolClient,
  settleMs: number,
  sound: SoundPositions,
): Promise<Reading> {
  const row = await firstRow<Reading>(connection, {
    name: 'read-protected-positions',
    text: `
      with brackets as materialized (${BRACKETS}), positions as materialized (${POSITIONS}), suspects as materialized (${SUSPECTS})
      select (select coalesce(json_agg(p), '[]') from (${UNCOVERED}) p) as "positions",
             array(select id from open_brackets except (${STILL_LISTED}))::text[] as "unlisted",
             array(${SETTLED})::text[] as "settled"`,
    values: [settleMs, sound.listStates()],
  });
  assert(row !== undefined, 'a select without a table has one row');
  return row;
}

/**
 * Stores the present gaps. One that has closed is deleted, or keeps a quantity of 0 until its reason for attention is removed.
 * @param unjudged accounts whose gaps aren't all known, and so stay
 */
async function recordGaps(
  connection: PoolClient,
  gaps: readonly (Gap & GroupKey)[],
  { unlisted, settled }: Omit<Reading, 'positions'>,
  unjudged: readonly string[],
): Promise<void> {
  await connection.query({
    text: `
      with found (account_id, group_id, quantity, covered) as materialized (
        select * from json_to_recordset($1::json) as gap ("accountId" text, "groupId" text, quantity numeric, stops numeric)
      ), unlisted as (
        delete from open_brackets where id = any ($2::bigint[]) and (account_id, group_id) not in (select account_id, group_id from found)
          and account_id <> all ($3::text[])
      ), settled as (
        update open_brackets set settled_at = now()
        where id = any ($4::bigint[]) and id <> all ($2::bigint[]) and account_id <> all ($3::text[])
          and (account_id, group_id) not in (select account_id, group_id from found)
      ), closed as materialized (
        select account_id, group_id from protection_gaps where account_id <> all ($3::text[])
        except select account_id, group_id from found
      ), forgotten as (
        delete from protection_gaps p using closed c where (p.account_id, p.group_id) = (c.account_id, c.group_id) and not p.is_raised
      ), emptied as (
        update protection_gaps p set quantity = 0 from closed c
        where (p.account_id, p.group_id) = (c.account_id, c.group_id) and p.is_raised
      )
      insert into protection_gaps as p (account_id, group_id, quantity, covered) select * from found
      on conflict on constraint protection_gaps_pkey do update
      -- A stop that follows an entry with many fills is always behind. As long as it grows, each gap is a new one.
      set quantity = excluded.quantity, covered = excluded.covered,
          since = case when excluded.covered > p.covered then excluded.since else p.since end
      where (p.quantity, p.covered) <> (excluded.quantity, excluded.covered)`,
    values: [JSON.stringify(gaps), unlisted, unjudged, settled],
  });
}

/** Maximum number of groups whose attention changes in one turn. */
const MAX_CHANGES = 200;

const IS_TO_CHANGE = `case when is_raised then quantity = 0 else quantity > 0 and since <= clock_timestamp() - $1::integer * interval '1 ms' end`;

/** Adds the reason to the group's first order, or removes it. If an operator has marked it as seen, it stays away while the gap lasts. */
async function changeAttention(connection: PoolClient, key: GroupKey, graceMs: number): Promise<void> {
  const [first] = await listChildren(connection, key);
  assert(first !== undefined, 'a group is stored with an order');
  const { attention } = await lockAcceptedOrder(connection, first);
  const gap = await firstRow<{ isRaised: boolean }>(connection, {
    text: `
      update protection_gaps set is_raised = not is_raised, since = case when is_raised then clock_timestamp() else since end
      where ${IS_TO_CHANGE} and account_id = $2::text and group_id = $3::text returning is_raised as "isRaised"`,
    values: [graceMs, key.accountId, key.groupId],
  });
  if (gap === undefined) return;
  const change = gap.isRaised ? withReasons : withoutReason;
  await storeAttention(connection, first, change(attention, 'unprotected'));
}

/** PostgreSQL can't know how many brackets there are, and would join thousands of them row by row. */
const PLAN_FOR_MANY = `set_config('enable_nestloop', 'off', true), set_config('jit', 'off', true), set_config('work_mem', '32MB', true)`;

/**
 * One turn of the check. A gap that has lasted for `graceMs` becomes a reason for attention, which ends with it. Does nothing while
 * the database may lack orders or fills.
 */
export async function checkProtection(
  pool: Pool,
  graceMs: number,
  settleMs = SETTLE_MS,
  sound = new SoundPositions(),
): Promise<void> {
  const changes = await inTransaction(pool, async (connection) => {
    const turn = await firstRow(connection, {
      text: `
        select ${PLAN_FOR_MANY} from event_publication
        where ${booksState('event_publication')} = 'complete' and ${takesTurn(TURNS.protection)}`,
    });
    if (turn === undefined) return [];
    await listCorrectedBrackets(connection);
    const { positions, ...rows } = await readPositions(connection, settleMs, sound);
    const gaps: (Gap & GroupKey)[] = [];
    const items = positions.map((position) => ({ ...position, item: '(its stops)' }));
    const failures = await isolateInTurn(connection, 'protection', items, ({ accountId, ...position }) => {
      const found = findGaps(position);
      if (found.length === 0) sound.add(position);
      for (const gap of found) gaps.push({ ...gap, accountId });
    });
    const unjudged = failures.map(({ accountId }) => accountId);
    await recordGaps(connection, gaps, rows, unjudged);
    return allRows<GroupKey>(connection, {
      text: `
        select account_id as "accountId", group_id as "groupId" from protection_gaps
        where ${IS_TO_CHANGE} and ${isUnpaused('protection', 'account_id', 'group_id')} order by since limit ${MAX_CHANGES}`,
      values: [graceMs],
    });
  });
  await isolateInTurn(pool, 'protection', changes, (key) =>
    inTransaction(pool, (connection) => changeAttention(connection, key, graceMs)),
  );
}

/** Counts the groups whose gap has lasted too long, whether or not an operator has seen it. */
export async function countUnprotectedGroups(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: 'select count(*)::integer as "count" from protection_gaps where is_raised and quantity > 0',
  });
  return row?.count ?? 0;
}
