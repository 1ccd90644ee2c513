-- Gives numbers to events whose transactions have committed. Does nothing while another connection is doing it. The events of
-- an order keep their sequence; otherwise the numbers follow the time. A number that was published is never given to another event,
-- although PostgreSQL may have forgotten the first one. If that one is recorded again, it gets its number back.
create or replace function number_events(max_events integer) returns void language plpgsql volatile as $body$
declare
  latest bigint;
  has_forgotten boolean;
begin
  if not pg_try_advisory_xact_lock(hashtextextended('event numbers', 4)) then
    return;
  end if;
  select greatest((select max(number) from order_events where number is not null), last_number) into latest
  from event_publication where recovery_from is null;
  if latest is null then
    return;
  end if;
  has_forgotten := exists (select from forgotten_events);
  with unnumbered as materialized (
    select account_id, client_order_id, sequence, recorded_at,
           case when has_forgotten then published_number(account_id, client_order_id, type, detail) end as published
    from (select * from order_events where number is null order by account_id, client_order_id, sequence limit max_events) e
  ), timed as (
    select account_id, client_order_id, sequence,
           max(recorded_at) over (partition by account_id, client_order_id order by sequence) as time,
           case when row_number() over (partition by published order by sequence) = 1 then published end as published
    from unnumbered
  )
  update order_events e
  set number = coalesce(published, latest + place)
  from (
    select account_id, client_order_id, sequence, published,
           row_number() over (partition by published order by time, account_id, client_order_id, sequence) as place
    from timed
  ) placed
  where e.account_id = placed.account_id and e.client_order_id = placed.client_order_id
    and e.sequence = placed.sequence;
end
$body$;
