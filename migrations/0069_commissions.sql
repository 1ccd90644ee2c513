-- What the firm charges for trades.

-- Up Migration

create table commission_schedules (
  account_id text        not null,
  symbol     text        not null,
  per_unit   numeric     not null check (per_unit >= 0),
  percent    numeric     not null check (percent between 0 and 100),
  minimum    numeric     not null check (minimum >= 0),
  currency   text,
  decimals   integer     check (decimals between 0 and 18),
  reason     text        not null,
  changed_by text        not null,
  changed_at timestamptz not null default now(),
  constraint commission_schedules_pkey primary key (account_id, symbol),
  constraint commission_schedules_currency_check check ((currency is null) = (decimals is null) and (currency is null or percent = 0))
);

comment on table commission_schedules is 'An empty account or symbol stands for all. The most specific row counts';
comment on column commission_schedules.currency is 'Null: the quote currency of each symbol, rounded to its money_decimals';

alter table orders add column commission jsonb;
comment on column orders.commission is 'The CommissionTerms at its acceptance, or at that of its group. Null: it is free';

alter table fills add column commission numeric, add column commission_currency text;
comment on column fills.commission is 'What the fill adds to the commission of its order, after those that were executed before it. Negative, as it is posted';

alter table balances add column commissions numeric;
comment on column balances.commissions is 'The part of the fees that the firm has charged. Null if it never has';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on commission_schedules to %s', grantee);
  end loop;
end
$$;
