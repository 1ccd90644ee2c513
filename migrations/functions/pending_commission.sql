-- What the commission of an order grows by if a further quantity is filled at a price. Null without terms.
create or replace function pending_commission(terms jsonb, filled numeric, quantity numeric, price numeric) returns numeric
language sql immutable as $body$
  select commission_of(terms, filled + quantity, (filled + quantity) * commission_rate(terms, price))
         - commission_of(terms, filled, filled * commission_rate(terms, price))
$body$;
