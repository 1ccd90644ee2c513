-- True if a fill counts at a price that it can't have had, and that nobody has accepted. src/domain/fill-prices.ts decides.
create or replace function is_impossible_fill(feed text, execution text) returns boolean language sql stable as $body$
  select exists (select from impossible_fills where source = feed and execution_id = execution and accepted_at is null)
$body$;
