-- A new position gets the terms of its symbol in the statement that creates it.

-- Up Migration

-- The terms of a symbol as `MoneyTerms`.
create or replace function money_terms(t instrument_terms) returns jsonb language sql stable as $body$
  select jsonb_strip_nulls(jsonb_build_object(
    'baseCurrency', t.base_currency, 'quoteCurrency', t.quote_currency, 'multiplier', trim_scale(t.multiplier)::text,
    'settlement', coalesce(t.settlement, 'none'), 'moneyDecimals', t.money_decimals))
$body$;

-- `positions.settled` of a new position. It reads the terms after it has the lock of `lockTerms`, so the position either gets
-- changed terms or is restated.
create or replace function nothing_settled(traded text) returns jsonb language plpgsql volatile as $body$
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('instrument terms', 2));
  return (select jsonb_build_object('terms', money_terms(t)) || '{"fills": {}, "history": {}}' from instrument_terms t where symbol = traded);
end
$body$;
