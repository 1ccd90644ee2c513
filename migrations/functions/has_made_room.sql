-- True if a bracket has given up a quantity for a close, and may still get it back. That lasts until its first plan after the close.
-- Its status can be DONE meanwhile.
create or replace function has_made_room(g order_groups) returns boolean language plpgsql stable set enable_seqscan = off as $body$
begin
  if g.progress #>> '{state,released}' = '0' or g.status not in ('OPEN', 'DONE') or g.cancel_requested_at is not null
    or g.progress -> 'state' ? 'interruption'
  then
    return false;
  end if;
  return exists (
      select from position_closes c
      where (c.account_id, c.symbol) = (g.account_id, g.symbol) and c.side <> g.side and c.status in ('OPEN', 'INCOMPLETE')
        and c.accepted_at between g.accepted_at and g.updated_at)
    and (closing_since(g.account_id, g.symbol, g.side, g.venue) is not null
         or exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'position')));
end
$body$;
