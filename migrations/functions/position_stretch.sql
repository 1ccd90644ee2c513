-- What changes a position after the fill `after`, up to another and what follows that one. `fills` is a text such as `7@10@1.1 8@-4@1.2`:
-- the number, quantity and price of each fill that counts in its own place. A plan that needs no sort reads them by their numbers.
create or replace function position_stretch(account text, traded text, after bigint, up_to bigint) returns json language plpgsql stable
set enable_sort = off set enable_seqscan = off set enable_bitmapscan = off set jit = off as $body$
begin
  return json_build_object(
    'fills', (
      select string_agg(concat_ws('@', position_sequence, trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end),
                                  trim_scale(effective_price)), ' ')
      from (select * from fills
            where account_id = account and symbol = traded and position_sequence > after and position_sequence <= up_to
            order by position_sequence offset 0) f
      where counts_after is null),
    'between', (
      select json_agg(json_build_object(
        'sequence', s.position_sequence::text, 'number', s.step_number::text, 'fill', s.fill_sequence::text,
        'quantity', trim_scale(s.quantity)::text, 'price', trim_scale(s.price)::text, 'isTrade', s.is_trade,
        'newUnits', trim_scale(s.new_units)::text, 'oldUnits', trim_scale(s.old_units)::text, 'lotSize', trim_scale(s.lot_size)::text))
      from steps_between_fills(account, traded, after, up_to) s));
end
$body$;
