-- Events are numbered in the sequence of their booking.

-- Up Migration

-- Earlier rows stay null, so the table isn't rewritten. The default also covers what the processes of version 0.8.0 insert.
alter table order_events add column inserted_at timestamptz;
alter table order_events alter column inserted_at set default clock_timestamp();

comment on column order_events.inserted_at is 'Decides the number. Unlike recorded_at, it is taken under the locks of the order and its position';

-- Gives numbers to events whose transactions have committed. Does nothing while another connection is doing it. The events of
-- an order keep their sequence; otherwise the numbers follow the time of insertion, which keeps those of a position in sequence.
-- A number that was published is never given to another event, although PostgreSQL may have forgotten the first one.
-- If that one is recorded again, it gets its number back.
create or replace function number_events(max_events integer) returns void language plpgsql volatile
set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set jit = off as $body$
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
  with oldest as materialized (
    select account_id, client_order_id, max(sequence) as last_sequence
    from (select * from order_events where number is null order by coalesce(inserted_at, recorded_at) limit max_events) e
    group by account_id, client_order_id
  ), unnumbered as materialized (
    select address, account_id, client_order_id, sequence, coalesce(inserted_at, recorded_at) as inserted_at,
           case when has_forgotten then published_number(account_id, client_order_id, type, detail) end as published
    -- If the clock was put back, an order's earlier events aren't among the oldest.
    from oldest o, lateral (
      select ctid as address, sequence, type, detail, inserted_at, recorded_at from order_events
      where number is null and account_id = o.account_id and client_order_id = o.client_order_id and sequence <= o.last_sequence
      order by sequence limit max_events) e
  ), timed as (
    select address, account_id, client_order_id, sequence,
           max(inserted_at) over (partition by account_id, client_order_id order by sequence) as time,
           case when row_number() over (partition by published order by sequence) = 1 then published end as published
    from unnumbered
  )
  update order_events e
  set number = coalesce(published, latest + place)
  from (
    select address, published,
           row_number() over (partition by published order by time, account_id, client_order_id, sequence) as place
    from timed
  ) placed
  where e.ctid = placed.address;
end
$body$;
