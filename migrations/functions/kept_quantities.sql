-- What is left of the position of each bracket, by the fills and adjustments alone. They are followed in the sequence in which they
-- happened, as they count after all busts and corrections. Whenever the account held less than its brackets had entered, the youngest
-- lost the difference, and a later purchase doesn't give it back. A cancelled bracket keeps nothing from the end of its last exit on.
-- Brackets from before a split or a symbol change are left out.
create or replace function kept_quantities(account text, traded text, held_side text, at_venue text)
returns table (group_id text, kept numeric)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  sign integer := case held_side when 'buy' then 1 else -1 end;
  held_now numeric := held_for_exits(account, traded, held_side, at_venue);
  booked numeric := (select sign * q.quantity from venue_quantities(account, traded) q where q.venue = at_venue);
  redefined_at timestamptz := coalesce(greatest(
    (select max(effective_at) from position_adjustments where account_id = account and symbol = traded and new_units is not null),
    (select max(effective_at) from renamings(account) where symbol = traded)), '-infinity');
  watched text[];
  ids text[];
  since timestamptz;
  quantities numeric[];
  has_ended boolean[];
  total numeric := 0;
  step record;
  quantity numeric;
  youngest integer;
begin
  select array_agg(g.group_id), min(g.accepted_at) into watched, since from watched_brackets() g
  where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.accepted_at >= redefined_at;
  if watched is null then
    return;
  end if;
  -- A bracket that has ended since then had its share of the position, which a younger one must not get afterwards.
  select array_agg(g.group_id order by g.accepted_at, g.group_id), min(g.accepted_at) into ids, since from order_groups g
  where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.accepted_at >= redefined_at
    and g.request ?| '{stopLoss,takeProfit}'
    and (g.status in ('WAITING', 'OPEN') or g.status in ('DONE', 'CANCELLED') and g.updated_at >= since or g.group_id = any (watched));
  quantities := array_fill(0, array[cardinality(ids)]);
  has_ended := array_fill(false, array[cardinality(ids)]);

  for step in
    with brackets as materialized (
      select g.*, place::integer from unnest(ids) with ordinality m (id, place),
      lateral (select * from order_groups b where b.account_id = account and b.group_id = m.id offset 0) g
    ), steps (at, sequence, change, place, own_change) as (
      -- The venue's clock may differ from Tekil's, but a fill is neither before its order nor after its booking.
      select least(greatest(f.executed_at, o.accepted_at), f.booked_at), f.position_sequence, signed, array_position(ids, o.group_id), signed
      from fills f, lateral (
        select * from orders where account_id = account and client_order_id = f.client_order_id offset 0) o,
      lateral (select f.effective_quantity * case f.side when held_side then 1 else -1 end as signed) s
      where f.account_id = account and f.symbol = traded and coalesce(o.venue, 'main') = at_venue and f.position_sequence > coalesce((
        select position_sequence from fills where account_id = account and symbol = traded and booked_at < since
        order by position_sequence desc limit 1), -1)
      union all
      select s.effective_at, s.position_sequence, sign * s.quantity, null, null
      from position_adjustments s join adjustments a on a.id = s.adjustment_id
      where s.account_id = account and s.symbol = traded and s.effective_at >= since and s.quantity is not null
        and coalesce((select v.venue from venue_sources v where v.source = a.source), 'main') = at_venue
      union all
      select b.accepted_at, null, 0, b.place, (b.request ->> 'quantity')::numeric from brackets b where not b.request ? 'entry'
      union all
      select coalesce((
               select max(e.recorded_at) from orders o join order_events e using (account_id, client_order_id)
               where o.account_id = account and o.group_id = b.group_id and o.group_role <> 'entry' and e.type <> 'GROUP_CHANGED'),
               b.accepted_at), null, 0, b.place, null
      from brackets b where b.status = 'CANCELLED' or b.status = 'DONE' and b.cancel_requested_at is not null
    )
    select at, sequence, place, own_change,
           booked - sum(change) over () + sum(change) over (order by at, sequence rows unbounded preceding) as held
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
    end if;
    youngest := cardinality(ids);
    while held_now is not null and total > greatest(step.held, 0) loop
      quantity := least(greatest(quantities[youngest], 0), total - greatest(step.held, 0));
      quantities[youngest] := quantities[youngest] - quantity;
      total := total - quantity;
      youngest := youngest - 1;
    end loop;
  end loop;
  return query select * from unnest(ids, quantities) k (id, quantity) where k.id in (select unnest(watched));
end
$body$;
