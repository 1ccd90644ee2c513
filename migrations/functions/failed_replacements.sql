-- How many replacements like this one, of the quantity or of prices, were rejected or not sent since the venue last confirmed such a one.
create or replace function failed_replacements(latest order_replacements) returns integer language plpgsql stable as $body$
begin
  return (
    select count(*) from (
      select status, attempt, max(attempt) filter (where status = 'REPLACED') over () as confirmed from order_replacements
      where account_id = latest.account_id and client_order_id = latest.client_order_id and (quantity is null) = (latest.quantity is null)
    ) r
    where status in ('REJECTED', 'UNSENT') and attempt > coalesce(confirmed, 0));
end
$body$;
