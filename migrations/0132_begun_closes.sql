-- position_closes.has_begun goes into waits_at: a close that has begun waits at no venue. A settled close needs neither.

-- Up Migration

update position_closes set waits_at = '{}' where has_begun and (status = 'OPEN' or is_overdue and not is_settled);

drop function waiting_venues;

alter table position_closes drop column has_begun;

comment on column position_closes.waits_at is 'Those at which it leaves the stops alone so far. Null before its first round, which means all';

-- What closes take of a position at a venue: what their sales may still fill, and while they sell, at least what is unsold. A sale
-- that has ended without a total counts whole, also after its close has ended. `ordered` is the part that open sales have. A close from
-- a recovery never sells, and one that still waits takes nothing.
create or replace function reserved_for_closes(
  account text, traded text, held_side text, at_venue text, out reserved numeric, out ordered numeric
) language plpgsql stable as $body$
declare
  c position_closes;
  sales record;
begin
  reserved := 0;
  ordered := 0;
  if not exists (select from position_closes where account_id = account and (status = 'OPEN' or is_overdue and not is_settled)) then
    return;
  end if;
  -- A status answer can open an order again after its close has ended. Its announced fills are in announced_sales.
  select coalesce(sum(greatest(live_quantity(o) - coalesce(o.missing_quantity, 0), 0)), 0) into ordered
  from position_closes e, unnest(e.sales) s (id),
  lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
  where e.account_id = account and e.symbol = traded and e.side <> held_side and e.status <> 'OPEN' and e.is_overdue and not e.is_settled
    and coalesce(o.venue, 'main') = at_venue;
  select ordered + coalesce(sum(quantity), 0) into reserved
  from unsettled_sales(account, traded, case held_side when 'buy' then 'sell' else 'buy' end) where has_close_ended and venue = at_venue;
  for c in select * from position_closes where account_id = account and symbol = traded and status = 'OPEN' and side <> held_side loop
    select coalesce(sum(live_quantity(o)), 0) as live, sum(greatest(live_quantity(o), o.missing_quantity, (
             select u.quantity from unsettled_sales(account, traded, c.side) u where u.client_order_id = o.client_order_id))) as fillable
    into sales from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
    where coalesce(o.venue, 'main') = at_venue;
    ordered := ordered + sales.live;
    reserved := reserved + greatest(0, sales.fillable, case
      when c.reason is null and c.stored_in is not null and now() < c.lapses_at
        and at_venue <> all (coalesce(c.waits_at, c.stop_venues)) then
      -- A bracket takes off the announced fills of its exits by itself, and held_for_exits those of other orders.
      unsold_quantity(c, at_venue) - (
        select coalesce(sum(missing_quantity), 0) from orders
        where account_id = account and missing_quantity is not null and symbol = traded and side = c.side
          and coalesce(venue, 'main') = at_venue and group_role in ('stopLoss', 'takeProfit'))
      - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) end);
  end loop;
end
$body$;
