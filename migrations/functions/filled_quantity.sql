-- The sum of the fills of a source after one number, up to another.
create or replace function filled_quantity(feed text, account text, traded text, at timestamptz, after bigint, up_to bigint)
returns numeric language sql stable as $body$
  select coalesce(sum(case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end), 0)
  from fills f
  where f.source = feed and f.account_id = account and f.symbol = traded and f.executed_at <= at and f.counts_after is null
    and f.position_sequence > after and (up_to is null or f.position_sequence <= up_to)
$body$;
