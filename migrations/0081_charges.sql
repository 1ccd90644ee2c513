-- What the firm charges or credits by hand, and indexes for its income and for closing the day of many accounts.

-- Up Migration

create table charges (
  account_id text        not null,
  charge_id  text        not null,
  currency   text        not null,
  amount     numeric     not null check (amount <> 0),
  charged_at timestamptz not null,
  audit_id   uuid        not null,
  constraint charges_pkey primary key (account_id, charge_id)
);

comment on column charges.amount is 'Positive if the account has received it';

create index charges_by_time on charges (charged_at);
create index money_entries_commissions on money_entries (occurred_at) include (currency, amount) where source = 'tekil-commission';

create index adjustments_account on adjustments (account_id, effective_at);
create index statement_positions_account on statement_positions (account_id, at);
create index statement_differences_account on statement_differences (account_id, id) where settled_at is null;

-- Accounts without their case and punctuation. The last condition keeps other queries of open orders from choosing that index.
create index api_keys_spelling on api_keys (translate(lower(account_id collate "C"), '_-', ''));
create index positions_spelling on positions (translate(lower(account_id collate "C"), '_-', ''));
create index balances_spelling on balances (translate(lower(account_id collate "C"), '_-', ''));
create index orders_spelling on orders (translate(lower(account_id collate "C"), '_-', ''))
  where status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    and translate(lower(account_id collate "C"), '_-', '') <> '';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on charges to %s', grantee);
  end loop;
end
$$;
