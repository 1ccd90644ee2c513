-- True if the end of an exit's order says nothing about the exit, because that was changed when the order had ended or was being cancelled.
-- Nor does the rejection of prices from before the change. `progress` is that of its group. The planner has this rule in `isSuperseded`.
create or replace function is_superseded_exit(o orders, progress jsonb) returns boolean language sql stable as $body$
  select case when progress #> array['state', 'changes', o.group_role] is null then false else
    substring(o.client_order_id from '\d+$')::numeric <= (progress #>> array['state', 'changes', o.group_role, 'lastOrder'])::numeric
    and (not progress #> array['state', 'changes', o.group_role, 'staying'] ? o.client_order_id
         or o.status = 'REJECTED' and not o.venue_reports ? 'isKnown') end
$body$;
