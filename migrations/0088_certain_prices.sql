-- Only a price that is certain gives or takes money.

-- Up Migration

alter table margin_prices
  add column unsplit_low numeric,
  add column unsplit_high numeric,
  add column unsplit_at timestamptz,
  add column split_ratio text,
  add column split_at timestamptz;

comment on column margin_prices.unsplit_low is 'With unsplit_high: the quote that a split has cleared. It bounds gains until there is a price';
comment on column margin_prices.unsplit_at is 'The time of that quote';
comment on column margin_prices.split_ratio is 'With split_at: the last split that has cleared the price';

alter table margin_levels add column doubt text;

create index margin_levels_doubted on margin_levels (account_id) where doubt is not null;

comment on column margin_levels.doubt is 'What saves an account that fails where its positions can be closed';

-- Their results get further columns.
drop function price_range, symbol_price;
