-- What an order can close at a venue: the quantity held against its side, less what other orders on its side may still fill there.
create or replace function closable_quantity(
  account text, traded text, traded_side text, at_venue text, held numeric, other_order text, filled numeric
) returns numeric language plpgsql stable as $body$
declare
  against numeric := case traded_side when 'sell' then held else -held end + filled;
begin
  if against <= 0 then
    return 0;
  end if;
  return greatest(against - (
    select coalesce(sum(pending.quantity), 0)
    from (
      select o.symbol, o.side, o.venue, live_quantity(o) as quantity from orders o
      where o.account_id = account and o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
        and o.client_order_id is distinct from other_order
      union all
      -- Fills that are late.
      select o.symbol, o.side, o.venue, o.missing_quantity from orders o
      where o.account_id = account and o.missing_quantity is not null
        and o.status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    ) pending
    where pending.symbol = traded and pending.side = traded_side and coalesce(pending.venue, 'main') = at_venue), 0);
end
$body$;
