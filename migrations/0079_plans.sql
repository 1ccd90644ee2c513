-- Plans: the terms that many accounts share.

-- Up Migration

create table plans (
  name       text        not null primary key,
  created_at timestamptz not null default now()
);

comment on table plans is 'The built-in plan "unchecked" has no row';

create table plan_members (
  account_id text        not null,
  joined_at  timestamptz not null default now(),
  plan       text        not null,
  constraint plan_members_pkey primary key (account_id, joined_at)
);

comment on table plan_members is 'Each change of an account''s plan. A night goes by the last one before its end';

create table plan_conversions (
  plan        text        not null,
  set_at      timestamptz not null default now(),
  currency    text        not null,
  fee_percent numeric check (fee_percent >= 0 and fee_percent < 100),
  decimals    integer     not null,
  constraint plan_conversions_pkey primary key (plan, set_at)
);

comment on table plan_conversions is 'Each change of how a plan converts. A night goes by the last one before its end';
comment on column plan_conversions.fee_percent is 'Null if the plan no longer converts';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on plan_members, plan_conversions to %s', grantee);
    execute format('grant select, insert, update on plans to %s', grantee);
  end loop;
end
$$;
