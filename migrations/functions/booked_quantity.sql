-- The quantity of a position that the fills and adjustments of one source make up, as of a time.
create or replace function booked_quantity(feed text, account text, traded text, at timestamptz) returns numeric
language plpgsql stable as $body$
declare
  total   numeric := 0;
  reached bigint := 0;
  step    record;
begin
  for step in
    select * from steps_between_fills(account, traded, -1, 9223372036854775807) s where s.effective_at <= at
  loop
    total := total + filled_quantity(feed, account, traded, at, reached, step.position_sequence);
    reached := greatest(reached, step.position_sequence);
    if step.new_units is not null then
      total := trunc(total * step.new_units / step.old_units, 18);
    elsif step.lot_size is not null then
      total := total - mod(total, step.lot_size);
    elsif step.source is null or step.source = feed then
      total := total + step.quantity;
    end if;
  end loop;
  return total + filled_quantity(feed, account, traded, at, reached, null);
end
$body$;
