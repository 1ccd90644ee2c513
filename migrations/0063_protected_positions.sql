-- What brackets will still place is a commitment, and a check compares their positions with their stops.

-- Up Migration

create table protection_gaps (
  account_id text        not null,
  group_id   text        not null,
  quantity   numeric     not null,
  covered    numeric     not null,
  since      timestamptz not null default clock_timestamp(),
  is_raised  boolean     not null default false,
  constraint protection_gaps_pkey primary key (account_id, group_id)
);

comment on table protection_gaps is 'Brackets whose position is larger than the stops that the venue has confirmed';
comment on column protection_gaps.quantity is 'What has no stop. 0 if the gap has closed, and its reason for attention is still to be removed';
comment on column protection_gaps.covered is 'The confirmed stops of the bracket';
comment on column protection_gaps.is_raised is 'True once the first order of the bracket has got the reason for attention';

create index order_groups_left on order_groups (updated_at)
  where status in ('DONE', 'CANCELLED') and (progress ->> 'openQuantity' <> '0' or progress #>> '{state,released}' <> '0');
create index order_groups_left_of_position on order_groups (account_id, symbol, updated_at)
  where status in ('DONE', 'CANCELLED') and (progress ->> 'openQuantity' <> '0' or progress #>> '{state,released}' <> '0');

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on protection_gaps to %s', grantee);
  end loop;
end
$$;

-- True if an exit of a group has ended because a client or an operator has asked for that. A request doesn't count any more once the
-- venue has refused it, or the group has begun a cancel of its own.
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
  return is_requested and not is_refused;
end
$body$;

-- How many replacements like this one, of the quantity or of prices, were rejected or not sent since the venue last confirmed one.
create or replace function failed_replacements(latest order_replacements) returns integer language plpgsql stable as $body$
begin
  return (
    select count(*) from (
      select status, quantity, attempt, max(attempt) filter (where status = 'REPLACED') over () as confirmed from order_replacements
      where account_id = latest.account_id and client_order_id = latest.client_order_id
    ) r
    where status in ('REJECTED', 'UNSENT') and attempt > coalesce(confirmed, 0) and (quantity is null) = (latest.quantity is null));
end
$body$;

-- What exits can close of a position at a venue. Null while a booking that a restore has lost, and that may change it, waits for a
-- decision.
--
-- A spot position follows fees in its base currency only with the next statement, so what its balance lacks because of fees is taken
-- off. An account with the cash check can only sell what that balance and its other sells leave.
create or replace function held_for_exits(account text, traded text, held_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held record;
  base record;
begin
  if exists (
    select from lost_actions
    where state = 'waiting' and action in ('book adjustment', 'agree to adopt difference', 'adopt execution', 'replay execution')
      and entry::text ~ ('[" ]' || account || '[" ]') and (action like '%execution' or strpos(entry::text, traded) > 0))
  then
    return null;
  end if;
  select coalesce(in_sum, 0) as in_sum, coalesce(there, 0) as there into held
  from held_against(account, traded, case held_side when 'buy' then 'sell' else 'buy' end, at_venue);
  select trunc(coalesce(b.balance, 0) / t.multiplier, 18) as balance, round(-coalesce(b.fees, 0) / t.multiplier, 18) as fees into base
  from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
  where t.symbol = traded and t.settlement = 'spot' and held_side = 'buy';
  if not found then
    return held.there;
  end if;
  held.there := held.there - greatest(least(held.in_sum - base.balance, base.fees), 0);
  if not exists (select from trading_rules where account_id = account and funds = 'cash') then
    return held.there;
  end if;
  return least(held.there, base.balance - case when base.fees <= 0 then 0 else (
    select coalesce(sum(live_quantity(o)), 0) from orders o
    where account_id = account and symbol = traded and side = 'sell' and (group_role in ('stopLoss', 'takeProfit')) is not true
      and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')) end);
end
$body$;

-- The brackets that may have a position: the live ones, and those that have ended in the last week without closing it themselves.
create or replace function watched_brackets() returns setof order_groups language sql stable as $body$
  select * from order_groups where status in ('WAITING', 'OPEN') and request ?| '{stopLoss,takeProfit}'
  union all
  select * from order_groups
  where status in ('DONE', 'CANCELLED') and request ?| '{stopLoss,takeProfit}'
    and (progress ->> 'openQuantity' <> '0' or progress #>> '{state,released}' <> '0') and updated_at > now() - interval '7 days'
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
           coalesce(sum(o.cumulative_quantity + case when is_open then 0 else coalesce(o.missing_quantity, 0) end)
             filter (where o.group_role <> 'entry'), 0) as exited,
           coalesce(sum(live_quantity(o)) filter (where o.group_role = 'stopLoss'), 0) as stops,
           coalesce(sum(live_quantity(o)) filter (where o.group_role = 'takeProfit'), 0) as profits,
           max(sign * coalesce(o.limit_price, o.stop_price)) filter (where o.group_role <> 'entry') as price,
           g.request ? 'stopLoss' and max(o.id) filter (where o.group_role = 'stopLoss')
             is not distinct from max(o.id) filter (where o.group_role = 'stopLoss' and goes_on) as has_stop,
           g.request ? 'takeProfit' and max(o.id) filter (where o.group_role = 'takeProfit')
             is not distinct from max(o.id) filter (where o.group_role = 'takeProfit' and goes_on) as has_profit
    from orders o, lateral (select o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED') as is_open) state,
    -- The order works, or gets a successor: it was filled, the group has cancelled it, or it didn't reach the venue.
    lateral (select case when is_open or o.status = 'FILLED' then true when is_cancelled_exit(o) then false else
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

-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - of a take profit, only what its stop loss doesn't cover, because the fills of one reduce the other;
-- - what a bracket has entered and its exits don't cover yet;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore. PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), quantity,
         greatest(
           order_cost(side, limit_price, stop_price, (quote ->> case side when 'buy' then 'ask' else 'bid' end)::numeric),
           case when requested_quantity is not null or limit_price is null then (
             -- The last replacement that the venue has confirmed, and those that it may still carry out.
             select max(order_cost(c.side, r.sent_limit_price, r.sent_stop_price, r.quote_price))
             from (
               select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
               where r.account_id = account and r.client_order_id = c.client_order_id
                 and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
             ) r
             where r.attempt >= coalesce(r.confirmed, 0)) end)
  from (
    select id as order_id, client_order_id, true as is_open, symbol, side, venue,
           case when group_role = 'takeProfit' then greatest(live_quantity(o) - (
             select coalesce(sum(live_quantity(s)), 0) from orders s
             where s.account_id = account and s.group_id = o.group_id and s.group_role = 'stopLoss')
             - case side when 'sell' then 0 else coalesce(((
                 select jsonb_object_agg(p.group_id, p.quantity) from pending_exits(account) p where p.is_stop) ->> o.group_id)::numeric, 0)
               end, 0)
           else live_quantity(o) end as quantity,
           limit_price, stop_price, quote_evidence as quote, requested_quantity
    from orders o where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, first_order, false, symbol, side, venue, quantity, price, null, null, null from pending_exits(account)
    union all
    select id, client_order_id, false, symbol, side, venue, missing_quantity, limit_price, stop_price, quote_evidence, requested_quantity
    from orders
    where account_id = account and missing_quantity is not null
      and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, client_order_id, false, fill ->> 'symbol', fill ->> 'side',
           (select s.venue from venue_sources s where s.source = waiting.source),
           (fill ->> 'quantity')::numeric, (fill ->> 'price')::numeric, null, null, null
    from (
      select client_order_id, source, execution as fill from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select client_order_id, source, payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) waiting
  ) c
  -- Without it, a column would be calculated once for each use, and a caller's condition could be evaluated on a malformed payload.
  offset 0
$body$;

-- What an account holds of a symbol, and what may still be filled, apart from one of its orders.
create or replace function exposure(account text, traded text, other_order text)
returns table (held numeric, buying numeric, selling numeric, open_orders bigint, open_orders_of_symbol bigint)
language sql stable as $body$
  select coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0),
         coalesce(sum(quantity) filter (where side = 'buy' and symbol = traded), 0),
         coalesce(sum(quantity) filter (where side = 'sell' and symbol = traded), 0),
         -- A take profit that its stop loss covers has no quantity of its own, so the two count as one order.
         count(*) filter (where is_open and quantity > 0), count(*) filter (where is_open and quantity > 0 and symbol = traded)
  from commitments(account) where (client_order_id = other_order) is not true
$body$;
