-- The movements that an amount of a statement stands for: those with its id, those of its fill, or the rest of its day.
create or replace function compared_movements(feed text, account text, unit text, about jsonb)
returns setof current_movements language plpgsql stable as $body$
declare
  of_kind text := about ->> 'kind';
begin
  if about ? 'from' then
    return query
      select * from current_movements m
      where m.source = feed and m.occurred_at >= (about ->> 'from')::timestamptz and m.occurred_at < (about ->> 'to')::timestamptz
        and (m.account_id, m.kind, m.currency) = (account, of_kind, unit)
        and not is_named_movement(feed, account, unit, of_kind, m.movement_id, m.execution_id);
    return;
  end if;
  return query
    select * from current_movements m
    where about ? 'movementId'
      and (m.account_id, m.source, m.kind, m.movement_id, m.currency) = (account, feed, of_kind, about ->> 'movementId', unit)
    union
    select * from (select * from current_movements
                   where source = feed and execution_id = coalesce(about ->> 'executionId', about ->> 'movementId') offset 0) m
    where (m.account_id, m.kind, m.currency) = (account, of_kind, unit);
end
$body$;
