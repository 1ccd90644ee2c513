-- Floors for margins, and the strict margin check.

-- Up Migration

alter table trading_rules
  add column min_margin_rate numeric check (min_margin_rate > 0 and min_margin_rate <= 1),
  add column margin_check text check (margin_check is null or margin_check = 'strict' and account_id <> '' and symbol = '');

create index trading_rules_margin_floors on trading_rules (account_id, symbol) where min_margin_rate is not null;

comment on column trading_rules.min_margin_rate is 'No rule and no instrument undercuts it';

alter table instrument_terms add column min_margin numeric check (min_margin > 0);

comment on column instrument_terms.min_margin is 'The least initial margin of one unit of quantity, in the quote currency';

-- Each margin account has a rule, so neither a halt nor anything that is polled may read them all.
create index trading_rules_states on trading_rules (account_id, symbol)
  where state <> 'ACTIVE' or 'state' = any (exceptions) or account_id = '' and symbol = '';
create index trading_rules_limits on trading_rules (account_id, symbol)
  where exceptions <> '{}' or max_order_quantity is not null or max_order_value is not null or max_price_distance is not null
     or max_price_difference is not null or max_open_quantity is not null or max_position is not null or max_open_orders is not null;
create index trading_rules_with_close_out on trading_rules (account_id) where close_out;
create index trading_rules_with_cash on trading_rules (account_id) where funds = 'cash';
create index trading_rules_changed_at on trading_rules (changed_at);
