-- What an account holds against the side of an order: in sum, and at the order's venue. Negative if the order would add to it.
create or replace function held_against(account text, traded text, traded_side text, at_venue text)
returns table (in_sum numeric, there numeric) language sql stable as $body$
  select sum(held), sum(held) filter (where venue = at_venue)
  from venue_quantities(account, traded), lateral (select case traded_side when 'sell' then quantity else -quantity end as held) h
$body$;
