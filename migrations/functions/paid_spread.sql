-- What one unit loses to the spread as soon as it is traded, in a case of value_account.
create or replace function paid_spread(valued text, spread numeric) returns numeric language sql immutable as $body$
  select case valued when 'worst' then coalesce(spread, 0) * 0.5 when 'strict' then coalesce(spread, 0) else 0 end
$body$;
