import { isLive } from './groups';
import { announcedOfExits, heldForExits, positionOf } from './held';
import { positionHistory } from './unreserved';

/** The facts from which `exitRooms` works out what a close leaves a bracket. */

export const closingSince = (group: string): string => `closing_since(${positionOf(group)})`;

/** `PositionInClose.history`. */
export const historyOfClose = (group: string): string => `(
  select ${positionHistory(group)} from ${closingSince(group)} since where case when since is not null then exists (
    select from fills later where (later.account_id, later.symbol, later.side) = (${group}.account_id, ${group}.symbol, ${group}.side)
      and later.position_sequence > coalesce((
        select position_sequence from fills where (account_id, symbol) = (${group}.account_id, ${group}.symbol) and booked_at < since
        order by position_sequence desc limit 1), -1)) end)`;

/** `PositionInClose.awaited`. As in `reserved_for_closes`, announced fills count as sold. */
export const awaitedByCloses = (group: string): string => `(
  select json_build_object('quantity', trim_scale(quantity)::text, 'closeAcceptedAtMs', extract(epoch from accepted_at) * 1000) from (
    select max(closing.accepted_at) as accepted_at, sum(unsold_quantity(closing, ${group}.venue)) - ${announcedOfExits(group)}
             - (select coalesce(sum(quantity), 0) from announced_sales(${positionOf(group)})) as quantity
    from position_closes closing
    where (closing.account_id, closing.symbol) = (${group}.account_id, ${group}.symbol) and closing.status = 'OPEN'
      and closing.side <> ${group}.side and closing.reason is null
      and ${group}.venue = any (coalesce(closing.waits_at, closing.stop_venues)) and now() < closing.sell_by
    having count(*) > 0 offset 0
  ) waiting where quantity > 0)`;

/** `BracketInClose.unclaimed`. */
export const unclaimedOf = (group: string): string => `
  trim_scale(${heldForExits(group)} - ${announcedOfExits(group)} - (
    select coalesce(sum(older.claimed_quantity), 0) from order_groups older
    where (${positionOf('older')}) = (${positionOf(group)}) and ${isLive('older')}
      and (older.accepted_at, older.group_id) < (${group}.accepted_at, ${group}.group_id) and older.cancel_requested_at is null))::text`;
