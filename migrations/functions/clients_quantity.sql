-- The sum of `booked_quantity` over all accounts: what the firm's own account at the venue of a source should hold at a time. Most
-- positions have no adjustment, and their fills are added up at once.
create or replace function clients_quantity(feed text, traded text, at timestamptz) returns numeric language sql stable as $body$
  with adjusted as materialized (select distinct account_id from position_adjustments where symbol = traded)
  select (select coalesce(sum(booked_quantity(feed, account_id, traded, at)), 0) from adjusted)
       + (select coalesce(sum(case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end), 0)
          from fills f
          where f.source = feed and f.symbol collate "C" = traded and f.executed_at <= at
            and not exists (select from adjusted a where a.account_id = f.account_id))
$body$;
