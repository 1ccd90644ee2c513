-- Balances, the entries that make them up, and the terms by which trades move money.

-- Up Migration

create table instrument_terms (
  symbol         text    not null primary key,
  base_currency  text    not null,
  quote_currency text    not null,
  multiplier     numeric not null check (multiplier > 0),
  settlement     text    check (settlement in ('full', 'spot', 'profit')),
  money_decimals integer check (money_decimals between 0 and 18),
  constraint instrument_terms_rounding_check check ((settlement is null) = (money_decimals is null))
);

comment on table instrument_terms is 'What trades in a symbol are worth. A row outlives its instrument, because fills can. Without one, the multiplier is 1';
comment on column instrument_terms.settlement is 'Null if trades move no money';

create table balances (
  account_id  text        not null,
  currency    text        not null,
  balance     numeric     not null,
  fees        numeric     not null,
  income      numeric     not null,
  entry_count bigint      not null,
  updated_at  timestamptz not null,
  constraint balances_pkey primary key (account_id, currency)
) with (fillfactor = 50);

comment on table balances is 'The sums of money_entries';
comment on column balances.fees is 'The part of the balance that comes from fees and rebates';
comment on column balances.income is 'The part of the balance that comes from financing, dividends, taxes and OTHER';

create table money_entries (
  account_id  text        not null,
  currency    text        not null,
  sequence    bigint      not null,
  amount      numeric     not null check (amount <> 0),
  balance     numeric     not null,
  kind        text        not null,
  source      text,
  reference   text        not null,
  symbol      text,
  occurred_at timestamptz not null,
  recorded_at timestamptz not null,
  constraint money_entries_pkey primary key (account_id, currency, sequence)
);

create index money_entries_by_time on money_entries (account_id, currency, occurred_at);

comment on table money_entries is 'Each change of a balance, with its cause. Rows are only ever inserted';
comment on column money_entries.sequence is 'Counts from 1 within a balance, without gaps';
comment on column money_entries.balance is 'The balance after this entry';
comment on column money_entries.reference is 'The id of the execution, adjustment, movement or transfer';
comment on column money_entries.recorded_at is 'Never decreases within a balance';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on money_entries to %s', grantee);
    execute format('grant select, insert, update on balances, instrument_terms to %s', grantee);
  end loop;
end
$$;
