-- `positions.settled` of a new position. It reads the terms after it has the lock of `lockTerms`, so the position either gets
-- changed terms or is restated.
create or replace function nothing_settled(traded text) returns jsonb language plpgsql volatile as $body$
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('instrument terms', 2));
  return (select jsonb_build_object('terms', money_terms(t)) || '{"fills": {}, "history": {}}' from instrument_terms t where symbol = traded);
end
$body$;
