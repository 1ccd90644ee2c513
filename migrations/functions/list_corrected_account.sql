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
