-- Whatever changes an order of a group also records that the group has to plan again.
create or replace function wake_group() returns trigger language plpgsql as $body$
begin
  insert into group_wakes (account_id, group_id, cause) values (new.account_id, new.group_id, 'order');
  return null;
end
$body$;
