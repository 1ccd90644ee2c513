-- True if somebody has chosen margin, the cash check or the plan `unchecked` in an account's own rule, which is null if it has none.
create or replace function has_terms(own trading_rules) returns boolean language sql immutable as $body$
  select (own.margin_currency is not null or own.funds is not null or own.plan = 'unchecked') is true
$body$;
