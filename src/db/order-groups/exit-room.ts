import { IS_LIVE } from './groups';
import { ANNOUNCED, HELD } from './held';
import { HISTORY } from './unreserved';

/** The facts from which `exitRooms` works out what a close leaves a bracket `g`, as SQL. */

export const CLOSING_SINCE = 'closing_since(g.account_id, g.symbol, g.side, g.venue)';

/** `PositionInClose.history`. */
export const HISTORY_OF_CLOSE = `(
  select ${HISTORY} from ${CLOSING_SINCE} since where case when since is not null then exists (
    select from fills f where (f.account_id, f.symbol, f.side) = (g.account_id, g.symbol, g.side) and f.position_sequence > coalesce((
      select position_sequence from fills where (account_id, symbol) = (g.account_id, g.symbol) and booked_at < since
      order by position_sequence desc limit 1), -1)) end)`;

/** `PositionInClose.awaited`. As in `reserved_for_closes`, announced fills count as sold. */
export const AWAITED = `(
  select json_build_object('quantity', trim_scale(quantity)::text, 'closeAcceptedAtMs', extract(epoch from accepted_at) * 1000) from (
    select max(w.accepted_at) as accepted_at, sum(unsold_quantity(w, g.venue)) - ${ANNOUNCED}
             - (select coalesce(sum(quantity), 0) from announced_sales(g.account_id, g.symbol, g.side, g.venue)) as quantity
    from position_closes w
    where (w.account_id, w.symbol) = (g.account_id, g.symbol) and w.status = 'OPEN' and w.side <> g.side and w.reason is null
      and g.venue = any (waiting_venues(w)) and now() < w.sell_by
    having count(*) > 0 offset 0
  ) waiting where quantity > 0)`;

/** `BracketInClose.unclaimed`. */
export const UNCLAIMED = `trim_scale(${HELD} - ${ANNOUNCED} - (
  select coalesce(sum(older.claimed_quantity), 0) from order_groups older
  where (older.account_id, older.symbol, older.side, older.venue) = (g.account_id, g.symbol, g.side, g.venue) and older.${IS_LIVE}
    and (older.accepted_at, older.group_id) < (g.accepted_at, g.group_id) and older.cancel_requested_at is null))::text`;
