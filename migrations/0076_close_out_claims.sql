-- A close-out works on holdings.

-- Up Migration

create table close_out_claims (
  account_id text        not null,
  symbol     text        not null,
  side       text        not null check (side in ('buy', 'sell')),
  claimed_at timestamptz not null default clock_timestamp(),
  constraint close_out_claims_pkey primary key (account_id, symbol)
);

comment on table close_out_claims is 'Positions that are being closed out. Their closing side takes no order that could rest';
