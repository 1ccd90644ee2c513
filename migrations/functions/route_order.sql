-- Chooses the venue of an order. Returns {venue, routedBy, closable}, or {refusal} if none can take it, or null if `main` is the only
-- one and takes it. A replacement requests the venue of its order.
-- Without a quantity, the result is that of a very small order.
--
-- It takes the locks of check_order, in the same sequence: a halt waits for orders in progress, and two orders of an account never
-- close the same quantity.
create or replace function route_order(
  account text, traded text, traded_side text, new_quantity numeric, is_stop boolean, requested text,
  replaced_order text default null, filled numeric default 0
) returns jsonb language plpgsql volatile as $body$
declare
  are_several boolean;
  are_open boolean;
  is_kept boolean := false;
  listed text[];
  candidate record;
  obstacle text;
  obstacles text[];
  parts jsonb := '[]';
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  select count(*) > 1, bool_and(state = 'ACTIVE' and takes_stop_orders and venue_health(is_up, checked_at) <> 'down')
  into are_several, are_open from venues;
  if are_open and not are_several and coalesce(requested, 'main') = 'main' then
    return null;
  end if;

  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  if replaced_order is not null then
    traded := counted_symbol(account, replaced_order, traded);
    is_kept := keeps_closing(account, replaced_order, new_quantity - filled);
  end if;
  listed := coalesce((
    select r.venues from trading_rules r
    where r.account_id in ('', account) and r.symbol in ('', traded) and r.venues is not null
    order by r.account_id desc, r.symbol desc limit 1), '{main}');
  for candidate in
    with offers as materialized (
      select v.*, array_position(listed, v.name) as place, held, held > 0 as holds, room,
             room > 0 and room >= coalesce(new_quantity, 0) as closes_all, held > 0 and held >= coalesce(new_quantity, 0) as holds_all
      from venues v join venue_quantities(account, traded) q on q.venue = v.name,
           lateral (select case traded_side when 'sell' then q.quantity else -q.quantity end as held) h,
           closable_quantity(account, traded, traded_side, v.name, q.quantity, replaced_order, filled) as room
    ), choice as (
      select count(*) filter (where closes_all) as closing, count(*) filter (where room > 0) as with_room,
             count(*) filter (where holds_all) as holding_all, count(*) filter (where holds) as holding
      from offers
    )
    -- `is_one_part`: no venue can take the whole order, so the client has to split it.
    select o.*, requested is null and closing = 0 and (with_room > 1 or holding_all = 0 and holding > 1) as is_one_part
    from offers o, choice
    where case
      when requested is not null then o.name = requested
      when closing > 0 then o.closes_all
      when with_room > 1 then o.room > 0
      -- A stop and a take-profit order cover the same position, and either must close it.
      when holding_all > 0 then o.holds_all
      when holding > 0 then o.holds
      else o.place is not null end
    order by o.place, o.name
  loop
    obstacle := case
      when candidate.state = 'HALTED' then format('is halted (%s)', candidate.state_reason)
      when venue_health(candidate.is_up, candidate.checked_at) = 'down' then 'is down'
      when is_stop and not candidate.takes_stop_orders then 'takes no stop orders'
      when candidate.closes_all or candidate.is_one_part and candidate.room > 0 or is_kept then null
      when candidate.state = 'REDUCE_ONLY' then format(
        'only takes orders that reduce a position there, by up to %s (%s)', trim_scale(candidate.room), candidate.state_reason)
      when candidate.place is null then 'is not listed for this account and symbol' end;
    if obstacle is not null then
      obstacles := obstacles || concat(
        candidate.name, case when are_several and requested is null and candidate.holds then ' holds the position and' end, ' ', obstacle);
    elsif candidate.is_one_part then
      parts := parts || jsonb_build_object(
        'venue', candidate.name, 'quantity', trim_scale(coalesce(nullif(candidate.room, 0), candidate.held))::text);
    else
      return case when are_several then jsonb_build_object('venue', candidate.name, 'closable', candidate.room, 'routedBy', case
        when requested is not null then 'request'
        when candidate.holds then 'position'
        when candidate.place = 1 then 'rule'
        else 'failover' end) end;
    end if;
  end loop;
  return jsonb_build_object('refusal', case
    when parts <> '[]' then jsonb_strip_nulls(
      jsonb_build_object('code', 'VENUE_REQUIRED', 'venues', parts, 'reason', array_to_string(obstacles, '; ')))
    else jsonb_build_object('code', 'VENUE_UNAVAILABLE', 'reason', coalesce(
      array_to_string(obstacles, '; '), coalesce(requested, listed[1]) || ' was removed')) end);
end
$body$;
