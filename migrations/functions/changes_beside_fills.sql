-- What has changed a position at a venue since a time, apart from fills. A fee in the base currency counts from its own booking on,
-- and not from the adjustment that takes it out of the position. Otherwise a later purchase would seem to have paid it.
create or replace function changes_beside_fills(account text, traded text, held_side text, at_venue text, since timestamptz)
returns table (at timestamptz, sequence bigint, change numeric)
language plpgsql stable rows 10 as $body$
#variable_conflict use_column
begin
  return query
  with adjusted as materialized (
    select s.effective_at, s.position_sequence, s.quantity * case held_side when 'buy' then 1 else -1 end as quantity,
           held_side = 'buy' and s.adjustment_id like 'fees-in-kind-%' as is_fee
    from position_adjustments s, lateral (select source from adjustments where id = s.adjustment_id offset 0) a
    where s.account_id = account and s.symbol = traded and s.effective_at >= since and s.quantity is not null
      and coalesce((select v.venue from venue_sources v where v.source = a.source), 'main') = at_venue
  ), paid as materialized (
    select case held_side when 'buy' then unbooked_fees_at(account, traded, at_venue) else 0 end - coalesce(sum(quantity), 0) as total
    from adjusted where is_fee
  ), fees as (
    select e.recorded_at, fee, sum(fee) over (order by e.sequence desc) - fee as newer
    from instrument_terms t, lateral (
      select * from money_entries where account_id = account and currency = t.base_currency and occurred_at >= since offset 0) e,
    lateral (select round(-e.amount / t.multiplier, 18) as fee) f
    where t.symbol = traded and e.kind = 'FEE' and (select total from paid) > 0
  )
  select effective_at, position_sequence, quantity from adjusted where not is_fee
  union all
  -- Other coins of the account may have paid the oldest ones.
  select recorded_at, null, -least(fee, total - newer) from fees, paid where newer < total;
end
$body$;
