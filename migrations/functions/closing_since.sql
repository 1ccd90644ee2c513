-- When the oldest close was accepted for which the brackets of a position have to leave room. Null if there is none.
create or replace function closing_since(account text, traded text, held_side text, at_venue text) returns timestamptz
language plpgsql stable set enable_seqscan = off as $body$
begin
  return (
    select min(accepted_at) from position_closes
    where account_id = account and symbol = traded and side <> held_side and (status = 'OPEN' or is_overdue and not is_settled)
      and holdings @> jsonb_build_array(jsonb_build_object('venue', at_venue)));
end
$body$;
