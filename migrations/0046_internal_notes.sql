-- Clients see the reason of a trading state. A note is only for operators.
alter table trading_rules add column note text;
alter table venues add column note text;
