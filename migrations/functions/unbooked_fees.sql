-- What the balance of a long spot position lacks because of fees in the base currency. The position only follows them with the next
-- statement.
create or replace function unbooked_fees(account text, traded text, held_side text) returns numeric
language plpgsql stable as $body$
begin
  return coalesce((
    select greatest(least(coalesce(h.in_sum, 0) - trunc(b.balance / t.multiplier, 18), round(-b.fees / t.multiplier, 18)), 0)
    from instrument_terms t join balances b on b.account_id = account and b.currency = t.base_currency,
    held_against(account, traded, 'sell', null) h
    where t.symbol = traded and t.settlement = 'spot' and held_side = 'buy'), 0);
end
$body$;
