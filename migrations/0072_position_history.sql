-- SQL only selects the history of a position, and a bust in it is no sale. kept_quantities stays for the processes of 0.6.0.

-- Up Migration

-- The locks of the migrations up to 0077, which share a transaction. Taken one by one, they would meet in a deadlock with any order or
-- fill that has begun in between, in each attempt. Those lock orders first, and so wait here with nothing that is needed below.
lock table orders in exclusive mode;
lock table trading_rules, instrument_terms, margin_prices, margin_levels, group_commands, api_keys in access exclusive mode;
lock table order_groups, fills, fill_amendments, positions, balances, parked_executions, quarantined_events, instruments, audit_log
  in share row exclusive mode;
lock table money_entries, adjustments, statement_positions, statement_differences in share mode;

create index fill_amendments_account on fill_amendments (account_id);

-- Unlike order_groups_without_entry, which 0.6.0 reads, it names no other kind of group.
create index order_groups_only_exits on order_groups (account_id, symbol, accepted_at)
  where request ?| '{stopLoss,takeProfit}' and not request ? 'entry';

-- What busts and corrections have taken back of the fills on the side of a position since a time, in today's units. Each gives two rows:
-- the quantity comes with its fill, and goes when the bust is booked. In between, exits were accepted and sales were made on it.
--
-- A later fill of the order with the same time may be that trade, entered again. Two more rows take it off until it is booked, because
-- a sale in between would seem to have come out of the second copy.
create or replace function busted_purchases(account text, traded text, held_side text, at_venue text, since timestamptz)
returns table (at timestamptz, sequence bigint, change numeric, client_order_id text, is_bust boolean)
language plpgsql stable rows 2 set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_nestloop = on set jit = off
as $body$
#variable_conflict use_column
declare
  bust record;
  split record;
  again record;
  rest numeric;
  part numeric;
  -- How much of each later fill stands for a busted one already.
  used jsonb := '{}';
begin
  for bust in
    select f.client_order_id, f.position_sequence, f.executed_at, step.quantity, e.busted_at,
           least(greatest(f.executed_at, o.accepted_at), f.booked_at) as filled_at, greatest(f.executed_at, o.accepted_at, since) as dated_at
    from (select distinct source, root_execution_id from fill_amendments where account_id = account) a, lateral (
      select * from fills where (source, execution_id) = (a.source, a.root_execution_id) offset 0) f, lateral (
      select accepted_at, venue from orders
      where account_id = account and client_order_id = f.client_order_id offset 0) o, lateral (
      -- Each correction takes what no later one has given back.
      select execution_id, lag(kept, 1, f.quantity) over (order by sequence) - kept as quantity from (
        select execution_id, sequence, least(f.quantity, max(coalesce(quantity, 0)) over (order by sequence desc)) as kept
        from fill_amendments where (source, root_execution_id) = (a.source, a.root_execution_id) and sequence <= (
          select max(sequence) from fill_amendments
          where (source, root_execution_id, execution_id) = (a.source, a.root_execution_id, f.amended_by))) k) step, lateral (
      select max(recorded_at) as busted_at from order_events
      where account_id = account and client_order_id = f.client_order_id and type in ('BUST', 'CORRECT')
        and detail ->> 'executionId' = step.execution_id) e
    where (f.symbol, f.side, coalesce(o.venue, 'main')) = (traded, held_side, at_venue) and f.effective_quantity < f.quantity
      and step.quantity > 0 and e.busted_at >= greatest(since, f.booked_at)
    order by f.position_sequence, e.busted_at
  loop
    for split in
      select new_units, old_units from position_adjustments
      where account_id = account and symbol = traded and new_units is not null and effective_at > bust.executed_at
    loop
      bust.quantity := round(bust.quantity * split.new_units / split.old_units, 18);
    end loop;
    return query values
      (case when bust.filled_at > since then bust.filled_at else '-infinity' end, bust.position_sequence, bust.quantity,
       bust.client_order_id, false),
      (bust.busted_at, null, -bust.quantity, bust.client_order_id, true);
    rest := bust.quantity;
    for again in
      select position_sequence, quantity, least(booked_at, bust.busted_at) as known_at,
             coalesce((used ->> position_sequence::text)::numeric, 0) as taken
      from fills where account_id = account and client_order_id = bust.client_order_id and executed_at = bust.executed_at
        and position_sequence > bust.position_sequence and least(booked_at, bust.busted_at) > bust.dated_at
      order by booked_at < bust.busted_at, abs(extract(epoch from booked_at - bust.busted_at)), position_sequence
    loop
      part := least(rest, again.quantity - again.taken);
      continue when part = 0;
      rest := rest - part;
      used := used || jsonb_build_object(again.position_sequence, again.taken + part);
      return query values
        (bust.dated_at, null, -part, bust.client_order_id, true),
        (again.known_at, again.position_sequence, part, bust.client_order_id, false);
    end loop;
  end loop;
end
$body$;

-- How many replacements like this one, of the quantity or of prices, were rejected or not sent since the venue last confirmed such a one.
create or replace function failed_replacements(latest order_replacements) returns integer language plpgsql stable as $body$
begin
  return (
    select count(*) from (
      select status, attempt, max(attempt) filter (where status = 'REPLACED') over () as confirmed from order_replacements
      where account_id = latest.account_id and client_order_id = latest.client_order_id and (quantity is null) = (latest.quantity is null)
    ) r
    where status in ('REJECTED', 'UNSENT') and attempt > coalesce(confirmed, 0));
end
$body$;

-- Selects the `PositionHistory` from which `sharePosition` works out what is left for the brackets that have released something. Null if
-- there is no such bracket, or the position is in doubt. A cancelled bracket ends with its last exit. Brackets from before a split or a
-- symbol change are left out.
create or replace function position_history(account text, traded text, held_side text, at_venue text) returns json
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  sign integer := case held_side when 'buy' then 1 else -1 end;
  held_now numeric := held_for_exits(account, traded, held_side, at_venue);
  owned numeric := (select sign * q.quantity from venue_quantities(account, traded) q where q.venue = at_venue)
    - unbooked_fees(account, traded, held_side);
  redefined_at timestamptz := coalesce(greatest(
    (select max(effective_at) from position_adjustments where account_id = account and symbol = traded and new_units is not null),
    (select max(effective_at) from renamings(account) where symbol = traded)), '-infinity');
  -- A fill has the time at which its transaction began, which can be before that of an earlier fill.
  margin constant interval := '1 min';
  since timestamptz;
  since_sequence bigint;
  ids text[];
  step record;
begin
  select min(g.accepted_at) - margin into since from watched_brackets() g
  where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.accepted_at >= redefined_at
    and g.progress #>> '{state,released}' <> '0';
  if since is null or held_now is null then
    return null;
  end if;
  since := greatest(since, redefined_at);
  -- The share of an older bracket follows from its own fills, unless it has released some. Then it is followed from its start, too.
  for step in
    select g.accepted_at, g.updated_at from order_groups g
    where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.updated_at >= redefined_at
      and g.status in ('DONE', 'CANCELLED') and g.progress #>> '{state,released}' <> '0' order by g.updated_at desc
  loop
    exit when step.updated_at < since;
    since := greatest(least(since, step.accepted_at - margin), redefined_at);
  end loop;
  since_sequence := coalesce((
    select position_sequence from fills where account_id = account and symbol = traded and booked_at < since
    order by position_sequence desc limit 1), -1);
  -- A bracket that has ended since then had its share of the position, which a younger one must not get afterwards.
  select array_agg(g.group_id order by g.accepted_at, g.group_id) into ids from (
    select * from order_groups where account_id = account and symbol = traded and status in ('WAITING', 'OPEN')
    union all
    select * from order_groups
    where account_id = account and symbol = traded and status in ('DONE', 'CANCELLED') and updated_at >= since
  ) g
  where (g.side, g.venue) = (held_side, at_venue) and g.accepted_at >= redefined_at and g.request ?| '{stopLoss,takeProfit}';

  return (
    with brackets as materialized (
      select g.* from unnest(ids) m (id), lateral (
        select b.group_id, b.accepted_at, case when not b.request ? 'entry' then (b.request ->> 'quantity')::numeric end as given,
               b.status = 'CANCELLED' or b.status = 'DONE' and b.cancel_requested_at is not null as is_cancelled
        from order_groups b where b.account_id = account and b.group_id = m.id offset 0) g
    ), steps (at, sequence, change, group_id, claim, origin, is_bust) as (
      -- The venue's clock may differ from Tekil's, but a fill is neither before its order nor after its booking.
      select greatest(least(greatest(f.executed_at, o.accepted_at), f.booked_at), since), f.position_sequence, signed,
             o.group_id, signed, f.client_order_id, false
      from fills f, lateral (
        select accepted_at, venue, orders.group_id from orders
        where account_id = account and client_order_id = f.client_order_id offset 0) o,
      lateral (select f.effective_quantity * case f.side when held_side then 1 else -1 end as signed) s
      where f.account_id = account and f.symbol = traded and coalesce(o.venue, 'main') = at_venue and f.position_sequence > since_sequence
      union all
      select at, sequence, change, null, null, client_order_id, is_bust from busted_purchases(account, traded, held_side, at_venue, since)
      union all
      select c.*, null, null, null, false from changes_beside_fills(account, traded, held_side, at_venue, since) c
      union all
      select b.accepted_at, null, 0, b.group_id, coalesce(b.given, 0) + case when b.accepted_at >= since then 0 else (
               select coalesce(sum(f.effective_quantity * case f.side when held_side then 1 else -1 end), 0) from orders o, lateral (
                 select * from fills where account_id = account and client_order_id = o.client_order_id offset 0) f
               where o.account_id = account and o.group_id = b.group_id and f.position_sequence <= since_sequence) end, null, false
      from brackets b where b.given is not null or b.accepted_at < since
      union all
      select coalesce((
               select max(e.recorded_at) from orders o join order_events e using (account_id, client_order_id)
               where o.account_id = account and o.group_id = b.group_id and o.group_role <> 'entry'
                 and e.type not in ('GROUP_CHANGED', 'MARGIN_CHANGED')),
               b.accepted_at), null, 0, b.group_id, null, null, false
      from brackets b where b.is_cancelled
      union all
      -- What other sells of a cash account have reserved.
      select 'infinity', null, held_now - owned, null, null, null, false
    )
    select json_build_object('groupIds', ids, 'held', trim_scale(held_now)::text,
                             'moves', json_agg(position_move(change, group_id, claim, origin, is_bust) order by at, sequence))
    from steps);
end
$body$;

-- A `Move` of src/domain/order-groups/shares.ts.
create or replace function position_move(change numeric, group_id text, claim numeric, origin text, is_bust boolean) returns json
language sql stable as $body$
  select json_strip_nulls(json_build_object(
    'change', trim_scale(change)::text, 'groupId', group_id, 'claim', trim_scale(claim)::text, 'origin', origin,
    'isBust', nullif(is_bust, false)))
$body$;
