-- Returns true if a movement is compared by an id: as the fee of a fill, or because a cash row has its id or that of its fill.
create or replace function is_named_movement(feed text, account text, unit text, of_kind text, movement text, execution text)
returns boolean language plpgsql stable as $body$
begin
  return of_kind = 'FEE' and execution is not null or exists (
    select from statement_amounts a
    where a.subject in (money_subject(feed, account, unit, jsonb_build_object('kind', of_kind, 'movementId', movement)),
                        money_subject(feed, account, unit, jsonb_build_object('kind', of_kind, 'movementId', execution)))
      and (select s.withdrawal is null from statements s where s.id = a.statement_id));
end
$body$;
