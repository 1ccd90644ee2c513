-- Records that the write-offs of an account may have changed. A fill or an entry that comes in the order of time can only cause one
-- beside a negative balance, so most write nothing. Rows are only added, so nothing waits for a lock.
create or replace function check_write_off() returns trigger language plpgsql
set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  -- It stays null if the entries since then don't show how low the balances have been.
  since timestamptz;
begin
  if not exists (
    select from plan_members m where m.account_id = new.account_id and exists (select from plan_write_offs w where w.plan = m.plan offset 0))
  then
    return null;
  end if;
  if tg_argv[0] = 'entry' then
    if new.kind <> 'RESTATEMENT' and not (new.kind = 'CORRECTION' and starts_with(new.reference, 'write-off')) then
      since := case when new.kind = 'FEE' and new.source not like 'tekil-%' then traded_at(new) else new.occurred_at end;
    end if;
  elsif tg_argv[0] = 'fill' then
    if not exists (
      select from (select symbol, position_sequence from fills where account_id = new.account_id and executed_at > new.executed_at offset 0) f
      where f.symbol = new.symbol and f.position_sequence < new.position_sequence)
    then
      since := new.executed_at;
    end if;
  end if;
  if since is null
    or exists (select from fills where account_id = new.account_id and executed_at > since and booked_at <> now())
    or exists (
      select from balances b where b.account_id = new.account_id and (b.balance < 0 or exists (
        select from money_entries e where (e.account_id, e.currency) = (b.account_id, b.currency) and e.occurred_at > since offset 0)))
  then
    insert into write_off_checks (account_id, since) values (new.account_id, since);
  end if;
  return null;
end
$body$;
