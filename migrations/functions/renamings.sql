-- The symbol changes that were booked for an account.
create or replace function renamings(account text)
returns table (id text, symbol text, new_symbol text, effective_at timestamptz) language sql stable as $body$
  select id, symbol, terms ->> 'newSymbol', effective_at from adjustments
  where account_id = account and kind = 'RENAMING' and (decision ->> 'isBooked')::boolean
$body$;
