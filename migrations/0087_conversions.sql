-- Conversions: a balance is spent once, and none is rounded away.

-- Up Migration

alter table nights add column currency_decimals jsonb;
alter table night_marks add column spent_from date;

comment on column nights.currency_decimals is 'The decimals that a plan needs to convert into each currency. Null if 0.7.0 has opened the night';
comment on column night_marks.spent_from is 'The first night whose conversion has left out money that was paid out after its end';
