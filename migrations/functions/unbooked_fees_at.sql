-- A venue's part of unbooked_fees. Each venue bears the fees that it has charged, as far as its holding goes. The rest falls to the
-- holdings in the order of their names. So the parts add up, and none changes when another venue sells all that it can.
create or replace function unbooked_fees_at(account text, traded text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  total numeric := unbooked_fees(account, traded, 'buy');
begin
  if total = 0 then
    return 0;
  end if;
  if not exists (select from venue_quantities(account, traded) where venue <> at_venue and quantity > 0) then
    return total;
  end if;
  return coalesce((
    with charged as (
      select coalesce(v.venue, 'main') as venue, sum(fee) as fees from (
        select e.source, round(-e.amount / t.multiplier, 18) as fee from instrument_terms t, money_entries e
        where t.symbol = traded and e.account_id = account and e.currency = t.base_currency and e.kind = 'FEE'
        union all
        select (select source from adjustments where id = s.adjustment_id), s.quantity from position_adjustments s
        where s.account_id = account and s.symbol = traded and s.adjustment_id like 'fees-in-kind-%'
      ) paid left join venue_sources v using (source) group by 1
    ), layers as (
      select venue, size, sum(size) over (order by layer, venue) - size as below
      from venue_quantities(account, traded) q left join charged using (venue), least(greatest(fees, 0), q.quantity) own,
      lateral (values (1, own), (2, q.quantity - own)) l (layer, size) where q.quantity > 0
    )
    select sum(least(size, total - below)) from layers where venue = at_venue and below < total), 0);
end
$body$;
