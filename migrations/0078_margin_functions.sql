-- Accounts are valued at the price, in their best case and in their worst case.

-- Up Migration

drop function check_order, commitments, exchange_rate, lacking_margin, ordered_margins, value_account;

-- The functions are in alphabetical order, and some call later ones.
set local check_function_bodies = off;

-- The commitments of an account that add margin, as committed_margins defines it. The amounts are in `currency`.
create or replace function adding_orders(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (order_id bigint, is_open boolean, symbol text, side text, quantity numeric, currency text, initial numeric,
               maintenance numeric)
language sql stable as $body$
  select order_id, is_open, symbol, side, quantity, currency, initial, maintenance
  from committed_margins(account, takes_higher, other_order, valued, prices) where quantity > 0
$body$;

-- The price that an order waits for: its stop price, or a limit that the quote hasn't reached. Null if it can trade at once.
create or replace function awaited_price(traded_side text, limit_price numeric, stop_price numeric, quote_price numeric) returns numeric
language sql immutable as $body$
  select case when stop_price is not null
                then case traded_side when 'buy' then greatest(stop_price, quote_price) else least(stop_price, quote_price) end
              when case traded_side when 'buy' then limit_price >= quote_price else limit_price <= quote_price end then null
              else limit_price end
$body$;

-- Returns null if an order, or its replacement by an order with other terms, fits its instrument and agrees with all rules.
-- Otherwise returns the code of the refusal and its facts, with the largest quantity that would be accepted. Without a
-- quantity, returns what limits it most. UNQUOTED: the check must be repeated with the quote of another symbol.
-- `closable` comes from route_order: an order only counts as reducing as far as it also reduces what is held at its venue.
-- `is_limit` is false if `new_price` is a stop price. A caller that leaves it out has a limit if that decides the order's value.
-- `terms` are those of the order's commission. Only the margin check uses `stop_price`, and `spread`, which is that of the quote.
--
-- The locks last until the transaction ends:
-- - A change of the rules waits until all orders that were checked before are stored, and later orders see it.
-- - Orders of one account are checked one after the other if a limit depends on its other orders, or if it has the cash check or margin.
create or replace function check_order(
  account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote_price numeric,
  unit_value numeric, replaced_order text default null, filled numeric default 0, quotes jsonb default '{}',
  closable numeric default null, is_limit boolean default null, terms jsonb default null, is_reduce_only boolean default false,
  stop_price numeric default null, spread numeric default null
) returns jsonb language plpgsql volatile as $body$
declare
  impossible jsonb := case
    when exists (select from instruments) then check_instrument(traded, new_quantity, new_price)
  end;
  counted text := traded;
  rule record;
  depends_on_others boolean;
  figures record;
  reducible numeric;
  broken record;
  limit_price numeric := case when coalesce(is_limit, unit_value = abs(new_price)) then new_price end;
  cost numeric := order_cost(traded_side, limit_price, new_price, quote_price);
  shortage jsonb;
  allowed numeric;
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  rule := combined_rule(account, traded, unit_value, quotes);
  if replaced_order is not null and rule.state <> 'HALTED' then
    -- After a symbol change, the position and the rules of the new symbol count.
    counted := counted_symbol(account, replaced_order, traded);
    rule := combined_rule(account, counted, unit_value, quotes);
    if rule.state = 'REDUCE_ONLY' and keeps_closing(account, replaced_order, new_quantity - filled) then
      rule.state := 'ACTIVE';
    end if;
  end if;
  depends_on_others := impossible is not null or rule.state = 'REDUCE_ONLY' or coalesce(
    rule.max_open_quantity, rule.max_position, rule.max_open_orders, rule.max_open_orders_of_symbol) is not null;
  figures := account_figures(depends_on_others, account, counted, traded_side, replaced_order, filled);
  reducible := least(figures.reducible, closable);
  if impossible is not null then
    impossible := refuse_impossible(impossible, traded, new_quantity, new_price, reducible);
  end if;
  if impossible is not null then
    return impossible;
  end if;
  if rule.state = 'HALTED' then
    return jsonb_build_object('code', 'TRADING_HALTED', 'reason', rule.state_reason);
  end if;
  -- Unlike the limits, the cash check also applies to an order that reduces a position.
  if rule.reserve_percent is not null then
    perform pg_advisory_xact_lock(hashtextextended(account, 3));
    shortage := lacking_funds(
      account, counted, traded_side, new_quantity, cost, rule.reserve_percent, replaced_order, filled, closable, terms);
    if shortage ->> 'code' = 'INVALID_FOR_SYMBOL' then
      return shortage;
    end if;
  end if;
  if rule.has_margin and shortage is null and (rule.closes_out or not is_reduce_only) then
    perform pg_advisory_xact_lock(hashtextextended(account, 3));
    shortage := lacking_margin(
      account, counted, traded_side, new_quantity, cost, replaced_order, filled, closable, terms, is_reduce_only,
      awaited_price(traded_side, limit_price, case when limit_price is null then new_price else stop_price end, quote_price),
      quote_price, spread);
  end if;

  -- Most orders are within all limits. These comparisons take a tenth of the time of the query below, which finds the limit that is
  -- exceeded most.
  if rule.state = 'ACTIVE' and new_quantity is not null
    and (rule.max_order_quantity is null or new_quantity <= rule.max_order_quantity)
    and (rule.max_order_value is null or rule.value_of_unit * new_quantity <= rule.max_order_value)
    and (rule.max_price_difference is null or new_price is null or abs(new_price - quote_price) <= rule.max_price_difference)
    and (rule.max_price_distance is null or new_price is null
         or round(abs(new_price - quote_price) * 100 / greatest(abs(quote_price), 1e-18), 2) <= rule.max_price_distance)
    and (rule.max_open_quantity is null or figures.open_quantity + new_quantity <= rule.max_open_quantity)
    and (rule.max_position is null or figures.position_before + new_quantity <= rule.max_position)
    and (rule.max_open_orders is null or figures.open_orders < rule.max_open_orders)
    and (rule.max_open_orders_of_symbol is null or figures.open_orders_of_symbol < rule.max_open_orders_of_symbol)
  then
    return shortage;
  end if;

  select name, maximum, used + unit * coalesce(new_quantity, 0) as value,
         case when unit > 0 then greatest(trunc((maximum - used) / unit, 18), 0) when unit is null or used > maximum then 0 end as room
  into broken
  from (values
    ('maxOrderQuantity', rule.max_order_quantity, 0, 1),
    ('maxOrderValue', rule.max_order_value, 0, rule.value_of_unit),
    ('maxPriceDifference', case when new_price is not null then rule.max_price_difference end, abs(new_price - quote_price), 0),
    ('maxPriceDistance', case when new_price is not null then rule.max_price_distance end,
     round(abs(new_price - quote_price) * 100 / greatest(abs(quote_price), 1e-18), 2), 0),
    ('maxOpenQuantity', rule.max_open_quantity, figures.open_quantity, 1),
    ('maxPosition', rule.max_position, figures.position_before, 1),
    ('maxOpenOrders', rule.max_open_orders, figures.open_orders + 1, 0),
    ('maxOpenOrders', rule.max_open_orders_of_symbol, figures.open_orders_of_symbol + 1, 0)
  ) limits (name, maximum, used, unit)
  where maximum is not null and (used + case when unit = 0 then 0 else unit * new_quantity end <= maximum) is not true
  order by room
  limit 1;
  if broken.name is null and rule.state = 'ACTIVE' then
    return shortage;
  end if;

  if not depends_on_others then
    figures := account_figures(true, account, counted, traded_side, replaced_order, filled);
    reducible := least(figures.reducible, closable);
  end if;
  allowed := case rule.state when 'REDUCE_ONLY' then reducible else greatest(reducible, tradable_quantity(traded, broken.room)) end;
  if new_quantity <= reducible or (shortage ->> 'allowedQuantity')::numeric < allowed then
    return shortage;
  end if;
  if rule.state = 'REDUCE_ONLY' then
    return jsonb_build_object(
      'code', 'REDUCE_ONLY', 'reason', rule.state_reason, 'allowedQuantity', trim_scale(allowed)::text);
  end if;
  if broken.name = 'maxOrderValue' and broken.value is null and not quotes ? converting_symbol(counted, rule.value_currency) then
    return jsonb_build_object('code', 'UNQUOTED', 'symbol', converting_symbol(counted, rule.value_currency));
  end if;
  return jsonb_build_object(
    'code', 'LIMIT_EXCEEDED', 'limit', broken.name, 'maximum', trim_scale(broken.maximum)::text,
    'value', trim_scale(broken.value)::text, 'allowedQuantity', trim_scale(allowed)::text);
end
$body$;

-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - of a take profit, only what its stop loss doesn't cover, because the fills of one reduce the other;
-- - what a bracket has entered and its exits don't cover yet;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore. `commission` is what that of an order can still grow by.
-- For a fill from before a split, `quantity` and `cost` are in today's units. Their product is exact once it is rounded to 36 places.
-- PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric,
               commission numeric, commission_currency text, limit_price numeric, stop_price numeric, quote jsonb)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), coalesce(counted, quantity),
         cost * case when counted is null then 1 else trim_scale(round(quantity, 80) / counted) end,
         case when terms is not null then pending_commission(terms, filled, quantity, cost) end, terms ->> 'currency',
         limit_price, stop_price, quote
  from (
    select id as order_id, client_order_id, true as is_open, symbol, side, venue,
           case when group_role = 'takeProfit' then greatest(live_quantity(o) - (
             select coalesce(sum(live_quantity(s)), 0) from orders s
             where s.account_id = account and s.group_id = o.group_id and s.group_role = 'stopLoss')
             - case side when 'sell' then 0 else coalesce(((
                 select jsonb_object_agg(p.group_id, p.quantity) from pending_exits(account) p where p.is_stop) ->> o.group_id)::numeric, 0)
               end, 0)
           else live_quantity(o) end as quantity,
           limit_price, stop_price, quote_evidence as quote, requested_quantity, commission as terms, cumulative_quantity as filled,
           null::numeric as counted
    from orders o where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, first_order, false, symbol, side, venue, quantity, price, null, null, null, null, null, null
    from pending_exits(account)
    -- Most accounts have no group, and this look-up is much cheaper than the call. Unlike `exists`, it always uses the index.
    where (select min(g.symbol) from order_groups g where g.account_id = account and g.status in ('WAITING', 'OPEN')) is not null
    union all
    select id, client_order_id, false, symbol, side, venue, missing_quantity, limit_price, stop_price, quote_evidence, requested_quantity,
           commission, cumulative_quantity,
           counted_quantity(account, client_order_id, symbol, missing_quantity, accepted_at, greatest(
             (venue_reports #>> '{ends,CANCELLED,at}')::timestamptz, (venue_reports #>> '{ends,EXPIRED,at}')::timestamptz))
    from orders
    where account_id = account and missing_quantity is not null
      and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, client_order_id, false, fill ->> 'symbol', fill ->> 'side',
           (select s.venue from venue_sources s where s.source = waiting.source),
           (fill ->> 'quantity')::numeric, (fill ->> 'price')::numeric, null, null, null, null, null,
           counted_quantity(account, client_order_id, fill ->> 'symbol', (fill ->> 'quantity')::numeric,
                            (fill ->> 'executedAt')::timestamptz, (fill ->> 'executedAt')::timestamptz)
    from (
      select client_order_id, source, execution as fill from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select client_order_id, source, payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) waiting
  ) c, lateral (
    select greatest(
      order_cost(side, limit_price, stop_price, (quote ->> case side when 'buy' then 'ask' else 'bid' end)::numeric),
      case when requested_quantity is not null or limit_price is null then (
        -- The last replacement that the venue has confirmed, and those that it may still carry out.
        select max(order_cost(c.side, r.sent_limit_price, r.sent_stop_price, r.quote_price))
        from (
          select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
          where r.account_id = account and r.client_order_id = c.client_order_id and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
        ) r
        where r.attempt >= coalesce(r.confirmed, 0)) end) as cost
  ) highest
  -- Without it, a column would be calculated once for each use, and a caller's condition could be evaluated on a malformed payload.
  offset 0
$body$;

-- What each commitment of an account needs in a case of value_account, apart from one order. An amount that isn't known is NaN.
--
-- `quantity` is the part that adds margin: it lets the position grow beyond its present size, long or short, together with what counts
-- before it on its side. Fills on their way count first, then stops, then the other orders, the oldest first.
-- In the case `price`, it is margined at the price. In the others, it is margined where it would trade, but its initial margin is never
-- below that at the price.
create or replace function committed_margins(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (order_id bigint, is_open boolean, symbol text, side text, quantity numeric, currency text, initial numeric,
               maintenance numeric, spread numeric, notional numeric, missing text, commission numeric, commission_currency text)
language plpgsql stable rows 5 set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
#variable_conflict use_column
declare
  c record;
  own record;
  free numeric;
  awaited numeric;
  trades_at numeric;
begin
  for c in
    select order_id, is_open, symbol, side, quantity, limit_price, stop_price, quote, commission, commission_currency
    from commitments(account) where (client_order_id = other_order) is not true
    order by symbol, side, is_open, stop_price is null, order_id
  loop
    if (c.symbol, c.side) is distinct from (symbol, side) then
      select t.*, m.price, m.ask - m.bid as spread, case c.side when 'buy' then m.ask else m.bid end as quote_price,
             coalesce(p.quantity, 0) as held, case when takes_higher then abs(p.average_price) end as lowest_price,
             valued <> 'best' or (not m.is_doubtful and t.rate is not null) is true as has_margin
      into own
      from (select) always left join positions p on p.account_id = account and p.symbol = c.symbol
      left join margin_rates(account, c.symbol) t on true left join symbol_price(c.symbol, prices) m on true;
      free := abs(own.held) + case c.side when 'buy' then -own.held else own.held end;
      symbol := c.symbol;
      side := c.side;
      currency := own.currency;
      missing := missing_term(symbol, own.settlement, own.price);
    end if;
    order_id := c.order_id;
    is_open := c.is_open;
    commission := c.commission;
    commission_currency := c.commission_currency;
    quantity := greatest(c.quantity - free, 0);
    free := greatest(free - c.quantity, 0);
    if quantity > 0 and own.has_margin then
      -- No single quote counts against an account in its best case.
      trades_at := case when valued in ('price', 'best') then own.price else own.quote_price end;
      awaited := case when c.is_open and valued <> 'price' then awaited_price(side, c.limit_price, c.stop_price, trades_at) end;
      trades_at := coalesce(awaited, trades_at);
      initial := quantity * unit_margin(own.price, greatest(abs(trades_at), own.lowest_price), own.initial, own.min_initial);
      maintenance := quantity * unit_margin(trades_at, own.lowest_price, own.maintenance, own.min_maintenance);
      spread := c.quantity * own.multiplier * paid_spread(valued, coalesce(
        case when awaited is null then (c.quote ->> 'ask')::numeric - (c.quote ->> 'bid')::numeric end, own.spread));
      notional := quantity * abs(trades_at) * own.multiplier;
    else
      initial := 0;
      maintenance := 0;
      spread := 0;
      notional := 0;
    end if;
    return next;
  end loop;
end
$body$;

-- The instrument whose price converts one currency into another; no row if there is none. `price` is null unless it is good.
-- `low`, `high` and `drift` are those of price_range, for `exchanged`. Only a positive price converts.
create or replace function exchange_rate(unit text, into_unit text, prices jsonb default null, valued text default 'price')
returns table (symbol text, price numeric, divides boolean, low numeric, high numeric, drift numeric)
language sql stable as $body$
  select null, 1, false, 1, 1, null where unit = into_unit
  union all
  select pair.symbol, case when m.price > 0 then m.price end, pair.base_currency = into_unit,
         case when m.low > 0 then m.low end, case when m.high > 0 then m.high end, m.drift
  from currency_pairs pair left join lateral price_range(pair.symbol, valued, prices) m on true
  where unit <> into_unit and least(pair.base_currency, pair.quote_currency) = least(unit, into_unit)
    and greatest(pair.base_currency, pair.quote_currency) = greatest(unit, into_unit)
$body$;

-- What an account has (positive) or owes (negative), converted at a row of exchange_rate: in the case `best` at the end that favours the
-- account, and otherwise at the other one. NaN if it isn't known; at best, such a debt is worth nothing.
create or replace function exchanged(amount numeric, valued text, divides boolean, low numeric, high numeric, drift numeric)
returns numeric language plpgsql immutable as $body$
declare
  price numeric := case when ((amount > 0) = (valued = 'best')) = divides then low else high end;
begin
  return case when valued = 'best' and amount < 0 and price is null then 0
              when drift is null then converted(amount, price, divides)
              else converted(amount, price, divides) * greatest(1 + sign(amount) * drift, 0) end;
end
$body$;

-- Takes or renews the lease for storing levels. It lasts for three seconds, so a frozen process keeps the others waiting no longer than
-- that, and stores nothing when it continues. The lock puts the audit entries of levels in the order of their commits.
create or replace function hold_margin_turn(holder uuid, is_new boolean) returns boolean language plpgsql volatile as $body$
begin
  perform pg_advisory_xact_lock(hashtextextended('margin levels', 7));
  update margin_judge set turn = holder, renewed_at = clock_timestamp()
  where only_row and case when turn is not null and renewed_at between clock_timestamp() - interval '3 s' and clock_timestamp()
                       then turn = holder else is_new end;
  return found;
end
$body$;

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

-- The margin check. Returns null if an order adds no margin, or if it passes both margin_tests. Otherwise returns the facts of the
-- refusal. Without a quantity, returns what limits it most. `terms` are those of its commission, at `new_cost`. `awaited` is its
-- awaited_price. An order with `is_reduce_only` needs no margin: check_reduce_only decides about it.
--
-- Call it after taking the account's lock. Like lacking_funds, it reads everything in one snapshot, and its plan is made once.
create or replace function lacking_margin(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, replaced_order text, filled numeric,
  closable numeric, terms jsonb, is_reduce_only boolean, awaited numeric, quote_price numeric, quoted_spread numeric
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  trades_at numeric := coalesce(awaited, quote_price);
  old_quantity numeric := 0;
  pending numeric;
  rule record;
  commission numeric := 0;
  exchange numeric;
  missing text;
  reducible numeric;
  offsetting numeric;
  exempt numeric;
  test record;
  required numeric;
  room numeric;
  least_room numeric := 'Infinity';
  refusal jsonb;
begin
  if replaced_order is not null then
    if keeps_closing(account, replaced_order, new_quantity - filled) then
      return null;
    end if;
    select c.quantity into old_quantity from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  select r.margin_currency as currency, coalesce(r.margin_check, 'worst') as second_test,
         r.close_out is true and exists (select from margin_levels where account_id = account and level = 'CLOSE_OUT') as is_closing
  into rule from trading_rules r where r.account_id = account and r.symbol = '';
  if is_reduce_only and not rule.is_closing then
    return null;
  end if;
  -- Until the venue has answered a replacement, the larger quantity counts.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;
  if terms is not null then
    select nullif(converted(1, x.price, x.divides), 'NaN'),
           coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', terms ->> 'currency', rule.currency))
    into exchange, missing
    from (select) always left join exchange_rate(terms ->> 'currency', rule.currency) x on true;
    commission := pending_commission(terms, filled, pending, new_cost) * exchange;
  end if;
  -- Most orders have their initial margin even in the worst case and if nothing offsets them. They pass both tests with one valuation.
  if not rule.is_closing and rule.second_test = 'worst' then
    perform from value_account(account, true, replaced_order, 'worst') v, order_needs(account, traded, trades_at, quoted_spread, 'worst') o
    where (o.initial + o.spread) * pending + commission <= v.equity - v.used_margin;
    if found then
      return null;
    end if;
  end if;

  select least(greatest(held - ordered + filled, 0), closable), greatest(2 * held - ordered, 0),
         greatest(least(2 * held - ordered, held - trading) + filled, 0)
  into reducible, offsetting, exempt
  from (
    select coalesce(sum(c.quantity), 0) as ordered, coalesce(sum(c.quantity) filter (
             where not c.is_open or awaited_price(traded_side, c.limit_price, c.stop_price, quote_price) is null), 0) as trading
    from commitments(account) c where c.symbol = traded and c.side = traded_side and (c.client_order_id = replaced_order) is not true
  ) others, coalesce((
    select case traded_side when 'sell' then p.quantity else -p.quantity end from positions p
    where p.account_id = account and p.symbol = traded), 0) as held;
  if rule.is_closing then
    if exists (select from close_out_claims c where c.account_id = account and c.symbol = traded and c.side = traded_side) then
      exempt := case when awaited is null then reducible else 0 end;
      return case when (new_quantity <= exempt) is not true then jsonb_build_object(
        'code', 'REDUCE_ONLY', 'reason', 'the position is being closed out, so an order must close a part of it at once',
        'allowedQuantity', trim_scale(exempt)::text) end;
    end if;
  end if;
  if is_reduce_only or new_quantity <= reducible then
    return null;
  end if;
  if not exists (select from margin_rates(account, traded) t where t.rate is not null) then
    -- Such a position has no margin, so it must never turn around.
    exempt := reducible;
    refusal := jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'marginRate', 'expected', 'profit',
                                  'allowedQuantity', trim_scale(nullif(exempt, 0))::text);
  end if;
  if new_quantity <= exempt then
    return null;
  end if;
  if rule.is_closing then
    return jsonb_build_object(
      'code', 'REDUCE_ONLY', 'reason', 'the account is being closed out', 'allowedQuantity', trim_scale(exempt)::text);
  end if;
  if refusal is not null then
    return refusal;
  end if;

  for test in
    select * from margin_tests(account, traded, traded_side, replaced_order, trades_at, quoted_spread, offsetting, rule.second_test) t
    order by t.valued <> 'price'
  loop
    if test.available is null or test.unit is null or terms is not null and exchange is null then
      return jsonb_build_object('code', 'NO_QUOTE', 'reason', coalesce(test.missing, missing), 'allowedQuantity', trim_scale(exempt)::text);
    end if;
    required := test.unit * greatest(pending - test.free, 0) + test.spread * pending + commission;
    continue when required <= test.available;
    room := affordable_quantity(test.available, test.spread, 0, terms, exchange, filled, new_cost);
    if room > test.free then
      room := affordable_quantity(
        test.available - test.spread * test.free, test.unit + test.spread, test.free, terms, exchange, filled, new_cost);
    end if;
    continue when room >= least_room;
    least_room := room;
    refusal := jsonb_build_object(
      'code', 'INSUFFICIENT_FUNDS', 'currency', test.currency, 'required', trim_scale(required)::text,
      'available', trim_scale(test.available)::text, 'allowedQuantity',
      trim_scale(greatest(exempt, case when room >= old_quantity then tradable_quantity(traded, filled + room) end))::text);
  end loop;
  return refusal;
end
$body$;

-- The last price of each symbol in a result of price_snapshot, and a hash of all else that the levels of its holders rest on, apart from
-- the accounts themselves. So a change for many accounts writes nothing, and one that is soon undone costs little.
-- The symbol '' stands for the instruments that an account lacks.
create or replace function margin_bases(prices jsonb, are_books_complete boolean) returns table (symbol text, price numeric, basis bigint)
language sql stable as $body$
  select key, (value ->> 'lastPrice')::numeric, hashtextextended(row(
           are_books_complete, value ->> 'price' is null, value ->> 'lastPrice' is null,
           case when (value -> 'isDoubtful')::boolean then value ->> 'drift' end,
           (select t from instrument_terms t where t.symbol = key),
           array(select (r.symbol, r.margin_rate, r.min_margin_rate) from trading_rules r
                 where r.account_id = '' and r.symbol in ('', key) and coalesce(r.margin_rate, r.min_margin_rate) is not null
                 order by r.symbol),
           (select (p.base_currency, p.quote_currency) from currency_pairs p where p.symbol = key),
           case key when '' then (select coalesce(sum(hashtextextended(p.symbol || p.base_currency || p.quote_currency, 0)), 0)
                                  from currency_pairs p where p.symbol > '')
                                 + (select count(settlement) from instrument_terms t where t.symbol > '') end)::text, 0)
  from jsonb_each(prices)
$body$;

-- The margin rate of a symbol in an account: that of the most specific rule or else the instrument, and at least each floor. Null if the
-- symbol has none. `initial` and `maintenance` are the margins of one unit at a price of 1, and the latter always keeps its share.
create or replace function margin_rates(account text, traded text, draft jsonb default null)
returns table (currency text, settlement text, multiplier numeric, rate numeric, initial numeric, maintenance numeric,
               min_initial numeric, min_maintenance numeric)
language sql stable as $body$
  select quote_currency, settlement, multiplier, rate, multiplier * rate,
         multiplier * case rate when margin_rate then maintenance_rate
                                else round(round(rate * maintenance_rate, 36) / margin_rate, 18) end,
         min_margin, round(round(min_margin * maintenance_rate, 36) / margin_rate, 18)
  from (
    select t.*, case when t.settlement = 'profit' and t.margin_rate is not null then greatest(
             coalesce((select r.margin_rate from margin_rules(draft) r
                       where r.account_id in ('', account) and r.symbol in ('', traded) and r.margin_rate is not null
                       order by r.account_id desc, r.symbol desc limit 1), t.margin_rate),
             (select max(r.min_margin_rate) from margin_rules(draft) r
              where r.account_id in ('', account) and r.symbol in ('', traded) and r.min_margin_rate is not null)) end as rate
    from instrument_terms t where t.symbol = traded
    offset 0
  ) terms
$body$;

-- The margin terms of the trading rules. `draft` is a rule with the members of the API that counts instead of the stored one. So a change
-- can be judged without locking its row, which a halt may need. Without a draft, the planner reduces this to the table.
create or replace function margin_rules(draft jsonb)
returns table (account_id text, symbol text, margin_currency text, close_out boolean, margin_price text, margin_rate numeric,
               min_margin_rate numeric)
language sql stable as $body$
  select account_id, symbol, margin_currency, close_out, margin_price, margin_rate, min_margin_rate
  from (
    select account_id, symbol, margin_currency, close_out, margin_price, margin_rate, min_margin_rate, false as is_draft from trading_rules
    union all
    select draft ->> 'accountId', draft ->> 'symbol', draft ->> 'margin', (draft ->> 'closeOut')::boolean, draft ->> 'marginPrice',
           (draft ->> 'marginRate')::numeric, (draft ->> 'minMarginRate')::numeric, true
  ) r
  where case when is_draft then draft is not null
             else draft is null or account_id <> draft ->> 'accountId' or symbol <> draft ->> 'symbol' end
$body$;

-- The good price of a symbol, and the margins of one unit in its quote currency. Each is null if it isn't known, and `missing` says why.
-- Margins use `lowest_price` if the price is below it.
create or replace function margin_terms(account text, traded text, lowest_price numeric)
returns table (currency text, settlement text, multiplier numeric, price numeric, rate numeric, initial numeric, maintenance numeric,
               missing text)
language sql stable as $body$
  select t.currency, t.settlement, t.multiplier, m.price, t.rate,
         nullif(unit_margin(m.price, lowest_price, t.initial, t.min_initial), 'NaN'),
         nullif(unit_margin(m.price, lowest_price, t.maintenance, t.min_maintenance), 'NaN'), missing_term(traded, t.settlement, m.price)
  from margin_rates(account, traded) t left join symbol_price(traded) m on true
$body$;

-- The two tests of a new order: at the price, and in the case `second_test` of value_account. Each unit costs `spread`, and each after
-- the first `free` ones also `unit`. A figure that isn't known is null. `offsetting` is the quantity that adds no margin.
create or replace function margin_tests(
  account text, traded text, traded_side text, other_order text, trades_at numeric, quoted_spread numeric, offsetting numeric,
  second_test text
) returns table (valued text, currency text, available numeric, unit numeric, spread numeric, free numeric, missing text)
language sql stable as $body$
  select 'price', v.currency, v.equity - v.used_margin, nullif(o.unit, 'NaN'), 0, o.free, coalesce(o.missing, v.missing)
  from value_account(account, true, other_order) v, order_margin(account, traded, traded_side, other_order) o
  union all
  select second_test, v.currency, v.equity - case when is_strict then v.used_margin else v.used_maintenance end, unit, o.spread,
         -- The buys and the sells of a symbol share their margin.
         offsetting + (
           select greatest(round(sum(case when is_strict then a.initial else a.maintenance end
                                     * case a.side when traded_side then -1 else 1 end) * o.exchange / nullif(unit, 0), 18), 0)
           from adding_orders(account, o.takes_higher, other_order, second_test, null) a where a.symbol = traded),
         coalesce(v.missing, 'a good price of ' || traded)
  from value_account(account, true, other_order, second_test) v, order_needs(account, traded, trades_at, quoted_spread, second_test) o,
  lateral (select second_test = 'strict' as is_strict) test,
  lateral (select nullif(case when is_strict then o.initial else o.maintenance end, 'NaN') as unit) needed
$body$;

-- Names what a symbol lacks if its value or its margin isn't known.
create or replace function missing_term(traded text, settlement text, price numeric) returns text language sql immutable as $body$
  select case when settlement is null then 'the settlement of ' when price is null then 'a good price of '
              else 'the margin rate of ' end || traded
$body$;

-- What one unit of a new order needs in a case of value_account, in the account's currency, like a row of committed_margins. An amount
-- that isn't known is NaN. No row without a margin account or a rate.
create or replace function order_needs(account text, traded text, trades_at numeric, quoted_spread numeric, valued text)
returns table (initial numeric, maintenance numeric, spread numeric, takes_higher boolean, exchange numeric)
language sql stable as $body$
  select -exchanged(-unit_margin(m.price, greatest(abs(trades_at), lowest_price), t.initial, t.min_initial),
                    valued, divides, x.low, x.high, null),
         -exchanged(-unit_margin(coalesce(trades_at, m.price), lowest_price, t.maintenance, t.min_maintenance),
                    valued, divides, x.low, x.high, null),
         -exchanged(-t.multiplier * paid_spread(valued, coalesce(quoted_spread, m.ask - m.bid)), valued, divides, x.low, x.high, null),
         r.margin_price is not null, -exchanged(-1, valued, divides, x.low, x.high, null)
  from (
    select r.*, case when r.margin_price is not null then (
             select abs(p.average_price) from positions p where p.account_id = account and p.symbol = traded) end as lowest_price
    from trading_rules r where r.account_id = account and r.symbol = '' and r.margin_currency is not null
    offset 0
  ) r
  cross join margin_rates(account, traded) t left join symbol_price(traded) m on true
  left join lateral exchange_rate(t.currency, r.margin_currency, null, valued) x on true
  where t.rate is not null
$body$;

-- What the commitments of an account add to its margins, apart from one order: for each symbol, that of its buys or its sells, whichever
-- is more. Spreads and commissions count, too, except in the best case. An amount that isn't known is NaN.
create or replace function ordered_margins(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (currency text, initial numeric, maintenance numeric, notional numeric, missing text) language sql stable as $body$
  with committed as materialized (select * from committed_margins(account, takes_higher, other_order, valued, prices))
  select currency,
         greatest(sum(initial) filter (where side = 'buy'), sum(initial) filter (where side = 'sell')) + coalesce(sum(spread), 0),
         greatest(sum(maintenance) filter (where side = 'buy'), sum(maintenance) filter (where side = 'sell')) + coalesce(sum(spread), 0),
         sum(notional), missing
  from committed where quantity > 0 group by symbol, currency, missing
  union all
  select commission_currency, commission, commission, 0, null from committed where commission > 0 and valued <> 'best'
$body$;

-- What one unit loses to the spread as soon as it is traded, in a case of value_account.
create or replace function paid_spread(valued text, spread numeric) returns numeric language sql immutable as $body$
  select case valued when 'worst' then coalesce(spread, 0) * 0.5 when 'strict' then coalesce(spread, 0) else 0 end
$body$;

-- The lowest and the highest price of a symbol in a case of value_account. Both are null if the case has none.
-- `drift` is null unless the case is `best` and the symbol is doubtful. Both ends are then the last price.
create or replace function price_range(traded text, valued text, prices jsonb)
returns table (price numeric, low numeric, high numeric, drift numeric, is_unconfirmed boolean) language sql stable as $body$
  select price,
         case when valued = 'price' then price when is_guess then last_price when price is null then null
              when valued = 'worst' then low_mid else low end,
         case when valued = 'price' then price when is_guess then last_price when price is null then null
              when valued = 'worst' then high_mid else high end,
         case when is_guess then drift end, is_unconfirmed
  from symbol_price(traded, prices), lateral (select valued = 'best' and is_doubtful as is_guess) doubt
$body$;

-- The present prices of symbols, for valuations that must agree or that assume other prices. Decimals are text.
create or replace function price_snapshot(symbols text[]) returns jsonb language sql stable as $body$
  select coalesce(jsonb_object_agg(symbol, jsonb_build_object(
    'price', trim_scale(price)::text, 'lastPrice', trim_scale(last_price)::text, 'low', trim_scale(low)::text,
    'high', trim_scale(high)::text, 'lowMid', trim_scale(low_mid)::text, 'highMid', trim_scale(high_mid)::text,
    'bid', trim_scale(bid)::text, 'ask', trim_scale(ask)::text, 'isDoubtful', is_doubtful is not false,
    'drift', trim_scale(drift)::text)), '{}')
  from unnest(symbols) symbol left join lateral symbol_price(symbol) on true
$body$;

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
      corridors jsonb)
  ), unmarked as (
    delete from margin_marks where id = any (array(select unnest(marks) from stored))
  ), removed as (
    delete from margin_levels where account_id = any (array(select account from stored where level is null))
  ), watched as (
    insert into margin_corridors (account_id, symbol, basis, low, high)
    select account, c.* from stored, jsonb_to_recordset(corridors) c (symbol text, basis bigint, low numeric, high numeric)
  )
  insert into margin_levels as l (account_id, level, is_unknown, is_negative, has_uncovered_orders, cover, slack, troubled_since, due_at)
  select account, level, "isUnknown", "isNegative", "hasUncoveredOrders", cover, slack,
         case when "isUnknown" or level = 'CLOSE_OUT' then now() end,
         -- It only guards against a change without a mark. Accounts that were valued together don't become due together.
         now() + sign(slack) * (0.5 + random()) * interval '30 minutes'
  from stored where level is not null
  on conflict on constraint margin_levels_pkey do update
  set level = excluded.level, is_unknown = excluded.is_unknown, is_negative = excluded.is_negative, cover = excluded.cover,
      has_uncovered_orders = excluded.has_uncovered_orders, slack = excluded.slack, due_at = excluded.due_at,
      troubled_since = case when excluded.troubled_since is not null then least(l.troubled_since, now()) end,
      round_at = case when (l.level, l.is_unknown, l.has_uncovered_orders)
                           = (excluded.level, excluded.is_unknown, excluded.has_uncovered_orders) then l.round_at end,
      below_since = null, below_until = null;
  return cardinality(accounts);
end
$body$;

-- The price of a symbol, with its band. `price` is null unless it is good. A symbol in `prices`, a result of price_snapshot, is read there.
-- `drift` is the share by which a doubtful price may have moved: its margin rate for each day begun.
-- `is_unconfirmed`: the symbol trades, and has too few readings yet to outvote a bad tick.
create or replace function symbol_price(traded text, prices jsonb default null)
returns table (price numeric, last_price numeric, low numeric, high numeric, low_mid numeric, high_mid numeric, bid numeric, ask numeric,
               is_doubtful boolean, drift numeric, is_unconfirmed boolean)
language sql stable as $body$
  select case when is_good then m.price end, m.price,
         least(m.price, case when has_band then m.low end), greatest(m.price, case when has_band then m.high end),
         least(m.price, case when has_band then m.low_mid end), greatest(m.price, case when has_band then m.high_mid end),
         case when has_band then m.bid else m.price end, case when has_band then m.ask else m.price end,
         (is_good and has_band and not m.is_doubtful) is not true
           -- A halt counts before the next sample has seen it.
           or m.source is distinct from 'operator'
             and (select r.state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = traded) is true,
         coalesce((select t.margin_rate from instrument_terms t where t.symbol = traded), 0.2) * (1 + floor(abs(
           extract(epoch from statement_timestamp() - coalesce(m.priced_at, m.kept_from, m.sampled_at))) / 86400)),
         has_band and m.is_doubtful and m.kept_from is null
  from margin_prices m, lateral (
    -- A statement that has waited for a lock sees samples from after its start.
    select m.good_until > statement_timestamp() and m.sampled_at < statement_timestamp() + interval '5 s' as is_good,
           m.band_until > statement_timestamp() as has_band) age
  where m.symbol = traded and prices -> traded is null
  union all
  select (p ->> 'price')::numeric, (p ->> 'lastPrice')::numeric, (p ->> 'low')::numeric, (p ->> 'high')::numeric,
         (p ->> 'lowMid')::numeric, (p ->> 'highMid')::numeric, (p ->> 'bid')::numeric, (p ->> 'ask')::numeric,
         (p -> 'isDoubtful')::boolean, (p ->> 'drift')::numeric, false
  from (select prices -> traded as p) given where p is not null
  offset 0
$body$;

-- The margin of one unit at a price, or at `lowest_price` if that is higher. `factor` and `minimum` come from margin_rates.
-- NaN if it isn't known.
create or replace function unit_margin(price numeric, lowest_price numeric, factor numeric, minimum numeric) returns numeric
language sql immutable as $body$
  select greatest(greatest(abs(coalesce(price, 'NaN')), lowest_price) * coalesce(factor, 'NaN'), minimum)
$body$;

-- Values an account. The order check, withdrawals, the margin call and the close-out all use it. `valued` is the case:
-- - `price`: the figures that people see;
-- - `best`: each position and currency at the end of its band that favours the account. It decides what is done against a client;
-- - `worst`: at the worse mid of the last two readings, and `strict`: at the worse end of the band. They decide what a client may do.
-- `prices` replaces stored prices, see price_snapshot. `closed` lists {symbol, quantity, price} that count as closed, at that price if
-- it is better. `draft` replaces a stored rule for the positions, see margin_rules.
--
-- `used_margin` and `used_maintenance` need `with_orders`, and leave out `other_order`. Only they depend on open orders, so those never
-- prevent a close-out. Neither does a positive balance that no instrument converts: in a margin account, it counts as zero.
-- A figure that isn't known is null, and `missing` names one thing that it lacks. `exposure` is the sum of all that moves with prices.
-- An account without margin has only its equity, in the currency of its first entry.
create or replace function value_account(
  account text, with_orders boolean, other_order text default null, valued text default 'price', prices jsonb default null,
  closed jsonb default null, draft jsonb default null
) returns table (currency text, equity numeric, initial_margin numeric, maintenance_margin numeric, used_margin numeric,
                 is_flat boolean, missing text, used_maintenance numeric, exposure numeric)
language sql stable as $body$
  select own.currency, case when is_known or not own.has_margin and own.currency is not null then nullif(total.equity, 'NaN') end,
         case when is_known then total.initial end, case when is_known then total.maintenance end,
         case when is_known and with_orders then nullif(total.initial + total.ordered, 'NaN') end, total.is_flat, total.missing,
         case when is_known and with_orders then nullif(total.maintenance + total.ordered_maintenance, 'NaN') end,
         case when is_known then nullif(total.exposure, 'NaN') end
  from (
    select r.margin_currency is not null as has_margin, r.margin_price is not null as takes_higher, coalesce(r.margin_currency, (
      select b.currency from balances b join money_entries e on (e.account_id, e.currency, e.sequence) = (account, b.currency, 1)
      where b.account_id = account order by e.recorded_at, e.amount, b.currency limit 1)) as currency
    from (select) always left join margin_rules(draft) r on r.account_id = account and r.symbol = ''
    offset 0
  ) own, lateral (
    select coalesce(sum(case when is_trifle then 0 else exchanged(c.equity, valued, divides, low, high, drift) end), 0) as equity,
           coalesce(-sum(exchanged(-c.initial, valued, divides, low, high, drift)), 0) as initial,
           coalesce(-sum(exchanged(-c.maintenance, valued, divides, low, high, drift)), 0) as maintenance,
           coalesce(-sum(exchanged(-c.ordered, valued, divides, low, high, drift)), 0) as ordered,
           coalesce(-sum(exchanged(-c.ordered_maintenance, valued, divides, low, high, drift)), 0) as ordered_maintenance,
           coalesce(sum(exchanged(
             c.notional + 2 * (c.initial + c.ordered) + case when c.currency = own.currency then 0 else abs(c.equity) end,
             valued, divides, low, high, drift)) filter (where divides is not null), 0) as exposure,
           bool_or(c.has_margin) is not true as is_flat,
           min(coalesce(c.missing, case when low is null and (c.equity <> 0 and not is_trifle or c.initial + c.ordered <> 0) then
             coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', c.currency, own.currency)) end)) as missing
    from (
      select part.currency, sum(part.equity) as equity, sum(initial) as initial, sum(maintenance) as maintenance,
             sum(ordered) as ordered, sum(ordered_maintenance) as ordered_maintenance, sum(notional) as notional,
             bool_or(part.has_margin) as has_margin, min(part.missing) filter (where part.equity + initial + ordered = 'NaN') as missing
      from (
        select b.currency, b.balance as equity, 0 as initial, 0 as maintenance, 0 as ordered, 0 as ordered_maintenance, 0 as notional,
               false as has_margin, null as missing
        from balances b where b.account_id = account and b.balance <> 0
        union all
        select p.currency, p.equity, case when own.has_margin then p.initial else 0 end,
               case when own.has_margin then p.maintenance else 0 end, 0, 0, p.notional, p.settlement = 'profit', p.missing
        from valued_positions(account, own.takes_higher, valued, prices, closed, draft) p
        union all
        select o.currency, 0, 0, 0, o.initial, o.maintenance, o.notional, false, o.missing
        from ordered_margins(account, own.takes_higher, other_order, valued, prices) o
        where with_orders and own.has_margin
      ) part
      group by part.currency
    ) c left join lateral exchange_rate(c.currency, own.currency, prices, valued) x on true,
    lateral (select own.has_margin and divides is null and not c.has_margin and c.equity > 0 and c.equity <> 'NaN' as is_trifle) trifle
  ) total, lateral (select own.has_margin and total.equity + total.initial <> 'NaN' as is_known) known
$body$;

-- The positions of an account in a case of value_account, in their quote currencies. An amount that isn't known is NaN.
-- At best, a doubtful position has no loss and no margin, and one without a rate has no margin. At worst, an unconfirmed
-- price brings no gain.
create or replace function valued_positions(
  account text, takes_higher boolean, valued text, prices jsonb, closed jsonb, draft jsonb default null
)
returns table (symbol text, quantity numeric, currency text, settlement text, price numeric, profit numeric, equity numeric,
               initial numeric, maintenance numeric, notional numeric, missing text)
language sql stable as $body$
  select symbol, quantity, currency, settlement, price, coalesce((price - average_price) * quantity * multiplier, 'NaN'),
         coalesce(((price - case settlement when 'full' then 0 when 'profit' then average_price end) * quantity
                   + case when closed is null then 0 else (
                       select coalesce(sum(c.quantity * greatest(sign(p.quantity) * (c.price - p.price), 0)), 0)
                       from jsonb_to_recordset(closed) c (symbol text, quantity numeric, price numeric) where c.symbol = p.symbol) end
                  ) * multiplier, 'NaN'),
         case when has_margin then size * unit_margin(price, lowest_price, initial, min_initial) else 0 end,
         case when has_margin then size * unit_margin(price, lowest_price, maintenance, min_maintenance) else 0 end,
         abs(quantity * price) * multiplier, missing_term(symbol, settlement, price)
  from (
    select p.symbol, p.quantity, p.average_price, t.*, case when takes_higher then abs(p.average_price) end as lowest_price,
           t.settlement = 'profit' and (valued <> 'best' or m.drift is null and t.rate is not null) as has_margin,
           case when valued = 'price' then m.price
                when valued <> 'best' and m.is_unconfirmed and m.low is not null
                  then case when p.quantity > 0 then least(m.low, p.average_price) else greatest(m.high, p.average_price) end
                when valued <> 'best' then case when p.quantity > 0 then m.low else m.high end
                when m.drift is null or m.low is null then case when p.quantity > 0 then m.high else m.low end
                when p.quantity > 0 then greatest(m.high + abs(m.high) * m.drift, p.average_price)
                else least(m.low - abs(m.low) * m.drift, p.average_price) end as price,
           abs(p.quantity) - case when closed is null then 0 else (
             select coalesce(sum(c.quantity), 0) from jsonb_to_recordset(closed) c (symbol text, quantity numeric)
             where c.symbol = p.symbol) end as size
    from positions p
    left join lateral margin_rates(account, p.symbol, draft) t on true
    left join lateral price_range(p.symbol, valued, prices) m on true
    where p.account_id = account and p.quantity <> 0 and t.settlement is distinct from 'spot'
    offset 0
  ) p
$body$;

-- The symbols on whose prices the figures of a margin account depend: those that it holds or has ordered, and their pairs.
create or replace function valued_symbols(account text) returns setof text language sql stable as $body$
  with traded as materialized (
    select t.symbol, t.quote_currency
    from (select symbol from positions where account_id = account and quantity <> 0 union select symbol from commitments(account)) s,
    lateral (select * from instrument_terms t where t.symbol = s.symbol and t.settlement is distinct from 'spot' offset 0) t
  )
  select symbol from traded
  union
  select x.symbol
  from (select quote_currency from traded union select currency from balances where account_id = account and balance <> 0) c,
       trading_rules r, exchange_rate(c.quote_currency, r.margin_currency) x
  where r.account_id = account and r.symbol = '' and x.symbol is not null
$body$;

-- What the margin of an account lets it pay out in a currency, whatever its balance. Null if that isn't known, and `missing` says why.
-- The rest must pass the same two tests as an order. An account without margin gets no row. Like lacking_margin, its plan is made once.
create or replace function withdrawable(account text, unit text) returns table (amount numeric, missing text)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  second_test text := (
    select coalesce(r.margin_check, 'worst') from trading_rules r
    where r.account_id = account and r.symbol = '' and r.margin_currency is not null);
begin
  if second_test is null then
    return;
  end if;
  return query
  select case
           when x.divides is not null then nullif(exchanged(available, valued, x.divides, x.low, x.high, x.drift), 'NaN')
           -- A balance that no instrument converts isn't a part of the equity.
           when available >= 0 then 'Infinity'
           when available < 0 then 0 end,
         coalesce(v.missing, 'a good price of ' || x.symbol)
  from unnest(array['price', second_test]) valued cross join value_account(account, true, null, valued) v
  left join lateral exchange_rate(v.currency, unit, null, valued) x on true,
  lateral (select v.equity - case valued when 'worst' then v.used_maintenance else v.used_margin end as available) test
  -- Without positions and orders, nothing can be closed out.
  where valued = 'price' or (v.is_flat and v.used_margin = 0) is not true
  order by 1 nulls first limit 1;
end
$body$;
