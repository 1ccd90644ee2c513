-- The quantity of a position that the fills and adjustments of one source make up, as of a time. A quantity without a source counts
-- at `main`; splits and renamings count at every venue.
-- `before_steps` ends the sum before the first of these steps.
create or replace function booked_quantity(feed text, account text, traded text, at timestamptz, before_steps bigint[] default '{}')
returns numeric language plpgsql stable as $body$
declare
  further text[] := array(select source from venue_sources where venue <> 'main');
  total   numeric := 0;
  reached bigint := 0;
  step    record;
begin
  for step in
    select s.*, (select a.symbol from position_adjustments p join adjustments a on a.id = p.adjustment_id
                 where p.number = s.step_number and a.kind = 'RENAMING') as old_symbol,
           (select p.venue_lot_size from position_adjustments p where p.number = s.step_number) as venue_lot_size
    from steps_between_fills(account, traded, -1, 9223372036854775807) s where s.effective_at <= at
  loop
    total := total + filled_quantity(feed, account, traded, at, reached, step.position_sequence);
    reached := greatest(reached, step.position_sequence);
    if step.step_number = any (before_steps) then
      return total;
    elsif step.venue_lot_size is not null then
      -- The split step does it all, and its rest is the sum of what the venues have rounded. Unlike `/`, div never rounds up.
      total := coalesce(div(total * step.new_units, step.old_units * step.venue_lot_size) * step.venue_lot_size, total);
    elsif step.new_units is not null then
      total := trunc(total * step.new_units / step.old_units, 18);
    elsif step.lot_size is not null then
      total := total - mod(total, step.lot_size);
    elsif step.old_symbol is not null and feed = any (further) then
      total := case step.old_symbol when traded then 0 else total + moved_quantity(array[feed], step.step_number, before_steps) end;
    elsif coalesce(step.source = feed, feed <> all (further)) then
      total := total + step.quantity
        - case when step.old_symbol is null then 0 else moved_quantity(further, step.step_number, before_steps) end;
    end if;
  end loop;
  return total + filled_quantity(feed, account, traded, at, reached, null);
end
$body$;
