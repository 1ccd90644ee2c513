-- `up`, `down` or `unknown`. A result expires, so that a venue doesn't stay down because nobody checks it any more.
create or replace function venue_health(is_up boolean, checked_at timestamptz) returns text language sql stable as $body$
  select case when checked_at > now() - interval '1 minute' then case when is_up then 'up' else 'down' end else 'unknown' end
$body$;
