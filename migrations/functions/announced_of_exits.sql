-- The missing fills of the exits of a position. Once a bracket has ended for good, they count only while their order has attention.
-- held_for_exits contains them. They are listed by bracket, because position_history needs each one's part.
create or replace function announced_of_exits(account text, traded text, held_side text, at_venue text)
returns table (group_id text, quantity numeric) language plpgsql stable rows 1 set plan_cache_mode = force_generic_plan as $body$
begin
  return query
  select a.exit_of, a.quantity from announced_fills(account, traded, held_side, at_venue) a
  where a.exit_of is not null
    and (a.has_attention or exists (select from watched_brackets() g where g.account_id = account and g.group_id = a.exit_of offset 0));
end
$body$;
