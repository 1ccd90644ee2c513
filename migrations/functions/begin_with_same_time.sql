-- Returns true if a trade has no execution id and is among the first of its statement, and a later statement has a trade of its time.
create or replace function begin_with_same_time(trade text, executed timestamptz, earlier bigint, later bigint)
returns boolean language sql stable as $body$
  select exists (select from content_trades where execution_id = trade and statement_id = earlier and not is_cancellation)
    and not exists (select from content_trades where statement_id = earlier and executed_at < executed and not is_cancellation)
    -- Finds a row without an id at once, even if the times are dates and thousands of trades have the same.
    and (exists (select from content_trades where statement_id = later and executed_at = executed)
         or exists (select from statement_trades where statement_id = later and executed_at = executed))
$body$;
