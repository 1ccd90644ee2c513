-- Returns true if a statement that counts should contain a trade of this account and time.
create or replace function is_in_statement_time(feed text, account text, executed timestamptz) returns boolean language sql stable as $body$
  select exists (
    select from statements s
    where s.source = feed and s.withdrawal is null and executed > s.covers_from and executed <= s.covers_to
      and (s.accounts is null or account = any (s.accounts)))
$body$;
