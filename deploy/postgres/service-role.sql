-- Creates the role tekil_service, which can do what Tekil's processes and operators do and nothing else: it can't change the
-- schema or an entry of the audit log, and it can't delete orders, fills or positions. Run this file as the owner of the tables
-- after each "tekil migrate" and after the first start of a venue adapter, then give the role to the user of the processes:
--
--   create role tekil login password '…' in role tekil_service;
--
-- With the partitioned layout, order-worker creates and drops partitions and must connect as the owner.

-- One transaction, so that running processes never lack a right.
begin;

do $$
begin
  if not exists (select from pg_roles where rolname = 'tekil_service') then
    create role tekil_service nologin;
  end if;
exception when duplicate_object or unique_violation then
  null; -- Created at the same time for another database of this server.
end
$$;

revoke all on all tables in schema public from tekil_service;
grant usage on schema public to tekil_service;
-- "tekil status" compares them with their tables.
grant select on all sequences in schema public to tekil_service;
grant select, insert, update on all tables in schema public to tekil_service;
grant delete on processed_events, idempotency_keys, duplicates, parked_executions, statement_trades, quote_minutes,
  content_trades, statement_amounts, order_repairs, pending_cancels, early_cancels, group_wakes, group_commands, venue_backlogs,
  overdue_orders, waiting_executions, margin_levels, margin_corridors, margin_marks, close_out_claims, commission_schedules,
  plan_margin_rates, plan_commissions,
  protection_gaps, open_brackets, corrected_accounts,
  fill_blocks, console_sessions, instrument_names, instruments, currency_pairs, holidays, account_limits, venues to tekil_service;
grant delete on task_failures to tekil_service;
grant delete on order_checks, cancelled_orders, impossible_fills to tekil_service;
grant delete on person_sessions to tekil_service;
revoke insert, update on pgmigrations from tekil_service;
revoke update on audit_log, money_entries, transfers, charges from tekil_service;
grant update (is_published) on audit_log to tekil_service;
grant update (number) on money_entries to tekil_service;
revoke update on plan_members, plan_conversions from tekil_service;
revoke update on movements, current_movements, nights from tekil_service;

-- The API and the console read the messages about an order from the journals of venue adapters.
do $$
declare
  journal record;
  grants text;
begin
  for journal in
    select c.relnamespace::regnamespace as name, pg_has_role(c.relowner, 'usage') as is_ours
    from pg_class c join pg_attribute a on a.attrelid = c.oid
    where c.relname = 'reports' and a.attname = 'digest'
      and not (has_schema_privilege('tekil_service', c.relnamespace, 'usage')
               and has_table_privilege('tekil_service', c.oid, 'select')
               and not exists (select from pg_sequence q join pg_class s on s.oid = q.seqrelid
                               where s.relnamespace = c.relnamespace and not has_sequence_privilege('tekil_service', q.seqrelid, 'select')))
  loop
    grants := format('grant usage on schema %1$s to %2$s; grant select on %1$s.orders, %1$s.commands, %1$s.reports to %2$s; '
                     'grant select on all sequences in schema %1$s to %2$s',
                     journal.name, 'tekil_service');
    if journal.is_ours then
      execute grants;
    else
      raise warning 'operators will not see the messages in % until its owner runs: %', journal.name, grants;
    end if;
  end loop;
end
$$;

commit;
