-- Whatever changes the figures of a margin account also records that it has to be valued. With an argument, it was one before the change.
create or replace function mark_margin_account() returns trigger language plpgsql as $body$
declare
  account text := coalesce(new.account_id, old.account_id);
begin
  if tg_nargs > 0 or exists (select from trading_rules where account_id = account and margin_currency is not null) then
    insert into margin_marks (account_id) values (account);
  end if;
  return null;
end
$body$;
