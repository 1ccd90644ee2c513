-- The key of an amount in statement_amounts and statement_differences.
create or replace function money_subject(feed text, account text, unit text, about jsonb) returns text language sql stable as $body$
  select concat_ws(' ', 'money', account, unit, about::text, feed)
$body$;
