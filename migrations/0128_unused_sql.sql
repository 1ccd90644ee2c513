-- Drops what only the processes of earlier releases have used. Nothing needs the values of below_since and below_until: they counted the
-- samples of the last ten seconds for the judge of 0.6.0.

-- Up Migration

drop trigger margin_prices_guard_readings on margin_prices;
drop trigger trading_rules_keep_own_terms on trading_rules;
drop function guard_readings, keep_own_terms, kept_quantities, judge_margin_levels, check_trading_rules;

alter table margin_levels drop column below_since, drop column below_until;

drop index order_groups_without_entry;
drop index if exists margin_prices_symbol;

comment on column api_keys.backend is 'The rights of a backend''s key. Its text begins with tb_';
comment on column margin_prices.band_until is 'The band can be in force while the price is not good. Null before the first sample';

-- Stores judgements, and each change of level with an audit entry and an event on the account's latest accepted order. An account whose
-- level or order is locked is left out, and stays due. One without a level has no margin any more.
-- Returns the number of stored accounts, or null if the turn is over. It is one statement, so a process that freezes holds no lock.
create or replace function store_margin_levels(holder uuid, judgements jsonb) returns integer
language plpgsql volatile set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  judged record;
  change jsonb;
  latest bigint;
  accounts text[];
begin
  if not hold_margin_turn(holder, false) then
    return null;
  end if;
  accounts := array(
    select account from jsonb_object_keys(judgements) account
    where coalesce((select true from margin_levels where account_id = account for update skip locked),
                   (select false from margin_levels where account_id = account), true));

  for judged in
    select account, judgements -> account -> 'changes' as changes, judgements -> account ->> 'reason' as reason
    from unnest(accounts) account where judgements -> account -> 'changes' <> '[]'
  loop
    latest := (select id from orders where account_id = judged.account and status <> 'REFUSED' order by id desc limit 1);
    perform from orders where id = latest for update skip locked;
    if latest is not null and not found then
      accounts := array_remove(accounts, judged.account);
      continue;
    end if;
    for change in select jsonb_array_elements(judged.changes) loop
      with extended as (
        update orders
        set reported_through = reported_through + (reported_through = last_event_sequence)::integer,
            last_event_sequence = last_event_sequence + 1
        where id = latest returning client_order_id, last_event_sequence
      )
      insert into order_events (account_id, client_order_id, sequence, type, detail, recorded_at)
      select judged.account, client_order_id, last_event_sequence, 'MARGIN_CHANGED', change, clock_timestamp() from extended;
      insert into audit_log (action, subject, reason, done_by, old_value, new_value, input, done_at)
      values ('change margin level', judged.account || ' ' || (change ->> 'level'), judged.reason, 'tekil',
              jsonb_build_object('level', change -> 'previousLevel'), change - 'previousLevel', '{}', clock_timestamp());
    end loop;
  end loop;

  delete from margin_corridors where account_id = any (accounts);
  with stored as materialized (
    select account, j.* from unnest(accounts) account, jsonb_to_record(judgements -> account) j (
      level text, "isUnknown" boolean, "isNegative" boolean, "hasUncoveredOrders" boolean, cover numeric, slack numeric, marks bigint[],
      corridors jsonb, doubt text)
  ), unmarked as (
    delete from margin_marks where id = any (array(select unnest(marks) from stored))
  ), removed as (
    delete from margin_levels where account_id = any (array(select account from stored where level is null))
  ), watched as (
    insert into margin_corridors (account_id, symbol, basis, low, high)
    select account, c.* from stored, jsonb_to_recordset(corridors) c (symbol text, basis bigint, low numeric, high numeric)
  )
  insert into margin_levels as l (account_id, level, is_unknown, is_negative, has_uncovered_orders, cover, slack, doubt, troubled_since, due_at)
  select account, level, "isUnknown", "isNegative", "hasUncoveredOrders", cover, slack, doubt,
         case when "isUnknown" or level = 'CLOSE_OUT' or doubt is not null then now() end,
         -- It only guards against a change without a mark. Accounts that were valued together don't become due together.
         now() + sign(slack) * (0.5 + random()) * interval '30 minutes'
  from stored where level is not null
  on conflict on constraint margin_levels_pkey do update
  set level = excluded.level, is_unknown = excluded.is_unknown, is_negative = excluded.is_negative, cover = excluded.cover,
      has_uncovered_orders = excluded.has_uncovered_orders, slack = excluded.slack, due_at = excluded.due_at, doubt = excluded.doubt,
      troubled_since = case when excluded.troubled_since is not null then least(l.troubled_since, now()) end,
      round_at = case when (l.level, l.is_unknown, l.has_uncovered_orders)
                           = (excluded.level, excluded.is_unknown, excluded.has_uncovered_orders) then l.round_at end;
  return cardinality(accounts);
end
$body$;
