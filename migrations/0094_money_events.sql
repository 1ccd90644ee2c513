-- Money entries are streamed as events.

-- Up Migration

-- Earlier rows stay null. The default also covers what the processes of version 0.7.0 insert.
alter table money_entries add column number bigint;
alter table money_entries alter column number set default 0;

comment on table money_entries is 'Each change of a balance, with its cause. Only the number of a row is ever updated';
comment on column money_entries.number is 'The place in the stream. 0 until order-worker has numbered it; null if it is older than the stream';

create index money_entries_unnumbered on money_entries (recorded_at, sequence) where number = 0;
create unique index money_entries_by_number on money_entries (number) where number > 0;
create index money_entries_stream on money_entries (account_id, number) where number > 0;

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant update (number) on money_entries to %s', grantee);
  end loop;
end
$$;
