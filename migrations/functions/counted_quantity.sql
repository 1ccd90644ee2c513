-- The quantity with which a fill of an order will count: converted by the splits since its trade, under each symbol that it passes.
-- The trade was between `earliest` and `latest`. A split in that time may convert it or not, so the larger result counts.
create or replace function counted_quantity(
  account text, own_order text, traded text, quantity numeric, earliest timestamptz, latest timestamptz
) returns numeric language plpgsql stable as $body$
declare
  since timestamptz;
  renaming record;
  split record;
begin
  loop
    select * into renaming from next_renaming(account, own_order, traded, since);
    for split in
      select s.new_units, s.old_units from position_adjustments s
      where s.account_id = account and s.symbol = traded and s.new_units is not null
        and s.effective_at between coalesce(since, '-infinity') and coalesce(renaming.effective_at, 'infinity')
        and (s.effective_at > latest or s.effective_at > earliest and s.new_units > s.old_units)
      order by s.effective_at, s.number
    loop
      -- Rounds up to 18 places.
      quantity := trim_scale(div(quantity * split.new_units * 1e18 + split.old_units - 1, split.old_units) * 1e-18);
    end loop;
    exit when renaming.id is null;
    traded := renaming.new_symbol;
    since := renaming.effective_at;
  end loop;
  return quantity;
end
$body$;
