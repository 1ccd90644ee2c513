-- The open orders of an account that together can only reduce its positions, in sum and at their venues. Fills that are on their way
-- count first. Then each order is taken, stops first and then the oldest, if enough is left for it. The exits of groups are always taken:
-- a group keeps them within its position, although one is larger for a moment after a fill of the other.
create or replace function reducing_orders(account text) returns setof bigint language plpgsql stable as $body$
declare
  c record;
  used_in_sum numeric;
  used_at jsonb;
  used_there numeric;
begin
  for c in
    with committed as materialized (select order_id, is_open, symbol, side, venue, quantity from commitments(account)),
    held as materialized (
      select p.*, h.* from (select distinct symbol, side, venue from committed) p, held_against(account, p.symbol, p.side, p.venue) h)
    select o.id, (o.group_role in ('stopLoss', 'takeProfit')) is true as is_exit, k.venue, k.quantity, held.in_sum, held.there,
           row_number() over (partition by k.symbol, k.side order by o.id is not null, o.stop_price is null, o.id) as place
    from committed k join held using (symbol, side, venue)
    left join orders o on o.id = k.order_id and o.side = k.side and k.is_open
    where held.in_sum > 0
    order by k.symbol, k.side, place
  loop
    if c.place = 1 then
      used_in_sum := 0;
      used_at := '{}';
    end if;
    used_there := coalesce((used_at ->> c.venue)::numeric, 0) + c.quantity;
    if c.id is null or c.is_exit or used_in_sum + c.quantity <= c.in_sum and used_there <= c.there then
      used_in_sum := used_in_sum + c.quantity;
      used_at := used_at || jsonb_build_object(c.venue, used_there);
      if c.id is not null then
        return next c.id;
      end if;
    end if;
  end loop;
end
$body$;
