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
  add column priced_at timestamptz;

comment on column margin_prices.low is 'With high: the band, or what else may be true';
comment on column margin_prices.low_mid is 'With high_mid: the mids of the worst case';
comment on column margin_prices.bid is 'With ask: the last reading';
comment on column margin_prices.band_until is 'The band has its own time, because processes of 0.6.0 store only a price';
comment on column margin_prices.is_doubtful is 'The price may be good, but nothing is done against a client because of it';
comment on column margin_prices.priced_at is 'The time of the last reading';
