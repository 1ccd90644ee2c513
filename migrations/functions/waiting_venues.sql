-- The venues at which a close leaves the stops alone, and reserves nothing yet. A round of 0.8.0 ends that by setting has_begun, so a
-- close also goes on if only workers of that release run.
create or replace function waiting_venues(c position_closes) returns text[] language sql immutable as $body$
  select case when c.has_begun then '{}' else coalesce(c.waits_at, c.stop_venues) end
$body$;
