-- The end of the trading day that commands and reports use, and the index that finds write-offs.

-- Up Migration

create table trading_day_end (
  is_only_row boolean primary key default true check (is_only_row),
  minute_of_day integer not null check (minute_of_day between 0 and 1439),
  time_zone text not null
);
comment on table trading_day_end is 'TRADING_DAY_END of order-worker, which stores it again after a restore';

create index transfers_corrections on transfers (audit_id) where kind = 'CORRECTION';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on trading_day_end to %s', grantee);
  end loop;
end
$$;
