-- The present symbol of an instrument that a source names. A name that nobody knows is the symbol itself.
create or replace function own_symbol(feed text, known_as text) returns text language sql stable as $body$
  select coalesce(
    (select symbol from instrument_names where name = known_as and source in (feed, '') order by source desc limit 1),
    (select symbol from instruments where venue_symbol = known_as),
    known_as)
$body$;
