-- A bust or correction can turn a later closing order into one that opens a position, or bring back a position whose stops were
-- cancelled. It puts those closing orders on the list of the check, and renews each watch that the check has judged, or may be
-- judging, by the fill as it was.
create or replace function watch_amended_fill() returns trigger language plpgsql as $body$
begin
  insert into close_out_watches as w (order_id, account_id)
  select o.id, o.account_id from (
    select id, account_id, client_order_id, symbol, side, closes_out, group_role from orders
    where account_id = new.account_id and closes_out and status <> 'REJECTED' and accepted_at >= least(new.executed_at, new.booked_at)
    union
    select o.id, o.account_id, o.client_order_id, o.symbol, o.side, o.closes_out, o.group_role from close_out_watches s, orders o
    where s.account_id = new.account_id and (s.state <> 'settled' or s.since >= new.booked_at) and o.id = s.order_id) o
  -- Harmful is a move of the position in the direction of a closing order or an entry, and against that of a stop.
  where ((o.side = new.side) = (new.effective_quantity > old.effective_quantity)) = (o.closes_out or (o.group_role = 'entry') is true)
    and counted_symbol(o.account_id, o.client_order_id, o.symbol) = counted_symbol(new.account_id, new.client_order_id, new.symbol)
  order by 1
  on conflict on constraint close_out_watches_pkey do update
  set state = case w.state when 'settled' then 'watched' else w.state end, since = excluded.since;
  return null;
end
$body$;
