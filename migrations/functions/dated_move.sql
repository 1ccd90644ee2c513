-- A `position_move` with its time in the books: when a purchase or a claim was stored, or when the close was accepted that has sold.
create or replace function dated_move(move json, change numeric, known_at timestamptz) returns json language sql stable as $body$
  select case when known_at is null then move else (move::jsonb || jsonb_build_object(
    case when change < 0 then 'closeAcceptedAtMs' else 'bookedAtMs' end, extract(epoch from known_at) * 1000))::json end
$body$;
