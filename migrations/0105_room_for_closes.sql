-- Brackets that have made room for a close, and the announced fills of exits.

-- Up Migration

-- The missing fills that will make a position at a venue smaller, in today's symbol and units. `exit_of` is the bracket of an exit.
create or replace function announced_fills(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, client_order_id text, exit_of text, has_attention boolean, quantity numeric) language sql stable as $body$
  select o.id, o.client_order_id, case when o.group_role in ('stopLoss', 'takeProfit') then o.group_id end,
         'the venue has filled the order, but fills are missing' = any (o.attention || o.further_attention),
         counted_quantity(account, o.client_order_id, o.symbol, o.missing_quantity, o.accepted_at, greatest(
           (o.venue_reports #>> '{ends,CANCELLED,at}')::timestamptz, (o.venue_reports #>> '{ends,EXPIRED,at}')::timestamptz,
           (o.venue_reports #>> '{answers,FILLED,at}')::timestamptz))
  from (select * from orders where account_id = account and missing_quantity is not null offset 0) o
  where o.side <> held_side and coalesce(o.venue, 'main') = at_venue and counted_symbol(account, o.client_order_id, o.symbol) = traded
$body$;

-- The missing fills of the exits of a position. Once a bracket has ended for good, they count only while their order has attention.
-- held_for_exits still contains them, because a bracket of 0.8.0 takes its own off by itself.
create or replace function announced_of_exits(account text, traded text, held_side text, at_venue text)
returns table (group_id text, quantity numeric) language plpgsql stable rows 1 set plan_cache_mode = force_generic_plan as $body$
begin
  return query
  select a.exit_of, a.quantity from announced_fills(account, traded, held_side, at_venue) a
  where a.exit_of is not null
    and (a.has_attention or exists (select from watched_brackets() g where g.account_id = account and g.group_id = a.exit_of offset 0));
end
$body$;

-- The announced fills that are neither an exit's nor counted by a close.
-- Exits shrink by them, so they count only while their order has attention: fills that never come must not cost a stop in silence.
create or replace function announced_sales(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, quantity numeric) language sql stable as $body$
  select o.order_id, o.quantity from announced_fills(account, traded, held_side, at_venue) o
  where o.exit_of is null and o.has_attention
    and not exists (select from position_closes c
                    where c.account_id = account and c.symbol = traded and c.status = 'OPEN' and o.client_order_id = any (c.sales))
$body$;

-- What has changed a position at a venue since a time, apart from fills. A fee in the base currency counts from its own booking on,
-- and not from the adjustment that takes it out of the position. Otherwise a later purchase would seem to have paid it.
create or replace function changes_beside_fills(account text, traded text, held_side text, at_venue text, since timestamptz)
returns table (at timestamptz, sequence bigint, change numeric)
language plpgsql stable rows 10 as $body$
#variable_conflict use_column
begin
  return query
  with adjusted as materialized (
    select s.effective_at, s.position_sequence, s.quantity * case held_side when 'buy' then 1 else -1 end as quantity,
           held_side = 'buy' and s.adjustment_id like 'fees-in-kind-%' as is_fee
    from position_adjustments s, lateral (select source from adjustments where id = s.adjustment_id offset 0) a
    where s.account_id = account and s.symbol = traded and s.effective_at >= since and s.quantity is not null
      and coalesce((select v.venue from venue_sources v where v.source = a.source), 'main') = at_venue
  ), paid as materialized (
    select case held_side when 'buy' then unbooked_fees_at(account, traded, at_venue) else 0 end - coalesce(sum(quantity), 0) as total
    from adjusted where is_fee
  ), fees as (
    select e.recorded_at, fee, sum(fee) over (order by e.sequence desc) - fee as newer
    from instrument_terms t, lateral (
      select * from money_entries where account_id = account and currency = t.base_currency and occurred_at >= since offset 0) e,
    lateral (select round(-e.amount / t.multiplier, 18) as fee) f
    where t.symbol = traded and e.kind = 'FEE' and (select total from paid) > 0
  )
  select effective_at, position_sequence, quantity from adjusted where not is_fee
  union all
  -- Other coins of the account may have paid the oldest ones.
  select recorded_at, null, -least(fee, total - newer) from fees, paid where newer < total;
end
$body$;

-- The `closable` of a result of route_order, less what brackets get back if their close sells no more. Their exits are gone meanwhile,
-- so `commitments` doesn't have that quantity. Null if neither sets a limit.
create or replace function closable_beside_brackets(
  account text, traded text, traded_side text, route jsonb, other_order text default null, filled numeric default 0
) returns numeric language plpgsql volatile set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  closable numeric := route ->> 'closable';
  at_venue text := coalesce(route ->> 'venue', 'main');
  latest position_closes;
begin
  select * into latest from position_closes
  where account_id = account and symbol = traded and side = traded_side and status in ('OPEN', 'INCOMPLETE')
    and accepted_at > now() - interval '7 days' and holdings @> jsonb_build_array(jsonb_build_object('venue', at_venue))
  order by accepted_at desc limit 1;
  if not found then
    return closable;
  end if;
  -- route_order has taken the lock that comes before this one.
  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  return least(closable, (
    select greatest(0, (select there from held_against(account, traded, traded_side, at_venue)) + filled
      - claimed - least(released, unsold_quantity(latest, at_venue)) - (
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

-- When the close was accepted that has sent an order. Null for any other order, and for a close from a recovery, which books earlier
-- purchases after that time.
create or replace function close_accepted_at(account text, own_order text) returns timestamptz
language plpgsql stable set enable_seqscan = off as $body$
begin
  if not starts_with(own_order, 'close:') then
    return null;
  end if;
  return (
    select accepted_at from position_closes
    where account_id = account and close_id = split_part(own_order, ':', 2) and own_order = any (sales) and stored_in is not null);
end
$body$;

-- When the oldest close was accepted for which the brackets of a position have to leave room. Null if there is none.
create or replace function closing_since(account text, traded text, held_side text, at_venue text) returns timestamptz
language plpgsql stable set enable_seqscan = off as $body$
begin
  return (
    select min(accepted_at) from position_closes
    where account_id = account and symbol = traded and side <> held_side and (status = 'OPEN' or is_overdue and not is_settled)
      and holdings @> jsonb_build_array(jsonb_build_object('venue', at_venue)));
end
$body$;

-- A `position_move` with its time in the books: when a purchase or a claim was stored, or when the close was accepted that has sold.
create or replace function dated_move(move json, change numeric, known_at timestamptz) returns json language sql stable as $body$
  select case when known_at is null then move else (move::jsonb || jsonb_build_object(
    case when change < 0 then 'closeAcceptedAtMs' else 'bookedAtMs' end, extract(epoch from known_at) * 1000))::json end
$body$;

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

-- What exits can close of a position at a venue. Null while a booking that a restore has lost, and that may change it, waits for a
-- decision. What a close has reserved is left out, so brackets make room for it, and get back what it doesn't sell.
-- So are the sales whose fills are only announced.
--
-- A spot position follows fees in its base currency only with the next statement, so what its balance lacks because of fees is taken
-- off. An account with the cash check can only sell what that balance and its other sells leave.
create or replace function held_for_exits(account text, traded text, held_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held record;
  base record;
  closes record;
begin
  if exists (
    select from lost_actions
    where state = 'waiting' and action in ('book adjustment', 'agree to adopt difference', 'adopt execution', 'replay execution')
      and entry::text ~ ('[" ]' || account || '[" ]') and (action like '%execution' or strpos(entry::text, traded) > 0))
  then
    return null;
  end if;
  closes := reserved_for_closes(account, traded, held_side, at_venue);
  select coalesce(there, 0) - closes.reserved
         - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) as there into held
  from held_against(account, traded, case held_side when 'buy' then 'sell' else 'buy' end, at_venue);
  select trunc(coalesce(b.balance, 0) / t.multiplier, 18) as balance, round(-coalesce(b.fees, 0) / t.multiplier, 18) as fees into base
  from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
  where t.symbol = traded and t.settlement = 'spot' and held_side = 'buy';
  if not found then
    return held.there;
  end if;
  held.there := held.there - unbooked_fees_at(account, traded, at_venue);
  if not exists (select from trading_rules where account_id = account and funds = 'cash') then
    return held.there;
  end if;
  return least(held.there, base.balance - closes.reserved - case when base.fees <= 0 then 0 else (
    select coalesce(sum(live_quantity(o)), 0) - closes.ordered from orders o
    where account_id = account and symbol = traded and side = 'sell' and (group_role in ('stopLoss', 'takeProfit')) is not true
      and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')) end);
end
$body$;

-- Selects the `PositionHistory` from which `sharePosition` works out what is left for the brackets that have released something, or have
-- to for a close. Null if there is no such bracket, or the position is in doubt. A cancelled bracket ends with its last exit. Brackets from
-- before a split or a symbol change are left out.
create or replace function position_history(account text, traded text, held_side text, at_venue text) returns json
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  sign integer := case held_side when 'buy' then 1 else -1 end;
  held_now numeric := held_for_exits(account, traded, held_side, at_venue);
  closing timestamptz := closing_since(account, traded, held_side, at_venue);
  reserved numeric := (reserved_for_closes(account, traded, held_side, at_venue)).reserved;
  owned numeric := (select sign * q.quantity from venue_quantities(account, traded) q where q.venue = at_venue)
    - case held_side when 'buy' then unbooked_fees_at(account, traded, at_venue) else 0 end;
  redefined_at timestamptz := coalesce(greatest(
    (select max(effective_at) from position_adjustments where account_id = account and symbol = traded and new_units is not null),
    (select max(effective_at) from renamings(account) where symbol = traded)), '-infinity');
  -- A fill has the time at which its transaction began, which can be before that of an earlier fill.
  margin constant interval := '1 min';
  since timestamptz;
  since_sequence bigint;
  ids text[];
  step record;
begin
  select least(min(g.accepted_at), closing) - margin into since from watched_brackets() g
  where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.accepted_at >= redefined_at
    and g.progress #>> '{state,released}' <> '0';
  if since is null or held_now is null then
    return null;
  end if;
  since := greatest(since, redefined_at);
  -- The share of an older bracket follows from its own fills, unless it has released some. Then it is followed from its start, too.
  for step in
    select g.accepted_at, g.updated_at from order_groups g
    where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.updated_at >= redefined_at
      and g.status in ('DONE', 'CANCELLED') and g.progress #>> '{state,released}' <> '0' order by g.updated_at desc
  loop
    exit when step.updated_at < since;
    since := greatest(least(since, step.accepted_at - margin), redefined_at);
  end loop;
  since_sequence := coalesce((
    select position_sequence from fills where account_id = account and symbol = traded and booked_at < since
    order by position_sequence desc limit 1), -1);
  -- A bracket that has ended since then had its share of the position, which a younger one must not get afterwards.
  select array_agg(g.group_id order by g.accepted_at, g.group_id) into ids from (
    select * from order_groups where account_id = account and symbol = traded and status in ('WAITING', 'OPEN')
    union all
    select * from order_groups
    where account_id = account and symbol = traded and status in ('DONE', 'CANCELLED') and updated_at >= since
  ) g
  where (g.side, g.venue) = (held_side, at_venue) and g.accepted_at >= redefined_at and g.request ?| '{stopLoss,takeProfit}';
  if ids is null then
    return null;
  end if;

  return (
    with brackets as materialized (
      select g.* from unnest(ids) m (id), lateral (
        select b.group_id, b.accepted_at, case when not b.request ? 'entry' then (b.request ->> 'quantity')::numeric end as given,
               b.status = 'CANCELLED' or b.status = 'DONE' and b.cancel_requested_at is not null as is_cancelled
        from order_groups b where b.account_id = account and b.group_id = m.id offset 0) g
    ), announced as materialized (
      select * from announced_of_exits(account, traded, held_side, at_venue)
    ), unsettled as materialized (
      select * from unsettled_sales(account, traded, case held_side when 'buy' then 'sell' else 'buy' end)
      where has_close_ended and venue = at_venue
    ), steps (at, sequence, change, group_id, claim, origin, is_bust, known_at) as (
      -- The venue's clock may differ from Tekil's, but a fill is neither before its order nor after its booking.
      select greatest(least(greatest(f.executed_at, o.accepted_at), f.booked_at), since), f.position_sequence, signed,
             o.group_id, signed, f.client_order_id, false,
             case f.side when held_side then f.booked_at else close_accepted_at(account, f.client_order_id) end
      from fills f, lateral (
        select accepted_at, venue, orders.group_id from orders
        where account_id = account and client_order_id = f.client_order_id offset 0) o,
      lateral (select f.effective_quantity * case f.side when held_side then 1 else -1 end as signed) s
      where f.account_id = account and f.symbol = traded and coalesce(o.venue, 'main') = at_venue and f.position_sequence > since_sequence
      union all
      select at, sequence, change, null, null, client_order_id, is_bust, null
      from busted_purchases(account, traded, held_side, at_venue, since)
      union all
      select c.*, null, null, null, false, null from changes_beside_fills(account, traded, held_side, at_venue, since) c
      union all
      select b.accepted_at, null, 0, b.group_id, coalesce(b.given, 0) + case when b.accepted_at >= since then 0 else (
               select coalesce(sum(f.effective_quantity * case f.side when held_side then 1 else -1 end), 0) from orders o, lateral (
                 select * from fills where account_id = account and client_order_id = o.client_order_id offset 0) f
               where o.account_id = account and o.group_id = b.group_id and f.position_sequence <= since_sequence) end,
             null, false, b.accepted_at
      from brackets b where b.given is not null or b.accepted_at < since
      union all
      select coalesce((
               select max(e.recorded_at) from orders o join order_events e using (account_id, client_order_id)
               where o.account_id = account and o.group_id = b.group_id and o.group_role <> 'entry'
                 and e.type not in ('GROUP_CHANGED', 'MARGIN_CHANGED')),
               b.accepted_at), null, 0, b.group_id, null, null, false, null
      from brackets b where b.is_cancelled
      union all
      select 'infinity', 1, -quantity, group_id, -quantity, null, false, null from announced
      union all
      select 'infinity', 2, -quantity, null, null, null, false, close_accepted_at(account, client_order_id) from unsettled
      union all
      select 'infinity', 3, coalesce(sum(quantity), 0) - reserved, null, null, null, false,
             (select max(accepted_at) from position_closes where account_id = account and symbol = traded and status = 'OPEN')
      from unsettled
      union all
      -- What other sells of a cash account have reserved.
      select 'infinity', 4, held_now + reserved - owned, null, null, null, false, null
    )
    select json_build_object(
      'groupIds', ids, 'held', trim_scale(held_now - (select coalesce(sum(quantity), 0) from announced))::text,
      'moves', json_agg(dated_move(position_move(change, group_id, claim, origin, is_bust), change, known_at) order by at, sequence, known_at))
    from steps);
end
$body$;
