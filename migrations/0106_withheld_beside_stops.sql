-- No stop comes back beside an order that may sell what a close has withheld.

-- Up Migration

-- The `closable` of a result of route_order, less what brackets get back if their close sells no more. Their exits are gone meanwhile,
-- so `commitments` doesn't have that quantity. Null if neither sets a limit.
create or replace function closable_beside_brackets(
  account text, traded text, traded_side text, route jsonb, other_order text default null, filled numeric default 0
) returns numeric language plpgsql volatile set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  closable numeric := route ->> 'closable';
  at_venue text := coalesce(route ->> 'venue', 'main');
  latest position_closes;
  unsold numeric;
begin
  select * into latest from position_closes
  where account_id = account and symbol = traded and side = traded_side and status in ('OPEN', 'INCOMPLETE')
    and (accepted_at > now() - interval '7 days' or is_overdue and not is_settled)
    and holdings @> jsonb_build_array(jsonb_build_object('venue', at_venue))
  order by accepted_at desc limit 1;
  if not found then
    return closable;
  end if;
  -- route_order has taken the lock that comes before this one.
  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  -- What is withheld comes back to the brackets, too, if it turns out to be unsold.
  select greatest(unsold_quantity(latest, at_venue), sum(quantity) filter (where close_id = latest.close_id))
         + coalesce(sum(quantity) filter (where close_id <> latest.close_id), 0) into unsold
  from unsettled_sales(account, traded, traded_side) where has_close_ended and venue = at_venue;
  return least(closable, (
    select greatest(0, (select there from held_against(account, traded, traded_side, at_venue)) + filled
      - claimed - least(released, unsold) - (
        select coalesce(sum(c.quantity), 0) from commitments(account) c,
        lateral (select group_role from orders where id = c.order_id offset 0) o
        where (c.symbol, c.side, c.venue) = (traded, traded_side, at_venue) and (o.group_role in ('stopLoss', 'takeProfit')) is not true
          and c.client_order_id <> all (latest.sales) and c.client_order_id is distinct from other_order))
    from (
      select sum(g.claimed_quantity) as claimed,
             sum((g.progress #>> '{state,released}')::numeric) filter (where has_made_room(g)) as released
      from watched_brackets() g where (g.account_id, g.symbol, g.venue) = (account, traded, at_venue) and g.side <> traded_side) brackets
    where released > 0));
end
$body$;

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
      when c.reason is null and c.stored_in is not null and now() < c.lapses_at and at_venue <> all (waiting_venues(c)) then
      -- A bracket takes off the announced fills of its exits by itself, and held_for_exits those of other orders.
      unsold_quantity(c, at_venue) - (
        select coalesce(sum(missing_quantity), 0) from orders
        where account_id = account and missing_quantity is not null and symbol = traded and side = c.side
          and coalesce(venue, 'main') = at_venue and group_role in ('stopLoss', 'takeProfit'))
      - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) end);
  end loop;
end
$body$;
