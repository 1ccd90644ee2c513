import { IS_LIVE } from './groups';

/** The room that a close leaves the exits of a bracket `g`, as SQL. The youngest bracket gives way first. */

/** The quantity that a close will reserve once the stops may go. Null if none waits. */
const AWAITED = `(
  select sum(unsold_quantity(w, g.venue)) from position_closes w
  where (w.account_id, w.symbol) = (g.account_id, g.symbol) and w.status = 'OPEN' and w.side <> g.side and w.reason is null
    and g.venue = any (waiting_venues(w)) and now() < w.sell_by)`;

const UNCLAIMED = `held_for_exits(g.account_id, g.symbol, g.side, g.venue) - (
  select coalesce(sum(older.claimed_quantity), 0) from order_groups older
  where (older.account_id, older.symbol, older.side, older.venue) = (g.account_id, g.symbol, g.side, g.venue) and older.${IS_LIVE}
    and (older.accepted_at, older.group_id) < (g.accepted_at, g.group_id) and older.cancel_requested_at is null)`;

export const EXIT_ROOM = `greatest(${UNCLAIMED} - coalesce(${AWAITED}, 0), 0)`;

/** `Situation.profitRoom`. */
export const PROFIT_ROOM = `case when g.request ? 'takeProfit' and ${AWAITED} > 0 then trim_scale(${EXIT_ROOM})::text end`;
