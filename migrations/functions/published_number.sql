-- The number under which an event was published before a restore, unless another event has it by now. Null if there is none.
create or replace function published_number(account text, client_order text, event_type text, detail jsonb)
returns bigint language plpgsql stable as $body$
declare
  wanted jsonb := event_identity(event_type, detail);
begin
  return (
    select min(f.number) from forgotten_events f
    where f.account_id = account and f.client_order_id = client_order and f.identity = wanted
      and not exists (select from order_events e where e.number = f.number));
end
$body$;
