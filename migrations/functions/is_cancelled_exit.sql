-- True if an exit of a group has ended because a client or an operator has asked for that. A request doesn't count any more once the
-- venue has refused it, the group has begun a cancel of its own, or the exit was set again.
create or replace function is_cancelled_exit(o orders) returns boolean language plpgsql stable as $body$
declare
  is_known boolean := o.venue_reports ? 'isKnown';
  is_requested boolean := false;
  is_refused boolean := false;
  e record;
begin
  if o.group_role not in ('stopLoss', 'takeProfit') or o.cancel_attempt = 0
    or not (o.status = 'CANCELLED' or o.status in ('REJECTED', 'EXPIRED') and not is_known)
  then
    return false;
  end if;
  for e in
    select type, detail from order_events
    where account_id = o.account_id and client_order_id = o.client_order_id
      and type in ('CANCEL_REQUESTED', 'CANCEL_REJECTED', 'CANCELLED')
    order by sequence
  loop
    exit when e.type = 'CANCELLED' and is_requested and not is_refused;
    if e.type = 'CANCEL_REQUESTED' then
      is_requested := e.detail ? 'keyId' or e.detail ? 'repeats' and is_requested;
    end if;
    is_refused := case e.type when 'CANCELLED' then is_refused else e.type = 'CANCEL_REJECTED' and is_known end;
  end loop;
  return is_requested and not is_refused and not exists (
    select from order_groups g where (g.account_id, g.group_id) = (o.account_id, o.group_id) and is_superseded_exit(o, g.progress) offset 0);
end
$body$;
