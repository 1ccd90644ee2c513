-- The check of stops has its own list of brackets, which no plan can change.

-- Up Migration

create table open_brackets (
  id         bigint generated always as identity,
  account_id text   not null,
  group_id   text   not null,
  constraint open_brackets_pkey primary key (id)
);

comment on table open_brackets is 'Brackets that may have a position. Triggers add rows, and only the check of stops deletes them';

create index order_groups_without_entry on order_groups (account_id, symbol, accepted_at) where not request ?| '{entry,twap}';

-- Whatever may give a bracket a position also puts it on the list of the check of stops. Rows are only added, so nothing waits for a lock.
create or replace function list_open_bracket() returns trigger language plpgsql as $body$
begin
  insert into open_brackets (account_id, group_id) values (new.account_id, new.group_id);
  return null;
end
$body$;

create trigger orders_list_open_bracket after update of cumulative_quantity on orders for each row
  when (new.group_role = 'entry' and new.cumulative_quantity > old.cumulative_quantity
        or new.group_role in ('stopLoss', 'takeProfit') and new.cumulative_quantity < old.cumulative_quantity)
  execute function list_open_bracket();

create trigger order_groups_list_open_bracket after insert on order_groups for each row
  when (new.request ?| '{stopLoss,takeProfit}') execute function list_open_bracket();

insert into open_brackets (account_id, group_id) select account_id, group_id from watched_brackets();

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on open_brackets to %s', grantee);
  end loop;
end
$$;
