-- The terms of a symbol as `MoneyTerms`.
create or replace function money_terms(t instrument_terms) returns jsonb language sql stable as $body$
  select jsonb_strip_nulls(jsonb_build_object(
    'baseCurrency', t.base_currency, 'quoteCurrency', t.quote_currency, 'multiplier', trim_scale(t.multiplier)::text,
    'settlement', coalesce(t.settlement, 'none'), 'moneyDecimals', t.money_decimals))
$body$;
