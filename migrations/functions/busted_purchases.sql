-- What busts and corrections have taken back of the fills on the side of a position since a time, in today's units. Each gives two rows:
-- the quantity comes with its fill, and goes when the bust is booked. In between, exits were accepted and sales were made on it.
--
-- A later fill of the order with the same time may be that trade, entered again. Two more rows take it off until it is booked, because
-- a sale in between would seem to have come out of the second copy.
create or replace function busted_purchases(account text, traded text, held_side text, at_venue text, since timestamptz)
returns table (at timestamptz, sequence bigint, change numeric, client_order_id text, is_bust boolean)
language plpgsql stable rows 2 set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_nestloop = on set jit = off
as $body$
#variable_conflict use_column
declare
  bust record;
  split record;
  again record;
  rest numeric;
  part numeric;
  -- How much of each later fill stands for a busted one already.
  used jsonb := '{}';
begin
  for bust in
    select f.client_order_id, f.position_sequence, f.executed_at, step.quantity, e.busted_at,
           least(greatest(f.executed_at, o.accepted_at), f.booked_at) as filled_at, greatest(f.executed_at, o.accepted_at, since) as dated_at
    from (select distinct source, root_execution_id from fill_amendments where account_id = account) a, lateral (
      select * from fills where (source, execution_id) = (a.source, a.root_execution_id) offset 0) f, lateral (
      select accepted_at, venue from orders
      where account_id = account and client_order_id = f.client_order_id offset 0) o, lateral (
      -- Each correction takes what no later one has given back.
      select execution_id, lag(kept, 1, f.quantity) over (order by sequence) - kept as quantity from (
        select execution_id, sequence, least(f.quantity, max(coalesce(quantity, 0)) over (order by sequence desc)) as kept
        from fill_amendments where (source, root_execution_id) = (a.source, a.root_execution_id) and sequence <= (
          select max(sequence) from fill_amendments
          where (source, root_execution_id, execution_id) = (a.source, a.root_execution_id, f.amended_by))) k) step, lateral (
      select max(recorded_at) as busted_at from order_events
      where account_id = account and client_order_id = f.client_order_id and type in ('BUST', 'CORRECT')
        and detail ->> 'executionId' = step.execution_id) e
    where (f.symbol, f.side, coalesce(o.venue, 'main')) = (traded, held_side, at_venue) and f.effective_quantity < f.quantity
      and step.quantity > 0 and e.busted_at >= greatest(since, f.booked_at)
    order by f.position_sequence, e.busted_at
  loop
    for split in
      select new_units, old_units from position_adjustments
      where account_id = account and symbol = traded and new_units is not null and effective_at > bust.executed_at
    loop
      bust.quantity := round(bust.quantity * split.new_units / split.old_units, 18);
    end loop;
    return query values
      (case when bust.filled_at > since then bust.filled_at else '-infinity' end, bust.position_sequence, bust.quantity,
       bust.client_order_id, false),
      (bust.busted_at, null, -bust.quantity, bust.client_order_id, true);
    rest := bust.quantity;
    for again in
      select position_sequence, quantity, least(booked_at, bust.busted_at) as known_at,
             coalesce((used ->> position_sequence::text)::numeric, 0) as taken
      from fills where account_id = account and client_order_id = bust.client_order_id and executed_at = bust.executed_at
        and position_sequence > bust.position_sequence and least(booked_at, bust.busted_at) > bust.dated_at
      order by booked_at < bust.busted_at, abs(extract(epoch from booked_at - bust.busted_at)), position_sequence
    loop
      part := least(rest, again.quantity - again.taken);
      continue when part = 0;
      rest := rest - part;
      used := used || jsonb_build_object(again.position_sequence, again.taken + part);
      return query values
        (bust.dated_at, null, -part, bust.client_order_id, true),
        (again.known_at, again.position_sequence, part, bust.client_order_id, false);
    end loop;
  end loop;
end
$body$;
