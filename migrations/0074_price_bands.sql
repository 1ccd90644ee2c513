-- A price rests on several readings, and has a band. Each pair of currencies has one converting instrument.

-- Up Migration

alter table margin_prices
  add column low numeric,
  add column high numeric,
  add column low_mid numeric,
  add column high_mid numeric,
  add column bid numeric,
  add column ask numeric,
  add column band_until timestamptz,
  add column is_doubtful boolean not null default false,
  add column priced_at timestamptz,
  add column source text,
  add column history json;

comment on column margin_prices.low is 'With high: the band, or what else may be true';
comment on column margin_prices.low_mid is 'With high_mid: the mids of the worst case';
comment on column margin_prices.bid is 'With ask: the last reading';
comment on column margin_prices.band_until is 'The band has its own time, because processes of 0.6.0 store only a price';
comment on column margin_prices.is_doubtful is 'The price may be good, but nothing is done against a client because of it';
comment on column margin_prices.priced_at is 'The time of the last reading';
comment on column margin_prices.source is 'Where the price is from: feed, close, afterHours or operator';
comment on column margin_prices.history is 'The readings, from which the sampler derives the other columns';
comment on column margin_prices.price is 'The mid of the median reading';
comment on column margin_prices.kept_from is 'Null if the price is from present trading. Otherwise the time of its last reading';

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
  if is_sample and new.sampled_at > old.band_until + interval '1 minute' or new.awaits_open and new.price is null then
    select into new.history, new.source, new.low, new.high, new.low_mid, new.high_mid, new.bid, new.ask, new.priced_at
      null, null, null, null, null, null, null, null, null;
  end if;
  return new;
end
$body$;

create trigger margin_prices_guard_readings before update on margin_prices for each row
  when (new.band_until = old.band_until and new.history::text is not distinct from old.history::text) execute function guard_readings();

create table day_prices (
  day       date        not null,
  symbol    text        not null,
  price     numeric     not null,
  source    text        not null,
  priced_at timestamptz not null,
  constraint day_prices_pkey primary key (day, symbol)
);

comment on table day_prices is 'The price of a symbol at the end of a trading day. One that had none has no row';

create table currency_pairs (
  symbol         text not null,
  base_currency  text not null,
  quote_currency text not null,
  chosen_at      timestamptz,
  constraint currency_pairs_pkey primary key (symbol)
);

create unique index currency_pairs_currencies on currency_pairs (least(base_currency, quote_currency), greatest(base_currency, quote_currency));

comment on table currency_pairs is 'The instrument that converts between two currencies, in either direction';
comment on column currency_pairs.chosen_at is 'The start of the transaction that has chosen it. Null if an operator has';

-- Gives each pair of currencies that lacks one a converting instrument. An import stores the multipliers after the instruments, so a
-- choice is made again until its transaction ends.
create or replace function choose_currency_pairs() returns trigger language plpgsql as $body$
begin
  delete from currency_pairs p
  where p.chosen_at = now() or not exists (
    select from instruments i where (i.symbol, i.base_currency, i.quote_currency) = (p.symbol, p.base_currency, p.quote_currency));
  insert into currency_pairs (symbol, base_currency, quote_currency, chosen_at)
  select symbol, i.base_currency, i.quote_currency, now() from instruments i
  where i.base_currency <> i.quote_currency and not exists (select from currency_pairs p where p.symbol = i.symbol)
  -- A currency future has the same currencies as its pair.
  order by exists (select from instrument_terms t where t.symbol = i.symbol and t.multiplier <> 1), i.symbol
  on conflict do nothing;
  return null;
end
$body$;

create trigger instruments_choose_currency_pairs after insert or delete or update of base_currency, quote_currency on instruments
  execute function choose_currency_pairs();
create trigger instrument_terms_choose_currency_pairs after insert or update of multiplier on instrument_terms
  execute function choose_currency_pairs();

-- Fires the trigger for the instruments that exist.
delete from instruments where false;

-- The sampler finds the symbols and currencies in use without reading each account.
create index positions_symbol on positions (symbol);
create index balances_currency on balances (currency);
create index trading_rules_margin_currency on trading_rules (margin_currency);

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on day_prices, currency_pairs to %s', grantee);
    execute format('grant delete on currency_pairs to %s', grantee);
  end loop;
end
$$;
