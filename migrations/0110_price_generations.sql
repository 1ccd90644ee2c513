-- An open snapshot, such as that of a dump, keeps a version of each price for each second. With the symbol alone as the key, each read
-- and each write would pass all of them.

-- Up Migration

alter table margin_prices
  add column generation integer not null default 0,
  add column generation_samples smallint not null default 0,
  drop constraint margin_prices_pkey,
  add constraint margin_prices_pkey primary key (symbol, generation);
comment on table margin_prices is 'The prices at which accounts are valued: one row for each symbol. Read it with stored_price or stored_prices';
comment on column margin_prices.generation is 'It rises after a few samples, which leaves the old versions of the row under other keys';

-- The sampler of 0.6.0 needs the old key. It may be running if this upgrade began at its schema, or if a recent price has no band.
-- The changelog says when to drop the index.
do $$
declare
  -- All migrations of one upgrade have the time of its transaction.
  earlier text[] := array(select name from pgmigrations where run_on <> localtimestamp);
begin
  if '0070_margin' = any (earlier) and '0074_price_bands' <> all (earlier)
    or exists (select from margin_prices where band_until is null and price is not null and sampled_at > now() - interval '1 hour') then
    create unique index margin_prices_symbol on margin_prices (symbol);
  end if;
end
$$;

-- The row of a symbol in margin_prices, with its place and version. There is only one: the order makes the search stop before the
-- versions that a snapshot keeps. The planner doesn't know of those, and might read them all to sort that one row.
create or replace function find_price(traded text) returns table (place tid, version xid, stored margin_prices)
language plpgsql stable rows 1 set enable_sort = off as $body$
begin
  return query select m.ctid, m.xmin, m from margin_prices m where m.symbol = traded order by m.generation desc limit 1;
end
$body$;

-- The row of a symbol in margin_prices.
create or replace function stored_price(traded text) returns setof margin_prices language sql stable as $body$
  select (stored).* from find_price(traded)
$body$;

-- All rows of margin_prices. A scan would read each version that a snapshot keeps, so it jumps from one symbol to the next.
create or replace function stored_prices() returns setof margin_prices
language plpgsql stable rows 100 set enable_sort = off set jit = off as $body$
begin
  return query with recursive found as (
    (select * from margin_prices order by symbol desc, generation desc limit 1)
    union all
    select m.* from found f, lateral (select * from margin_prices where symbol < f.symbol order by symbol desc, generation desc limit 1) m)
  select * from found;
end
$body$;

-- Gives a new row of margin_prices the key of its symbol's row, if there is one, so that the two conflict.
create or replace function keep_one_price() returns trigger language plpgsql set enable_sort = off as $body$
declare
  traded text := new.symbol;
begin
  -- With a row, its lock is enough. A split has that first, and could deadlock on a second one.
  if not exists (select from stored_price(traded)) then
    perform pg_advisory_xact_lock(hashtextextended(traded, 9));
  end if;
  new.generation := coalesce(
    (select generation from margin_prices where symbol = traded order by generation desc limit 1 for update), new.generation);
  return new;
end
$body$;

create trigger margin_prices_keep_one before insert on margin_prices for each row execute function keep_one_price();

-- The price of a symbol, with its band. `price` is null unless it is good. A symbol in `prices`, a result of price_snapshot, is read there.
-- `drift` is the share by which a doubtful price may have moved: its margin rate for each day begun.
-- `is_suspect`: it is doubtful for another reason than its age.
-- `recent_low` and `recent_high` span the prices before and during a doubt. They are null without one, or without earlier prices.
-- `is_kept`: it is not from present trading.
create or replace function symbol_price(traded text, prices jsonb default null)
returns table (price numeric, last_price numeric, low numeric, high numeric, low_mid numeric, high_mid numeric, bid numeric, ask numeric,
               is_doubtful boolean, drift numeric, is_suspect boolean, recent_low numeric, recent_high numeric, read_at timestamptz,
               is_kept boolean)
language sql stable as $body$
  -- The outer query lets the planner leave out the columns that a caller doesn't use.
  select * from (
    select case when is_good then m.price end, m.price,
           least(m.price, case when has_band then m.low end), greatest(m.price, case when has_band then m.high end),
           least(m.price, case when has_band then m.low_mid end), greatest(m.price, case when has_band then m.high_mid end),
           case when has_band then m.bid else m.price end, case when has_band then m.ask else m.price end,
           (is_good and has_band and not is_suspect) is not true,
           coalesce((select t.margin_rate from instrument_terms t where t.symbol = traded), 0.2)
             * (1 + floor(abs(extract(epoch from statement_timestamp() - read_at)) / 86400)),
           is_suspect,
           case when (is_good and has_band and not is_suspect) is not true
             then least((m.history -> 'recent' ->> 'low')::numeric, (m.history -> 'doubted' ->> 'low')::numeric) end,
           case when (is_good and has_band and not is_suspect) is not true
             then greatest((m.history -> 'recent' ->> 'high')::numeric, (m.history -> 'doubted' ->> 'high')::numeric) end,
           read_at, m.kept_from is not null
    from (
      select m.*,
             -- A statement that has waited for a lock sees samples from after its start.
             m.good_until > statement_timestamp() and m.sampled_at < statement_timestamp() + interval '5 s' as is_good,
             m.band_until > statement_timestamp() as has_band,
             -- A halt counts before the next sample has seen it.
             m.is_doubtful and m.source is not null or m.source is distinct from 'operator'
               and (select r.state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = traded) is true as is_suspect,
             coalesce(case when m.price is null then m.unsplit_at end, m.priced_at, m.kept_from, m.sampled_at) as read_at
      from stored_price(traded) m where prices -> traded is null
      offset 0
    ) m
    union all
    select (p ->> 'price')::numeric, (p ->> 'lastPrice')::numeric, (p ->> 'low')::numeric, (p ->> 'high')::numeric,
           (p ->> 'lowMid')::numeric, (p ->> 'highMid')::numeric, (p ->> 'bid')::numeric, (p ->> 'ask')::numeric,
           (p -> 'isDoubtful')::boolean, (p ->> 'drift')::numeric, p ? 'isSuspect', (p ->> 'recentLow')::numeric,
           (p ->> 'recentHigh')::numeric, (p ->> 'readAt')::timestamptz, p ? 'isKept'
    from (select prices -> traded as p) given where p is not null
  ) either
  offset 0
$body$;

-- The present prices of symbols, for valuations that must agree or that assume other prices. Decimals are text.
create or replace function price_snapshot(symbols text[]) returns jsonb language sql stable as $body$
  select coalesce(jsonb_object_agg(symbol, jsonb_build_object(
    'price', trim_scale(price)::text, 'lastPrice', trim_scale(last_price)::text, 'low', trim_scale(low)::text,
    'high', trim_scale(high)::text, 'lowMid', trim_scale(low_mid)::text, 'highMid', trim_scale(high_mid)::text,
    'bid', trim_scale(bid)::text, 'ask', trim_scale(ask)::text, 'isDoubtful', is_doubtful is not false,
    'drift', trim_scale(drift)::text) || jsonb_strip_nulls(jsonb_build_object(
    'isSuspect', nullif(is_suspect, false), 'recentLow', recent_low::text, 'recentHigh', recent_high::text, 'readAt', read_at,
    'isKept', nullif(is_kept, false), 'wideSpread', (select history ->> 'wideSpread' from stored_price(s.symbol))))), '{}')
  from unnest(symbols) s (symbol) left join lateral symbol_price(symbol) on true
$body$;

-- The highest (`direction` 1) or lowest (-1) price of an account's fills since a time, in its present units. Null without any.
-- With `unsplit_drift`, the symbol has no price. The quote from before its split then counts, too, moved by that share. Without such a
-- quote, there is no bound.
create or replace function position_bound(account text, traded text, since timestamptz, direction numeric, unsplit_drift numeric)
returns numeric language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  bound numeric;
  step record;
begin
  if unsplit_drift is not null then
    bound := (select case direction when 1 then unsplit_high else -unsplit_low end from stored_price(traded) where unsplit_at = since);
    if bound is null then
      return null;
    end if;
    bound := bound + abs(bound) * unsplit_drift;
  end if;
  for step in
    -- A venue's clock may be ahead.
    select executed_at, effective_price as price, null::numeric as old_units, null::numeric as new_units from fills
    where account_id = account and executed_at > since and booked_at > since and effective_quantity > 0
      and counted_symbol(account, client_order_id, symbol) = traded
    union all
    select effective_at, null, old_units, new_units from position_adjustments
    where account_id = account and symbol = traded and new_units is not null and effective_at > since
    order by 1, 2 nulls first
  loop
    bound := case when step.price is null then round(round(bound * step.old_units, 36) / step.new_units, 18)
                  else greatest(bound, direction * step.price) end;
  end loop;
  return direction * bound;
end
$body$;
