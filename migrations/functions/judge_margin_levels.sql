-- Only processes of 0.6.0 call it. It does nothing while a later one judges, and marks the accounts that it changes for that one.
--
-- Stores the level of each margin account at the latest sample, and each change with an audit entry and an event. Does nothing while
-- another connection is doing it. The event is on the account's latest accepted order; while that is locked, the account is left out.
-- It is one statement, so a process that freezes holds no lock.
create or replace function judge_margin_levels(are_books_complete boolean) returns void
language plpgsql volatile set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
begin
  if not pg_try_advisory_xact_lock(hashtextextended('margin levels', 7)) then
    return;
  end if;
  if exists (select from margin_judge where renewed_at between clock_timestamp() - interval '10 s' and clock_timestamp()) then
    return;
  end if;
  -- Nobody else takes marks now, and one for each account is enough.
  delete from margin_marks where id = any (array(
    select id from (select id, min(id) over (partition by account_id) as first from margin_marks) m where id > first));
  delete from margin_levels l
  where not exists (select from trading_rules r where r.account_id = l.account_id and r.symbol = '' and r.margin_currency is not null);

  with valued as materialized (
    select r.account_id, v.currency, v.equity, v.initial_margin, v.maintenance_margin, v.is_flat,
           not are_books_complete or v.equity is null and not v.is_flat as is_unknown
    from trading_rules r, value_account(r.account_id, false) v where r.margin_currency is not null
  ), judged as materialized (
    select v.*, before, s.below_since, s.sampled_at, coalesce(v.equity < 0, l.is_negative, false) as is_negative,
           case when v.is_unknown or is_below then coalesce(l.troubled_since, now()) end as troubled_since,
           case when v.is_unknown then before
                when v.is_flat then 'OK'
                when s.below_since <= s.sampled_at - interval '1 s' then 'CLOSE_OUT'
                when v.equity < v.initial_margin * case before when 'OK' then 1 else 1.05 end then 'MARGIN_CALL'
                else 'OK' end as level
    from valued v left join margin_levels l using (account_id),
    lateral (select coalesce(l.level, 'OK') as before,
                    not v.is_unknown and not v.is_flat and v.equity < v.maintenance_margin as is_below) state,
    (select max(sampled_at) as latest from margin_prices) sample,
    lateral (select latest as sampled_at, case when is_below then
               case when l.below_until >= latest then l.below_since else latest end end as below_since) s
    -- Most accounts were fine, and still are.
    where l.level <> 'OK' or l.is_unknown or l.is_negative or l.below_since is not null or v.is_unknown or v.equity < v.initial_margin
  ), marked as (
    insert into margin_marks (account_id) select account_id from judged
  ), changed as materialized (
    select j.*, (select id from orders o where o.account_id = j.account_id and status <> 'REFUSED' order by id desc limit 1) as order_id,
           jsonb_build_object(
             'level', level, 'currency', currency, 'equity', trim_scale(equity)::text, 'initialMargin', trim_scale(initial_margin)::text,
             'maintenanceMargin', trim_scale(maintenance_margin)::text) as figures
    from judged j where level <> before
  ), extended as (
    update orders o
    set reported_through = o.reported_through + (o.reported_through = o.last_event_sequence)::integer,
        last_event_sequence = o.last_event_sequence + 1
    where o.id = any (array(select id from orders where id = any (array(select order_id from changed)) for update skip locked))
    returning o.account_id, o.client_order_id, o.last_event_sequence
  ), postponed as materialized (
    select account_id from changed where order_id is not null except select account_id from extended
  ), interrupted as (
    -- A sample that is not below the maintenance margin ends the second, also for an account that is left out.
    update margin_levels set below_since = null, below_until = null
    where account_id = any (array(select account_id from postponed join judged using (account_id) where below_since is null))
  ), events as (
    insert into order_events (account_id, client_order_id, sequence, type, detail)
    select account_id, e.client_order_id, e.last_event_sequence, 'MARGIN_CHANGED', c.figures || jsonb_build_object('previousLevel', c.before)
    from extended e join changed c using (account_id)
  ), audited as (
    insert into audit_log (action, subject, reason, done_by, old_value, new_value, input)
    select 'change margin level', account_id || ' ' || level,
           case when is_flat then 'it has no position' else format('its equity is %s %s', round(equity, 2), currency) end,
           'tekil', jsonb_build_object('level', before), figures, '{}'
    from changed where account_id not in (select account_id from postponed) order by account_id
  )
  insert into margin_levels as l (account_id, level, is_unknown, is_negative, troubled_since, below_since, below_until, cover)
  select account_id, level, is_unknown, is_negative, troubled_since, below_since,
         case when below_since is not null then sampled_at + interval '10 s' end,
         case when below_since is not null then round(equity / nullif(maintenance_margin, 0), 6) end
  from (
    select account_id, level, is_unknown, is_negative, troubled_since, below_since, sampled_at, equity, maintenance_margin from judged j
    where account_id not in (select account_id from postponed) and (below_since is not null or not exists (
      select from margin_levels k
      where k.account_id = j.account_id and k.below_since is null
        and (k.level, k.is_unknown, k.is_negative) = (j.level, j.is_unknown, j.is_negative)))
  ) news
  on conflict on constraint margin_levels_pkey do update
  set level = excluded.level, is_unknown = excluded.is_unknown, is_negative = excluded.is_negative,
      troubled_since = excluded.troubled_since, below_since = excluded.below_since, below_until = excluded.below_until,
      cover = excluded.cover, round_at = case when l.level = excluded.level then l.round_at end,
      obstacle = case when l.level = excluded.level then l.obstacle end;
end
$body$;
