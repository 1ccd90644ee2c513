import { assert } from '../../domain/assert';
import { REASONS, withoutReason, withReasons } from '../../domain/attention';
import type { GroupKey } from '../../domain/order-groups/group';
import { BOOKS_STATE } from '../books';
import { storeAttention } from '../orders/attention';
import { lockAcceptedOrder } from '../orders/order-updates';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { listChildren } from './groups';
import { CLAIMED_BY_OLDER, HELD } from './situation';
import { wakeGroups } from './wakes';

/** Checks that positions have their stops. It reads orders, fills and positions, and trusts no figure of a plan. */

const IS_CONFIRMED = `o.status in ('NEW', 'PARTIALLY_FILLED')`;
const UNFILLED = 'greatest(o.quantity - o.cumulative_quantity - coalesce(o.missing_quantity, 0), 0)';
const IS_NOT_CANCELLED = `g.cancel_requested_at is null and g.status <> 'CANCELLED'`;
const POSITION = 'account_id, symbol, side, venue';

/** The step in which the exits of a group `g` are rounded, or a larger one, with the row `i` of `instruments`. */
const LOT = `case when not i.is_sample then i.lot_size
                  else greatest(i.lot_size, power(10::numeric, -scale((g.request ->> 'quantity')::numeric))) end`;

/**
 * Each bracket whose own stop is smaller than what it has kept, unless other stops cover the whole position. No stop is expected for a
 * part of a lot that something else has left, nor for less than the minimum quantity while the entry works.
 */
const GAPS = `
  with brackets as materialized (
    select g.account_id, g.symbol, g.side, g.venue, g.group_id, own.*, ${LOT} as lot,
           case when own.is_entering and not i.is_sample then i.min_quantity else 0 end as least_stop
    from watched_brackets() g left join instruments i on i.symbol = g.symbol, lateral (
      select least(sum(o.cumulative_quantity) filter (where o.group_role = 'entry'), (g.request ->> 'quantity')::numeric) as entered,
             coalesce(sum(o.cumulative_quantity) filter (where o.group_role <> 'entry'), 0) as exited,
             coalesce(sum(o.missing_quantity) filter (where o.group_role <> 'entry'), 0) as announced,
             coalesce(sum(${UNFILLED}) filter (where o.group_role = 'stopLoss' and ${IS_CONFIRMED}), 0) as covered,
             bool_or(o.group_role = 'entry' and live_quantity(o) > 0) as is_entering,
             max(o.id) filter (where o.group_role = 'stopLoss') as last_stop
      from orders o where o.account_id = g.account_id and o.group_id = g.group_id
    ) own
    where g.request ? 'stopLoss' and ${IS_NOT_CANCELLED} and own.entered - own.exited - own.announced > own.covered
      and not exists (select from orders o where o.id = own.last_stop and is_cancelled_exit(o))
  ), positions as materialized (
    select g.*, ${HELD} - (
      select coalesce(sum(${UNFILLED}), 0) from orders o
      where o.account_id = g.account_id and o.symbol = g.symbol and o.side <> g.side and coalesce(o.venue, 'main') = g.venue
        and o.stop_price is not null and ${IS_CONFIRMED}) as uncovered
    from (select distinct ${POSITION} from brackets) g
  ), kept as materialized (
    select p.account_id, p.uncovered, k.* from (select * from positions where (uncovered <= 0) is not true offset 0) p,
    kept_quantities(p.account_id, p.symbol, p.side, p.venue) k
  )
  select account_id, group_id, least(due - covered, uncovered) as quantity, covered
  from brackets join kept using (account_id, group_id), lateral (
    select case when kept + exited >= entered then entered else kept + exited - mod(kept + exited, lot) end - exited - announced as due
  ) expected
  where due > covered and due >= least_stop and (uncovered < least(due - covered, lot)) is not true`;

/** Stores the present gaps. One that has closed is deleted, or keeps a quantity of 0 until its reason for attention is removed. */
async function recordGaps(connection: PoolClient): Promise<void> {
  await connection.query({
    text: `
      with found as materialized (${GAPS}), closed as materialized (
        select account_id, group_id from protection_gaps except select account_id, group_id from found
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
  await storeAttention(connection, first, change(attention, REASONS.unprotected));
}

/**
 * Lists the brackets that a change of their position concerns, although they claim none of it: those that have released what the books
 * now show as kept, and those without an exit whose position is gone.
 */
function listOutOfStep(queryable: Queryable): Promise<GroupKey[]> {
  return allRows<GroupKey>(queryable, {
    text: `
      with brackets as materialized (
        select g.*, (g.progress ->> 'openQuantity')::numeric as open from watched_brackets() g
        where ${IS_NOT_CANCELLED} and not g.progress -> 'state' ? 'interruption'
      ), released as materialized (
        select g.*, ${LOT} as lot, (g.progress #>> '{state,released}')::numeric as released
        from brackets g left join instruments i on i.symbol = g.symbol where g.progress #>> '{state,released}' <> '0'
      ), kept as materialized (
        select g.account_id, k.* from (
          select * from (
            select ${POSITION}, sum(claimed_quantity) as claimed from brackets
            where (${POSITION}) in (select ${POSITION} from released) group by ${POSITION}
          ) g where ${HELD} > claimed offset 0
        ) g, kept_quantities(g.account_id, g.symbol, g.side, g.venue) k
      )
      select account_id as "accountId", group_id as "groupId" from (
        select account_id, group_id from released join kept using (account_id, group_id) where kept >= open + least(lot, released)
        union
        select account_id, group_id from (select * from brackets where claimed_quantity = 0 and open > 0 offset 0) g
        where ${HELD} - ${CLAIMED_BY_OLDER} < open
      ) g
      where not exists (
        select from group_wakes w where (w.account_id, w.group_id) = (g.account_id, g.group_id) and w.cause = 'request')`,
  });
}

/**
 * One turn of the check. A gap that has lasted for `graceMs` becomes a reason for attention, which ends with it. Does nothing while
 * the database may lack orders or fills.
 */
export async function checkProtection(pool: Pool, graceMs: number): Promise<void> {
  const changes = await inTransaction(pool, async (connection) => {
    const turn = await firstRow(connection, {
      text: `
        select set_config('jit', 'off', true) from event_publication
        where ${BOOKS_STATE} = 'complete' and pg_try_advisory_xact_lock(hashtextextended('protection', 7))`,
    });
    if (turn === undefined) return [];
    await recordGaps(connection);
    await wakeGroups(connection, await listOutOfStep(connection));
    return allRows<GroupKey>(connection, {
      text: `
        select account_id as "accountId", group_id as "groupId" from protection_gaps
        where ${IS_TO_CHANGE} order by since limit ${MAX_CHANGES}`,
      values: [graceMs],
    });
  });
  for (const key of changes)
    await inTransaction(pool, (connection) => changeAttention(connection, key, graceMs));
}

/** Counts the groups whose gap has lasted too long, whether or not an operator has seen it. */
export async function countUnprotectedGroups(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: 'select count(*)::integer as "count" from protection_gaps where is_raised and quantity > 0',
  });
  return row?.count ?? 0;
}
