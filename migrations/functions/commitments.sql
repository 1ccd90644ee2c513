-- What may still be filled for an account, as `exposure` counts it, with the highest price that the account may pay for it. A sell pays
-- only if its price is negative. `cost` is null for a market buy whose quote was lost in a restore.
create or replace function commitments(account text)
returns table (client_order_id text, symbol text, side text, quantity numeric, cost numeric) language sql stable as $body$
  select client_order_id, symbol, side, quantity, case when cost is not null or side = 'sell' then greatest(cost, 0) end
  from (
    select o.client_order_id, o.symbol, o.side, o.pending as quantity, greatest(
             coalesce(sign * o.limit_price, greatest(
               sign * o.stop_price, sign * (o.quote_evidence ->> case o.side when 'buy' then 'ask' else 'bid' end)::numeric)),
             case when o.requested_quantity is not null or o.limit_price is null then (
               -- The last replacement that the venue has confirmed, and those that it may still carry out.
               select max(coalesce(sign * r.sent_limit_price, greatest(sign * r.sent_stop_price, sign * r.quote_price)))
               from (
                 select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
                 where r.account_id = account and r.client_order_id = o.client_order_id
                   and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
               ) r
               where r.attempt >= coalesce(r.confirmed, 0)) end) as cost
    from (
      select o.*, greatest(greatest(o.quantity, o.requested_quantity) - o.cumulative_quantity, 0) as pending from orders o
      where o.account_id = account and o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
      union all
      -- Fills that are late.
      select o.*, o.missing_quantity from orders o
      where o.account_id = account and o.missing_quantity is not null
        and o.status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    ) o, lateral (select case o.side when 'buy' then 1 else -1 end as sign) s
    union all
    -- Fills that wait for a decision.
    select null, fill ->> 'symbol', fill ->> 'side', (fill ->> 'quantity')::numeric,
           case fill ->> 'side' when 'buy' then 1 else -1 end * (fill ->> 'price')::numeric
    from (
      select execution::jsonb as fill from parked_executions where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
      -- No condition of a caller may be evaluated on a malformed payload.
      offset 0
    ) waiting
    -- Without it, PostgreSQL would calculate the cost once for each use.
    offset 0
  ) pending
$body$;
