-- Says which fill makes the money of an account uncertain. Unless it is null, the account pays nothing out, adds no risk, and isn't
-- closed out.
create or replace function impossible_fill_of(account text) returns text
language plpgsql stable set enable_seqscan = off as $body$
begin
  return (select format('a fill of the order %s has an impossible price', client_order_id) from impossible_fills
          where account_id = account and accepted_at is null order by client_order_id limit 1);
end
$body$;
