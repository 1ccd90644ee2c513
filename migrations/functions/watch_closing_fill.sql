-- A bust or correction doesn't see a closing order that is being stored at the same time. But a fill of that order locks the same
-- position, and so sees the amendment at its commit. It puts the order on the list of the check if the position is reversed.
create or replace function watch_closing_fill() returns trigger language plpgsql as $body$
begin
  if (select least(sum(held), sum(held) filter (where q.venue = coalesce(new.venue, 'main'))) < 0
      from venue_quantities(new.account_id, counted_symbol(new.account_id, new.client_order_id, new.symbol)) q,
      lateral (select case new.side when 'sell' then q.quantity else -q.quantity end as held) signed) then
    insert into close_out_watches (order_id, account_id)
    select new.id, new.account_id where exists (select from fills where account_id = new.account_id and effective_quantity <> quantity)
    on conflict on constraint close_out_watches_pkey do nothing;
  end if;
  return null;
end
$body$;
