-- The commission of an order whose fills add up to `quantity`, and at their rates to `amount`. It is rounded once, ties to even.
create or replace function commission_of(terms jsonb, quantity numeric, amount numeric) returns numeric
language plpgsql immutable strict as $body$
declare
  decimals integer := terms ->> 'decimals';
  exact numeric := case when quantity > 0 then greatest(amount, (terms ->> 'minimum')::numeric) else 0 end;
begin
  return case when exact * 10::numeric ^ decimals % 2 = 0.5 then trunc(exact, decimals) else round(exact, decimals) end;
end
$body$;
