-- Background work no longer reads what has ended: brackets whose position was closed, and the dead index entries of queues.

-- Up Migration

create table corrected_accounts (
  id         bigint      generated always as identity,
  account_id text        not null,
  since      timestamptz not null,
  constraint corrected_accounts_pkey primary key (id)
);

comment on table corrected_accounts is 'The brackets that have ended since then go back into open_brackets. Triggers add rows';

-- A bust, a correction, an adjustment or a refunded fee may give a position back to any bracket that has ended. A fill only concerns those
-- that ended after its trade. Rows are only added, so nothing waits for a lock.
create or replace function list_corrected_account() returns trigger language plpgsql
set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  -- A bracket that makes room for a close ends before the closing order trades.
  margin constant interval := '1 min';
begin
  if tg_argv[0] is distinct from 'fill' then
    insert into corrected_accounts (account_id, since) values (new.account_id, '-infinity');
  elsif exists (
    select from order_groups
    where account_id = new.account_id and symbol = new.symbol and updated_at >= new.executed_at - margin
      and status in ('DONE', 'CANCELLED') and progress #>> '{state,released}' <> '0')
  then
    insert into corrected_accounts (account_id, since) values (new.account_id, new.executed_at - margin);
  end if;
  return null;
end
$body$;

create trigger fills_list_late after insert on fills for each row execute function list_corrected_account('fill');

create trigger fills_list_corrected after update of effective_quantity on fills for each row
  when (new.effective_quantity <> old.effective_quantity) execute function list_corrected_account();

create trigger position_adjustments_list_corrected after insert on position_adjustments for each row
  execute function list_corrected_account();

create trigger money_entries_list_corrected after insert on money_entries for each row
  when (new.kind = 'FEE' and new.amount > 0 and new.source is distinct from 'tekil-commission') execute function list_corrected_account();

alter table open_brackets add column settled_at timestamptz;

comment on column open_brackets.settled_at is 'When the check found that only a correction can give the ended bracket a position again';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on corrected_accounts to %s', grantee);
  end loop;
end
$$;

-- These tables are also queues: each poll passes the dead entries of a partial index. By default, those stay until a fifth of all rows
-- have changed. An administrator's own settings are kept.
do $$
declare
  queue regclass;
begin
  for queue in
    select oid from pg_class
    where oid = any ('{orders,order_events,order_groups,position_closes,money_entries,audit_log}'::regclass[])
      and coalesce(reloptions::text, '') !~ 'vacuum_(scale_factor|threshold|index_cleanup)'
  loop
    execute format(
      'alter table %s set (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 20000, vacuum_index_cleanup = on)', queue);
  end loop;
end
$$;

-- Otherwise each count of the last hour's fills reads all that were added since the last vacuum.
alter index fills_booked_at set (autosummarize = on);
