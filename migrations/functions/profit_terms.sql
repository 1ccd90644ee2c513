-- The `ProfitTerms` of a position. With `is_booking`, they have the present `conversion` into the account's currency, unless a fill needs
-- none or converts at its own price. A price that is in doubt converts nothing.
create or replace function profit_terms(account text, traded text, is_booking boolean) returns jsonb language plpgsql stable as $body$
declare
  terms record;
  conversion jsonb;
begin
  select coalesce(t.multiplier, 1) as multiplier, coalesce(i.quote_currency, t.quote_currency) as quote,
         coalesce(i.base_currency, t.base_currency) as base,
         (select r.margin_currency from trading_rules r where r.account_id = account and r.symbol = '') as own
  into terms
  from (select) one left join instrument_terms t on t.symbol = traded left join instruments i on i.symbol = traded;
  if is_booking and terms.own not in (terms.quote, terms.base) then
    select jsonb_build_object('from', terms.quote, 'into', terms.own, 'price', trim_scale(x.price)::text, 'divides', x.divides)
    into conversion
    from exchange_rate(terms.quote, terms.own) x, symbol_price(x.symbol) p
    where x.price is not null and p.is_suspect is not true;
  end if;
  return jsonb_strip_nulls(jsonb_build_object(
    'multiplier', trim_scale(terms.multiplier)::text, 'currency', terms.quote, 'baseCurrency', terms.base,
    'accountCurrency', terms.own, 'conversion', conversion));
end
$body$;
