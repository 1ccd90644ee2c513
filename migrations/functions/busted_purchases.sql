-- What busts and corrections have taken back of the fills on the side of a position since a time, in today's units. Each gives two rows:
-- the quantity comes with its fill, and goes when the bust is booked. In between, exits were accepted and sales were made on it.
create or replace function busted_purchases(account text, traded text, held_side text, at_venue text, since timestamptz)
returns table (at timestamptz, sequence bigint, change numeric, client_order_id text, is_bust boolean)
language plpgsql stable rows 2 set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_nestloop = on set jit = off
as $body$
#variable_conflict use_column
declare
  bust record;
  split record;
begin
  for bust in
    select f.client_order_id, f.position_sequence, f.executed_at, f.quantity - f.effective_quantity as quantity, e.busted_at,
           least(greatest(f.executed_at, o.accepted_at), f.booked_at) as filled_at
    from (select distinct source, root_execution_id from fill_amendments where account_id = account) a, lateral (
      select * from fills where (source, execution_id) = (a.source, a.root_execution_id) offset 0) f, lateral (
      select accepted_at, venue from orders
      where account_id = account and client_order_id = f.client_order_id offset 0) o, lateral (
      select max(recorded_at) as busted_at from order_events
      where account_id = account and client_order_id = f.client_order_id and type in ('BUST', 'CORRECT')
        and detail ->> 'executionId' = f.amended_by) e
    where (f.symbol, f.side, coalesce(o.venue, 'main')) = (traded, held_side, at_venue) and f.effective_quantity < f.quantity
      and e.busted_at >= greatest(since, f.booked_at)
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
  end loop;
end
$body$;
