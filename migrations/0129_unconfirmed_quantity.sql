-- One definition of what an ended order may still have filled. It is calculated from the order's row, so no row changes.

-- Up Migration

-- What an order that has ended without a total may have filled beyond its booked fills, because a fill can arrive after a cancel.
-- A total settles that. So does an answer to a status request or an operator's end, unless the venue has called the order live since.
create or replace function unconfirmed_quantity(o orders) returns numeric language sql stable parallel safe as $body$
  select case
    when o.status not in ('CANCELLED', 'EXPIRED') or o.venue_reports ? 'filledQuantity' then 0
    -- Tekil gives this time to the end of an order that it never sent.
    when not o.venue_reports ? 'isKnown' and o.venue_reports ? 'ends'
      and not o.venue_reports @? '$.ends.*.at ? (@ != "1970-01-01T00:00:00Z")' then 0
    when greatest(
      (o.venue_reports #>> '{answers,CANCELLED,at}')::timestamptz, (o.venue_reports #>> '{answers,EXPIRED,at}')::timestamptz,
      (o.venue_reports #>> '{answers,FILLED,at}')::timestamptz, (o.venue_reports #>> '{answers,REJECTED,at}')::timestamptz,
      case when o.venue_reports #> '{ends,CANCELLED}' ? 'isByOperator' then (o.venue_reports #>> '{ends,CANCELLED,at}')::timestamptz end
    ) >= coalesce((o.venue_reports #>> '{answers,LIVE,at}')::timestamptz, '-infinity') then 0
    else greatest(greatest(o.quantity, o.requested_quantity) - o.cumulative_quantity, 0) end
$body$;

-- The unconfirmed quantity of an order in today's units, after any split.
create or replace function counted_unconfirmed(o orders) returns numeric language sql stable as $body$
  select case when unconfirmed_quantity(o) = 0 then 0
    else counted_quantity(o.account_id, o.client_order_id, o.symbol, unconfirmed_quantity(o), o.accepted_at, o.updated_at) end
$body$;

-- The orders of closes that have ended without a total, and what each may have filled beyond its booked fills, in today's units.
create or replace function unsettled_sales(account text, traded text, closing_side text)
returns table (close_id text, has_close_ended boolean, client_order_id text, venue text, quantity numeric)
language plpgsql stable rows 1 as $body$
#variable_conflict use_column
begin
  return query
  select c.close_id, c.status <> 'OPEN', o.client_order_id, coalesce(o.venue, 'main'), counted_unconfirmed(o)
  from position_closes c, unnest(c.sales) s (id),
  lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
  where c.account_id = account and c.side = closing_side and (c.status = 'OPEN' or c.is_overdue and not c.is_settled)
    and unconfirmed_quantity(o) > 0
    and counted_symbol(account, o.client_order_id, o.symbol) = traded;
end
$body$;
