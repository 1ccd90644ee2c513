-- Handles the writes to margin_prices that know no readings. A split clears the readings. The sample of a process of 0.6.0 is a single
-- quote, so it is only stored while no later process samples; after a minute of that, its price is newer than the readings.
create or replace function guard_readings() returns trigger language plpgsql as $body$
declare
  is_sample boolean := new.sampled_at > old.sampled_at;
begin
  if is_sample and new.sampled_at < old.band_until then
    return null;
  end if;
  if is_sample then
    new.source := null;
    new.priced_at := null;
  end if;
  if new.awaits_open and new.price is null and old.price is not null then
    -- A symbol that trades may be quoted in the new units already, so its price bounds nothing. A halt may have come too late, so the
    -- prices before it count, too.
    select least(old.price, old.bid, m.recent_low), greatest(old.price, old.ask, m.recent_high), m.read_at
    into new.unsplit_low, new.unsplit_high, new.unsplit_at
    from symbol_price(old.symbol) m
    where m.is_kept or exists (select from trading_rules r where r.account_id = '' and r.symbol = old.symbol and r.state = 'HALTED');
  end if;
  if is_sample and new.sampled_at > old.band_until + interval '1 minute' or new.awaits_open and new.price is null then
    select into new.history, new.source, new.low, new.high, new.low_mid, new.high_mid, new.bid, new.ask, new.priced_at
      null, null, null, null, null, null, null, null, null;
  end if;
  return new;
end
$body$;
