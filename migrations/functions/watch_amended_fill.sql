-- A bust or correction can turn a later closing order into one that opens a position. That of a closing order's own fill brings back a
-- position whose stops were cancelled. Either is put on the list of the check.
create or replace function watch_amended_fill() returns trigger language plpgsql as $body$
begin
  insert into close_out_watches as w (order_id, account_id)
  select o.id, o.account_id from orders o
  where o.account_id = new.account_id and o.closes_out and o.status <> 'REJECTED'
    and o.accepted_at >= least(new.executed_at, new.booked_at)
    and (o.side = new.side) = (new.effective_quantity > old.effective_quantity)
    and counted_symbol(o.account_id, o.client_order_id, o.symbol) = counted_symbol(new.account_id, new.client_order_id, new.symbol)
  union
  select s.order_id, s.account_id from orders o, close_out_watches s, orders stop
  where (o.account_id, o.client_order_id) = (new.account_id, new.client_order_id) and o.closes_out
    and s.account_id = o.account_id and s.since >= o.accepted_at and stop.id = s.order_id and stop.symbol = o.symbol
  order by 1
  on conflict on constraint close_out_watches_pkey do update set state = 'watched', since = excluded.since where w.state <> 'raised';
  return null;
end
$body$;
