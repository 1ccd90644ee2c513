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
