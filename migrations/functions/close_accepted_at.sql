-- When the close was accepted that has sent an order. Null for any other order, and for a close from a recovery, which books earlier
-- purchases after that time.
create or replace function close_accepted_at(account text, own_order text) returns timestamptz
language plpgsql stable set enable_seqscan = off as $body$
begin
  if not starts_with(own_order, 'close:') then
    return null;
  end if;
  return (
    select accepted_at from position_closes
    where account_id = account and close_id = split_part(own_order, ':', 2) and own_order = any (sales) and stored_in is not null);
end
$body$;
