-- A closing price stays open to doubt until its night is booked.

-- Up Migration

alter table day_prices add column is_doubtful boolean not null default false;

comment on column day_prices.is_doubtful is 'True if it was put in doubt after the end of its day. Its night then waits for an operator''s price';
