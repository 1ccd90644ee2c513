-- A corrected statement also replaces the first trades of the old one, if they have no execution id.

-- Up Migration

-- Returns true if a trade has no execution id and is among the first of its statement, and a later statement has a trade of its time.
create or replace function begin_with_same_time(trade text, executed timestamptz, earlier bigint, later bigint)
returns boolean language sql stable as $body$
  select exists (select from content_trades where execution_id = trade and statement_id = earlier and not is_cancellation)
    and not exists (select from content_trades where statement_id = earlier and executed_at < executed and not is_cancellation)
    -- Finds a row without an id at once, even if the times are dates and thousands of trades have the same.
    and (exists (select from content_trades where statement_id = later and executed_at = executed)
         or exists (select from statement_trades where statement_id = later and executed_at = executed))
$body$;

-- Compares trades and positions of a source with what counts of its statements. The kind is null if both sides agree. A trade that is
-- missing here can be booked under another source, as happens if the source of a statement is mistyped; `ours` then names it.
create or replace function compare_statements(feed text, ids text[], accounts text[], symbols text[])
returns table (
  subject text, kind text, execution_id text, account_id text, client_order_id text, symbol text, theirs jsonb, ours jsonb
) language sql stable as $body$
  with recursive sources (source) as (
    (select f.source from fills f order by f.source limit 1)
    union all
    select (select f.source from fills f where f.source > s.source order by f.source limit 1)
    from sources s where s.source is not null
  ), others as materialized (select array_agg(source) as names from sources where source <> feed)
  select 'trade ' || wanted.id,
         case
           when f.execution_id is null then case when not s.busted then 'MISSING_HERE' end
           when s.execution_id is null then
             case when f.effective_quantity > 0 and is_in_statement_time(feed, f.account_id, f.executed_at)
               then 'MISSING_THERE' end
           when s.busted then case when f.effective_quantity > 0 then 'BUSTED_THERE' end
           when (s.symbol, s.side, s.quantity, s.price, coalesce(s.account_id, f.account_id))
             <> (f.symbol, f.side, f.effective_quantity, f.effective_price, f.account_id) then 'DIFFERENT'
           -- A broker may name the order by its own id.
           when s.client_order_id <> f.client_order_id and not exists (
             select from orders o
             where o.account_id = f.account_id and o.client_order_id = f.client_order_id
               and o.venue_order_id = s.client_order_id) then 'DIFFERENT'
         end,
         wanted.id, coalesce(f.account_id, s.account_id), coalesce(f.client_order_id, s.client_order_id),
         coalesce(f.symbol, s.symbol),
         case when s.execution_id is not null then jsonb_strip_nulls(jsonb_build_object(
           'accountId', s.account_id, 'clientOrderId', s.client_order_id, 'symbol', s.symbol, 'side', s.side,
           'quantity', trim_scale(s.quantity)::text, 'price', trim_scale(s.price)::text, 'busted', s.busted,
           'executedAt', to_char(s.executed_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'))) end,
         case
           when f.execution_id is not null then fill_as_json(f)
           when s.execution_id is not null then (
             select fill_as_json(e) || jsonb_build_object('source', e.source)
             from others, fills e
             where e.source = any (others.names) and e.execution_id = wanted.id
               and (e.symbol, e.side, e.quantity, e.price) = (s.symbol, s.side, s.quantity, s.price)
             limit 1)
         end
  from (select distinct unnest(ids) as id) wanted
  left join fills f on f.source = feed and f.execution_id = wanted.id
  left join lateral (
    select t.*, st.imported_at, st.covers_to from statement_trades t join statements st on st.id = t.statement_id
    where t.source = feed and t.execution_id = wanted.id and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) t on true
  left join lateral (
    select t.* where not exists (
      -- A later statement about the same time doesn't have the trade any more.
      select from statements l
      where l.source = feed and l.withdrawal is null and (l.imported_at, l.id) > (t.imported_at, t.statement_id)
        and (t.executed_at > l.covers_from and t.executed_at <= l.covers_to
             -- A period excludes its start, but a corrected statement can start at its own first trade. One that ends later
             -- continues the earlier statement instead.
             or t.executed_at = l.covers_from and l.covers_to <= t.covers_to
                and begin_with_same_time(t.execution_id, t.executed_at, t.statement_id, l.id))
        and (l.accounts is null or coalesce(t.account_id, f.account_id) = any (l.accounts)))
  ) s on t.execution_id is not null
  union all
  select 'position ' || account || ' ' || traded, case when p.quantity <> booked then 'POSITION' end,
         null, account, null, traded,
         jsonb_build_object('quantity', trim_scale(p.quantity)::text),
         jsonb_build_object('quantity', trim_scale(booked)::text)
  from unnest(accounts, symbols) as wanted (account, traded)
  left join lateral (
    select sp.* from statement_positions sp join statements st on st.id = sp.statement_id
    where sp.source = feed and sp.account_id = account and sp.symbol = traded and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) p on true
  left join lateral (
    select coalesce(sum(case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end), 0) as booked
    from fills f
    where f.source = feed and f.account_id = account and f.symbol = traded and f.executed_at <= p.at
  ) fills on true
$body$;
