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
