-- What the brackets of an account will still add to their exits: what each has entered, less what is closed and what its orders cover.
-- A bracket whose exits were all rejected, cancelled on request or ended by the venue adds nothing.
-- `price` is the worst one among its exits. A stop that buys costs more than its take profit, so that doesn't cover it (`is_stop`).
-- Its plan is made once, with the settings of `planByKey`, so that it adds little to the check of each order.
create or replace function pending_exits(account text)
returns table (group_id text, first_order text, symbol text, side text, venue text, quantity numeric, price numeric, is_stop boolean)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
#variable_conflict use_column
begin
  return query
  select g.group_id, own.first_order, g.symbol, case g.side when 'buy' then 'sell' else 'buy' end, g.venue, lacking,
         sign * greatest(own.price, sign * (g.request #>> '{takeProfit,limitPrice}')::numeric, sign * coalesce(
           g.request #>> '{stopLoss,limitPrice}', g.request #>> '{stopLoss,stopPrice}')::numeric),
         is_stop
  from order_groups g, lateral (select case g.side when 'buy' then -1 else 1 end as sign) s, lateral (
    select min(o.client_order_id) as first_order,
           sum(o.cumulative_quantity) filter (where o.group_role = 'entry') as entered,
           coalesce(sum(o.cumulative_quantity + coalesce(o.missing_quantity, 0))
             filter (where o.group_role <> 'entry'), 0) as exited,
           coalesce(sum(working) filter (where o.group_role = 'stopLoss'), 0) as stops,
           coalesce(sum(working) filter (where o.group_role = 'takeProfit'), 0) as profits,
           max(sign * coalesce(o.limit_price, o.stop_price)) filter (where o.group_role <> 'entry') as price,
           g.request ? 'stopLoss' and max(o.id) filter (where o.group_role = 'stopLoss')
             is not distinct from max(o.id) filter (where o.group_role = 'stopLoss' and goes_on) as has_stop,
           g.request ? 'takeProfit' and max(o.id) filter (where o.group_role = 'takeProfit')
             is not distinct from max(o.id) filter (where o.group_role = 'takeProfit' and goes_on) as has_profit
    from orders o, lateral (select o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED') as is_open) state,
    lateral (select greatest(live_quantity(o) - coalesce(o.missing_quantity, 0), 0) as working) untraded,
    -- The order works, or gets a successor: it was filled, the exit was set again, the group has cancelled it, or it didn't reach the venue.
    lateral (select case when is_open or o.status = 'FILLED' or is_superseded_exit(o, g.progress) then true
                         when is_cancelled_exit(o) then false else
               o.venue_reports -> 'answers' ? 'FILLED' or g.progress #> '{state,cancelled}' ? o.client_order_id
               or not o.venue_reports ? 'isKnown' and o.status <> 'CANCELLED' and o.venue_reports #> '{ends,REJECTED}' is null
             end as goes_on) future
    where o.account_id = account and o.group_id = g.group_id
  ) own, lateral (select g.side = 'sell' and own.has_stop as is_stop) kind, lateral (
    select least(own.entered, (g.request ->> 'quantity')::numeric) - own.exited - (g.progress #>> '{state,released}')::numeric
           - case when is_stop then own.stops else greatest(own.stops, own.profits) end as lacking
  ) gap
  where g.account_id = account and g.status in ('WAITING', 'OPEN') and g.request ?| '{stopLoss,takeProfit}'
    and g.cancel_requested_at is null and not g.progress -> 'state' ? 'interruption'
    -- Most groups are at rest, and their orders needn't be read.
    and (g.progress ->> 'openQuantity' <> g.progress ->> 'protectedQuantity'
         or exists (select from group_wakes w where w.account_id = account and w.group_id = g.group_id))
    and (own.has_stop or own.has_profit or own.stops > 0) and lacking > 0;
end
$body$;
