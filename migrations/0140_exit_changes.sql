-- The exits of a bracket can be changed after its acceptance.

-- Up Migration

alter table order_groups add column first_request jsonb;

comment on column order_groups.request is 'With the exits of its latest changes';
comment on column order_groups.first_request is 'The request as it was accepted. Null unless its exits were changed since';

create table exit_changes (
  account_id      text  not null,
  group_id        text  not null,
  change_id       text  not null,
  decision        jsonb not null,
  client_order_id text  not null,
  last_sequence   integer,
  constraint exit_changes_pkey primary key (account_id, group_id, change_id)
);

comment on table exit_changes is 'Each accepted or refused change of the exits of a group, for its retries. Rows are never deleted';
comment on column exit_changes.client_order_id is 'The first order of the group, which has its events';
comment on column exit_changes.last_sequence is 'The last event of the change. Null if a recovery has read it from Kafka';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on exit_changes to %s', grantee);
  end loop;
end
$$;

-- What an event of an order has in common with its repetition after a restore. Sequence, time and totals may differ.
create or replace function event_identity(event_type text, detail jsonb) returns jsonb language sql immutable as $body$
  select jsonb_strip_nulls(jsonb_build_object(
    'type', event_type, 'source', detail -> 'source', 'executionId', detail -> 'executionId', 'about', detail -> 'type',
    'attempt', detail -> 'attempt', 'replaceId', detail -> 'replaceId', 'revision', detail -> 'revision',
    'changeId', detail -> 'changeId'))
$body$;

-- True if an exit of a group has ended because a client or an operator has asked for that. A request doesn't count any more once the
-- venue has refused it, the group has begun a cancel of its own, or the exit was set again.
create or replace function is_cancelled_exit(o orders) returns boolean language plpgsql stable as $body$
declare
  is_known boolean := o.venue_reports ? 'isKnown';
  is_requested boolean := false;
  is_refused boolean := false;
  e record;
begin
  if o.group_role not in ('stopLoss', 'takeProfit') or o.cancel_attempt = 0
    or not (o.status = 'CANCELLED' or o.status in ('REJECTED', 'EXPIRED') and not is_known)
  then
    return false;
  end if;
  for e in
    select type, detail from order_events
    where account_id = o.account_id and client_order_id = o.client_order_id
      and type in ('CANCEL_REQUESTED', 'CANCEL_REJECTED', 'CANCELLED')
    order by sequence
  loop
    exit when e.type = 'CANCELLED' and is_requested and not is_refused;
    if e.type = 'CANCEL_REQUESTED' then
      is_requested := e.detail ? 'keyId' or e.detail ? 'repeats' and is_requested;
    end if;
    is_refused := case e.type when 'CANCELLED' then is_refused else e.type = 'CANCEL_REJECTED' and is_known end;
  end loop;
  return is_requested and not is_refused and not exists (
    select from order_groups g where (g.account_id, g.group_id) = (o.account_id, o.group_id) and is_superseded_exit(o, g.progress) offset 0);
end
$body$;

-- True if the end of an exit's order says nothing about the exit, because that was changed when the order had ended or was being cancelled.
-- Nor does the rejection of prices from before the change. `progress` is that of its group. The planner has this rule in `isSuperseded`.
create or replace function is_superseded_exit(o orders, progress jsonb) returns boolean language sql stable as $body$
  select case when progress #> array['state', 'changes', o.group_role] is null then false else
    substring(o.client_order_id from '\d+$')::numeric <= (progress #>> array['state', 'changes', o.group_role, 'lastOrder'])::numeric
    and (not progress #> array['state', 'changes', o.group_role, 'staying'] ? o.client_order_id
         or o.status = 'REJECTED' and not o.venue_reports ? 'isKnown') end
$body$;

-- What the brackets of an account will still add to their exits: what each has entered, less what is closed and what its orders cover.
-- A bracket whose exits were all rejected, cancelled on request or ended by the venue adds nothing.
-- `price` is the worst one among its exits. A stop that buys costs more than its take profit, so that doesn't cover it (`is_stop`).
-- Its plan is made once, with the settings of `planByKey`, so that it adds little to the check of each order.
create or replace function pending_exits(account text)
returns table (group_id text, first_order text, symbol text, side text, venue text, quantity numeric, price numeric, is_stop boolean)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
#variable_conflict use_column
begin
  return query
  select g.group_id, own.first_order, g.symbol, case g.side when 'buy' then 'sell' else 'buy' end, g.venue, lacking,
         sign * greatest(own.price, sign * (g.request #>> '{takeProfit,limitPrice}')::numeric, sign * coalesce(
           g.request #>> '{stopLoss,limitPrice}', g.request #>> '{stopLoss,stopPrice}')::numeric),
         is_stop
  from order_groups g, lateral (select case g.side when 'buy' then -1 else 1 end as sign) s, lateral (
    select min(o.client_order_id) as first_order,
           sum(o.cumulative_quantity) filter (where o.group_role = 'entry') as entered,
           coalesce(sum(o.cumulative_quantity + coalesce(o.missing_quantity, 0))
             filter (where o.group_role <> 'entry'), 0) as exited,
           coalesce(sum(working) filter (where o.group_role = 'stopLoss'), 0) as stops,
           coalesce(sum(working) filter (where o.group_role = 'takeProfit'), 0) as profits,
           max(sign * coalesce(o.limit_price, o.stop_price)) filter (where o.group_role <> 'entry') as price,
           g.request ? 'stopLoss' and max(o.id) filter (where o.group_role = 'stopLoss')
             is not distinct from max(o.id) filter (where o.group_role = 'stopLoss' and goes_on) as has_stop,
           g.request ? 'takeProfit' and max(o.id) filter (where o.group_role = 'takeProfit')
             is not distinct from max(o.id) filter (where o.group_role = 'takeProfit' and goes_on) as has_profit
    from orders o, lateral (select o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED') as is_open) state,
    lateral (select greatest(live_quantity(o) - coalesce(o.missing_quantity, 0), 0) as working) untraded,
    -- The order works, or gets a successor: it was filled, the exit was set again, the group has cancelled it, or it didn't reach the venue.
    lateral (select case when is_open or o.status = 'FILLED' or is_superseded_exit(o, g.progress) then true
                         when is_cancelled_exit(o) then false else
               o.venue_reports -> 'answers' ? 'FILLED' or g.progress #> '{state,cancelled}' ? o.client_order_id
               or not o.venue_reports ? 'isKnown' and o.status <> 'CANCELLED' and o.venue_reports #> '{ends,REJECTED}' is null
             end as goes_on) future
    where o.account_id = account and o.group_id = g.group_id
  ) own, lateral (select g.side = 'sell' and own.has_stop as is_stop) kind, lateral (
    select least(own.entered, (g.request ->> 'quantity')::numeric) - own.exited - (g.progress #>> '{state,released}')::numeric
           - case when is_stop then own.stops else greatest(own.stops, own.profits) end as lacking
  ) gap
  where g.account_id = account and g.status in ('WAITING', 'OPEN') and g.request ?| '{stopLoss,takeProfit}'
    and g.cancel_requested_at is null and not g.progress -> 'state' ? 'interruption'
    -- Most groups are at rest, and their orders needn't be read.
    and (g.progress ->> 'openQuantity' <> g.progress ->> 'protectedQuantity'
         or exists (select from group_wakes w where w.account_id = account and w.group_id = g.group_id))
    and (own.has_stop or own.has_profit or own.stops > 0) and lacking > 0;
end
$body$;
