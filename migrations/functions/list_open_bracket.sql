-- Whatever may give a bracket a position also puts it on the list of the check of stops. Rows are only added, so nothing waits for a lock.
create or replace function list_open_bracket() returns trigger language plpgsql as $body$
begin
  insert into open_brackets (account_id, group_id) values (new.account_id, new.group_id);
  return null;
end
$body$;
