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
