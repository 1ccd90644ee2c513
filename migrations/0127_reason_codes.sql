-- Reasons for attention are stored as codes, and so is an operator's end of an order.
-- The values of orders.attention and orders.further_attention go into orders.reasons. A sentence without a code stays, after 'text:'.
-- This reads orders and order_groups once each, and rewrites only the rows that have a reason or an operator's end.

-- Up Migration

create function code_of_reason(sentence text) returns text language sql immutable strict as $body$
  select coalesce(
    (select code from (values
      ('unacknowledged', 'the venue has not acknowledged the order'),
      ('silent', 'the venue does not answer questions about the order'),
      ('contradictory', 'the venue rejected the order after it had acknowledged it'),
      ('reopened', 'the order had ended, but the venue may still work it'),
      ('uncancellable', 'the venue has rejected more than one cancel'),
      ('cancel_unanswered', 'the venue did not answer repeated cancels in time'),
      ('fills_missing', 'the venue has filled the order, but fills are missing'),
      ('overfilled', 'more was filled than ordered'),
      ('set_aside', 'a report of the venue about the order was set aside'),
      ('two_sources', 'two sources have acknowledged the order, so it may trade twice'),
      ('copied_fill', 'two sources have reported the same fill, so it counts twice'),
      ('old_report', 'a report is older than the order, and may belong to an earlier one with this id'),
      ('may_be_live', 'the order has ended with an old report, and may still be live at the venue'),
      ('misdated', 'a fill is dated far in the future'),
      ('impossible_price', 'a fill has an impossible price, so the account can only reduce and pays nothing out'),
      ('uncovered', 'the venue has carried out a replacement late, and the account can go short'),
      ('stopped', 'the workflow of the order has stopped, and its fills wait'),
      ('overdue', 'the order is overdue, and its workflow does not go on'),
      ('exit_missing', 'an exit of the order group has ended, and the position is still open'),
      ('stop_missing', 'the stop loss of the order group does not work at the venue'),
      ('stop_unworkable', 'the stop loss of the order group cannot protect its position at these prices'),
      ('stop_stuck', 'the trailing stop of the order group does not follow the market'),
      ('stop_unfunded', 'the account cannot pay for the stop loss of the order group'),
      ('unprotected', 'the stops that the venue has confirmed do not cover the position of the order group'),
      ('overclosed', 'the exits of the order group have closed more than its position'),
      ('total_unknown', 'the venue does not say how much it has filled of an order of the group'),
      ('group_outdated', 'the order group was cancelled because of a split or a symbol change'),
      ('group_incomplete', 'the order group was cancelled because a recovery may have missed some of its orders'),
      ('stop_cancelled', 'a close-out has cancelled the stop loss, and the position is still open'),
      ('close_out_overclosed', 'after a bust or correction, the close-out has closed more than the position'),
      ('close_unfinished', 'the venue has not finished the order that closes the position, which has no stop meanwhile'),
      ('check_differs', 'the venue states a fill or an end of the order that is not booked'),
      ('check_surplus', 'more is booked than the venue states as filled'),
      ('check_unknown', 'the venue does not know the open order'),
      ('check_replaced', 'the venue calls the replaced order cancelled, but may mean its predecessor')
     ) known (code, meaning) where meaning = sentence),
    'surprise:' || part[3] || ':' || part[1] || ':' || part[2],
    'text:' || sentence)
  from regexp_match(sentence, '^([A-Z_]+) (.*) arrived when the order was ([A-Z_]+)$') part
$body$;

-- A new column would have no statistics, and PostgreSQL would expect reasons on every order.
alter table orders rename column further_attention to reasons;

update orders
set reasons = array(select code_of_reason(sentence) from unnest(attention || reasons) with ordinality r (sentence, place) order by place)
where attention is not null;

alter table orders drop column attention;

comment on column orders.reasons is 'Why an operator should look at the order, as codes: see src/domain/attention.ts';

update orders set venue_reports = jsonb_set(venue_reports, '{ends,CANCELLED,isByOperator}', 'true')
where venue_reports #>> '{ends,CANCELLED,reason}' = 'ended by an operator without a confirmation of the venue';

update order_groups
set progress = jsonb_set_lax(
  progress || jsonb_build_object('attention', array(
    select code_of_reason(sentence) from jsonb_array_elements_text(progress -> 'attention') with ordinality r (sentence, place) order by place)),
  '{state,interruption}', to_jsonb(code_of_reason(progress #>> '{state,interruption}')), false, 'return_target')
where progress -> 'attention' <> '[]' or progress -> 'state' ? 'interruption';

comment on column order_groups.progress is 'The detail of the latest GROUP_CHANGED event, without its revision, and with codes as its reasons';

update order_checks set difference = difference || jsonb_build_object('reason', code_of_reason(difference ->> 'reason'))
where difference ->> 'reason' is not null;

drop function code_of_reason;

-- The missing fills that will make a position at a venue smaller, in today's symbol and units. `exit_of` is the bracket of an exit.
create or replace function announced_fills(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, client_order_id text, exit_of text, has_attention boolean, quantity numeric) language sql stable as $body$
  select o.id, o.client_order_id, case when o.group_role in ('stopLoss', 'takeProfit') then o.group_id end,
         'fills_missing' = any (o.reasons),
         counted_quantity(account, o.client_order_id, o.symbol, o.missing_quantity, o.accepted_at, greatest(
           (o.venue_reports #>> '{ends,CANCELLED,at}')::timestamptz, (o.venue_reports #>> '{ends,EXPIRED,at}')::timestamptz,
           (o.venue_reports #>> '{answers,FILLED,at}')::timestamptz))
  from (select * from orders where account_id = account and missing_quantity is not null offset 0) o
  where o.side <> held_side and coalesce(o.venue, 'main') = at_venue and counted_symbol(account, o.client_order_id, o.symbol) = traded
$body$;

-- The orders of closes that have ended without a total, and what each may have filled beyond its booked fills, in today's units.
-- The conditions are those of isUnfinished: an answer to a status request settles an order, and so does an operator's end.
create or replace function unsettled_sales(account text, traded text, closing_side text)
returns table (close_id text, has_close_ended boolean, client_order_id text, venue text, quantity numeric)
language plpgsql stable rows 1 as $body$
#variable_conflict use_column
begin
  return query
  select c.close_id, c.status <> 'OPEN', o.client_order_id, coalesce(o.venue, 'main'),
         counted_quantity(account, o.client_order_id, o.symbol, o.quantity - o.cumulative_quantity, o.accepted_at, o.updated_at)
  from position_closes c, unnest(c.sales) s (id),
  lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
  where c.account_id = account and c.side = closing_side and (c.status = 'OPEN' or c.is_overdue and not c.is_settled)
    and o.status in ('CANCELLED', 'EXPIRED') and o.quantity > o.cumulative_quantity and not o.venue_reports ? 'filledQuantity'
    and coalesce(o.venue_reports -> 'answers', '{}') - 'LIVE' = '{}'
    and o.venue_reports #> '{ends,CANCELLED,isByOperator}' is null
    -- Tekil gives this time to the end of an order that it never sent.
    and (o.venue_reports ? 'isKnown' or o.venue_reports @? '$.ends.*.at ? (@ != "1970-01-01T00:00:00Z")')
    and counted_symbol(account, o.client_order_id, o.symbol) = traded;
end
$body$;
