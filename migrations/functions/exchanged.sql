-- What an account has (positive) or owes (negative), converted at a row of exchange_rate: in the case `best` at the end that favours the
-- account, and otherwise at the other one. NaN if it isn't known; at best, such a debt is worth nothing.
create or replace function exchanged(amount numeric, valued text, divides boolean, low numeric, high numeric, drift numeric)
returns numeric language plpgsql immutable as $body$
declare
  price numeric := case when ((amount > 0) = (valued = 'best')) = divides then low else high end;
begin
  return case when valued = 'best' and amount < 0 and price is null then 0
              when drift is null then converted(amount, price, divides)
              when valued <> 'best' then converted(amount, price, divides) * case when amount > 0 then 1 - drift else 1 end
              else converted(amount, price, divides) * greatest(1 + sign(amount) * drift, 0) end;
end
$body$;
