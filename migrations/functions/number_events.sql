-- Gives numbers to events whose transactions have committed. Does nothing while another connection is doing it. The events of
-- an order keep their sequence; otherwise the numbers follow the time. A number that was published is never given again, although
-- PostgreSQL may have forgotten its event.
create or replace function number_events(max_events integer) returns void language plpgsql volatile as $body$
declare
  latest bigint;
begin
  if not pg_try_advisory_xact_lock(hashtextextended('event numbers', 4)) then
    return;
  end if;
  select greatest((select max(number) from order_events where number is not null), last_number) into latest
  from event_publication where recovery_from is null;
  if latest is null then
    return;
  end if;
  update order_events e
  set number = latest + place
  from (
    select account_id, client_order_id, sequence,
           row_number() over (order by time, account_id, client_order_id, sequence) as place
    from (
      select account_id, client_order_id, sequence,
             max(recorded_at) over (partition by account_id, client_order_id order by sequence) as time
      from (
        select account_id, client_order_id, sequence, recorded_at from order_events
        where number is null order by account_id, client_order_id, sequence limit max_events
      ) unnumbered
    ) timed
  ) placed
  where e.account_id = placed.account_id and e.client_order_id = placed.client_order_id
    and e.sequence = placed.sequence;
end
$body$;
