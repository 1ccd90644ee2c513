-- What an account holds of a symbol at each venue.
create or replace function venue_quantities(account text, traded text) returns table (venue text, quantity numeric)
language sql stable as $body$
  with further as (select p.venue, p.quantity from venue_positions p where p.account_id = account and p.symbol = traded)
  select v.name, case v.name
    when 'main' then coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0)
                     - coalesce((select sum(further.quantity) from further), 0)
    else coalesce(f.quantity, 0) end
  from venues v left join further f on f.venue = v.name
$body$;
