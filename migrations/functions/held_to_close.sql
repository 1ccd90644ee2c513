-- What orders on a side can close at a venue. Of a long spot position, that leaves out fees in the base currency, and with the cash check
-- whatever else the balance lacks. It also leaves out what an earlier close may have sold.
create or replace function held_to_close(account text, traded text, closing_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held numeric := (select coalesce(there, 0) from held_against(account, traded, closing_side, at_venue));
  withheld numeric := (
    select coalesce(sum(quantity), 0) from unsettled_sales(account, traded, closing_side) where has_close_ended and venue = at_venue);
begin
  if closing_side = 'buy' or not exists (select from instrument_terms where symbol = traded and settlement = 'spot') then
    return held - withheld;
  end if;
  return least(held - unbooked_fees_at(account, traded, at_venue), (
    select trunc(coalesce(b.balance, 0) / t.multiplier, 18)
    from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
    where t.symbol = traded and t.settlement = 'spot'
      and exists (select from trading_rules where account_id = account and funds = 'cash'))) - withheld;
end
$body$;
