-- Only processes of 0.6.0 call it, so leave it as it is. The rule is `sharePosition`, and position_history selects its rows.
--
-- What is left of the position of each bracket that has released some of it. The fills and adjustments are followed in the sequence in
-- which they happened, as they count after all busts and corrections. Whenever the account held less than its brackets had entered, the
-- youngest lost the difference, and a later purchase doesn't give it back. A cancelled bracket keeps nothing from the end of its last
-- exit on. Brackets from before a split or a symbol change are left out.
create or replace function kept_quantities(account text, traded text, held_side text, at_venue text)
returns table (group_id text, kept numeric)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  sign integer := case held_side when 'buy' then 1 else -1 end;
  held_now numeric := held_for_exits(account, traded, held_side, at_venue);
  owned numeric := (select sign * q.quantity from venue_quantities(account, traded) q where q.venue = at_venue)
    - unbooked_fees(account, traded, held_side);
  redefined_at timestamptz := coalesce(greatest(
    (select max(effective_at) from position_adjustments where account_id = account and symbol = traded and new_units is not null),
    (select max(effective_at) from renamings(account) where symbol = traded)), '-infinity');
  -- A fill has the time at which its transaction began, which can be before that of an earlier fill.
  margin constant interval := '1 min';
  watched text[];
  since timestamptz;
  since_sequence bigint;
  -- The youngest bracket has the first place in these three. A byte of `holders` is 1 while its bracket has a quantity.
  ids text[];
  quantities numeric[];
  holders bytea;
  has_ended boolean[];
  total numeric := 0;
  step record;
  quantity numeric;
  youngest integer;
begin
  select array_agg(g.group_id), greatest(min(g.accepted_at) - margin, redefined_at) into watched, since from watched_brackets() g
  where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.accepted_at >= redefined_at
    and g.progress #>> '{state,released}' <> '0';
  if watched is null then
    return;
  end if;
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
  select array_agg(g.group_id order by g.accepted_at desc, g.group_id desc) into ids from (
    select * from order_groups where account_id = account and symbol = traded and status in ('WAITING', 'OPEN')
    union all
    select * from order_groups
    where account_id = account and symbol = traded and status in ('DONE', 'CANCELLED') and updated_at >= since
  ) g
  where (g.side, g.venue) = (held_side, at_venue) and g.accepted_at >= redefined_at and g.request ?| '{stopLoss,takeProfit}';
  quantities := array_fill(0, array[cardinality(ids)]);
  holders := decode(repeat('00', cardinality(ids)), 'hex');
  has_ended := array_fill(false, array[cardinality(ids)]);

  for step in
    with places as materialized (
      select jsonb_object_agg(id, place) as of_group from unnest(ids) with ordinality m (id, place)
    ), brackets as materialized (
      select g.*, place::integer from unnest(ids) with ordinality m (id, place), lateral (
        select b.group_id, b.accepted_at, case when not b.request ? 'entry' then (b.request ->> 'quantity')::numeric end as given,
               b.status = 'CANCELLED' or b.status = 'DONE' and b.cancel_requested_at is not null as is_cancelled
        from order_groups b where b.account_id = account and b.group_id = m.id offset 0) g
    ), steps (at, sequence, change, place, own_change) as (
      -- The venue's clock may differ from Tekil's, but a fill is neither before its order nor after its booking.
      select greatest(least(greatest(f.executed_at, o.accepted_at), f.booked_at), since), f.position_sequence, signed,
             ((select of_group || '{}' from places) ->> o.group_id)::integer, signed
      from fills f, lateral (
        select accepted_at, venue, orders.group_id from orders
        where account_id = account and client_order_id = f.client_order_id offset 0) o,
      lateral (select f.effective_quantity * case f.side when held_side then 1 else -1 end as signed) s
      where f.account_id = account and f.symbol = traded and coalesce(o.venue, 'main') = at_venue and f.position_sequence > since_sequence
      union all
      select c.*, null, null from changes_beside_fills(account, traded, held_side, at_venue, since) c
      union all
      select b.accepted_at, null, 0, b.place, coalesce(b.given, 0) + case when b.accepted_at >= since then 0 else (
               select coalesce(sum(f.effective_quantity * case f.side when held_side then 1 else -1 end), 0) from orders o, lateral (
                 select * from fills where account_id = account and client_order_id = o.client_order_id offset 0) f
               where o.account_id = account and o.group_id = b.group_id and f.position_sequence <= since_sequence) end
      from brackets b where b.given is not null or b.accepted_at < since
      union all
      select coalesce((
               select max(e.recorded_at) from orders o join order_events e using (account_id, client_order_id)
               where o.account_id = account and o.group_id = b.group_id and o.group_role <> 'entry'
                 and e.type not in ('GROUP_CHANGED', 'MARGIN_CHANGED')),
               b.accepted_at), null, 0, b.place, null
      from brackets b where b.is_cancelled
    )
    select at, sequence, place, own_change,
           owned - sum(change) over () + sum(change) over (order by at, sequence rows unbounded preceding) as held
    from steps
    union all
    select 'infinity', null, null, null, held_now
    order by at, sequence
  loop
    if not has_ended[step.place] then
      has_ended[step.place] := step.own_change is null;
      quantity := coalesce(quantities[step.place] + step.own_change, 0);
      total := total + greatest(quantity, 0) - greatest(quantities[step.place], 0);
      quantities[step.place] := quantity;
      holders := set_byte(holders, step.place - 1, (quantity > 0)::integer);
    end if;
    while held_now is not null and total > greatest(step.held, 0) loop
      youngest := position('\x01'::bytea in holders);
      quantity := least(quantities[youngest], total - greatest(step.held, 0));
      quantities[youngest] := quantities[youngest] - quantity;
      holders := set_byte(holders, youngest - 1, (quantities[youngest] > 0)::integer);
      total := total - quantity;
    end loop;
  end loop;
  return query select * from unnest(ids, quantities) k (id, quantity) where k.id = any (watched);
end
$body$;
