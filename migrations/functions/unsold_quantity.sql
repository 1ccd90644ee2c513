-- What a close has yet to close at a venue, including what its sales may still fill. Every fill on its side since its acceptance counts,
-- of whichever order, so it never takes a later purchase in their place. Nor does it take what is to stay.
create or replace function unsold_quantity(c position_closes, at_venue text) returns numeric
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  since_sequence bigint := coalesce((
    select position_sequence from fills where account_id = c.account_id and symbol = c.symbol and booked_at < c.accepted_at
    order by position_sequence desc limit 1), -1);
  sold numeric;
begin
  select coalesce(sum(quantity), 0) into sold from (
    select o.venue, o.cumulative_quantity as quantity from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = c.account_id and client_order_id = s.id offset 0) o
    union all
    select o.venue, f.effective_quantity from fills f,
    lateral (select venue from orders where account_id = c.account_id and client_order_id = f.client_order_id offset 0) o
    where f.account_id = c.account_id and f.symbol = c.symbol and f.position_sequence > since_sequence and f.side = c.side
      -- A recovery books earlier fills again.
      and f.client_order_id <> all (c.sales) and (c.stored_in is not null or f.executed_at >= c.accepted_at)
      -- The late fill of an earlier close was withheld from this one.
      and not exists (
        select from position_closes e
        where e.account_id = c.account_id and e.close_id = split_part(f.client_order_id, ':', 2) and e.is_overdue
          and f.client_order_id = any (e.sales))
  ) filled where coalesce(venue, 'main') = at_venue;
  return greatest(0, (
    select least(h.quantity - sold, held_to_close(c.account_id, c.symbol, c.side, at_venue) - h.stays)
    from jsonb_to_recordset(c.holdings) h (venue text, quantity numeric, stays numeric) where h.venue = at_venue));
end
$body$;
