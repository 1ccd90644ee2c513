-- The statement that stores an order waits for the lock on its key, and executions may be parked during that time. In a read
-- committed transaction, each query of a volatile function has its own snapshot, so this function sees them.
create or replace function has_parked_executions(account text, client_order text) returns boolean language plpgsql volatile as $body$
begin
  return exists (
    select from parked_executions as p where p.account_id = account and p.client_order_id = client_order
  );
end
$body$;
