-- Gives each pair of currencies that lacks one a converting instrument. An import stores the multipliers after the instruments, so a
-- choice is made again until its transaction ends.
create or replace function choose_currency_pairs() returns trigger language plpgsql as $body$
begin
  delete from currency_pairs p
  where p.chosen_at = now() or not exists (
    select from instruments i where (i.symbol, i.base_currency, i.quote_currency) = (p.symbol, p.base_currency, p.quote_currency));
  insert into currency_pairs (symbol, base_currency, quote_currency, chosen_at)
  select symbol, i.base_currency, i.quote_currency, now() from instruments i
  where i.base_currency <> i.quote_currency and not exists (select from currency_pairs p where p.symbol = i.symbol)
  -- A currency future has the same currencies as its pair.
  order by exists (select from instrument_terms t where t.symbol = i.symbol and t.multiplier <> 1), i.symbol
  on conflict do nothing;
  return null;
end
$body$;
