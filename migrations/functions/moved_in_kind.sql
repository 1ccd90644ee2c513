-- What the fees and other movements of a source have changed of a spot position's base currency, in units of the position and as of
-- a time. That is what the position still lacks: an adopted break has taken out all before it, and a `fees-in-kind-` adjustment its own
-- quantity.
create or replace function moved_in_kind(feed text, account text, traded text, at timestamptz) returns numeric
language sql stable as $body$
  with steps as (
    select s.effective_at, s.quantity, a.id, a.kind from position_adjustments s join adjustments a on a.id = s.adjustment_id
    where s.account_id = account and s.symbol = traded and s.effective_at <= at and a.source = feed
  ), adopted as (
    select coalesce(max(effective_at), '-infinity') as last_at from steps where id like 'difference-%'
  )
  select coalesce((
    select round(sum(e.amount) / t.multiplier, 18)
    from instrument_terms t join money_entries e on e.account_id = account and e.currency = t.base_currency
    where t.symbol = traded and t.settlement = 'spot' and e.source = feed and e.kind not in ('FILL', 'BUST', 'CORRECT')
      and e.occurred_at <= at and e.occurred_at > last_at
      and traded = coalesce(e.symbol, (
        select f.symbol from movements m join fills f on f.source = m.source and f.execution_id = m.execution_id
        where (m.account_id, m.source, m.kind, m.movement_id) = (account, feed, e.kind, e.reference) limit 1))
    group by t.multiplier), 0) - (
    select coalesce(sum(quantity), 0) from steps where id like 'fees-in-kind-%' and kind = 'TRANSFER' and effective_at > last_at)
  from adopted
$body$;
