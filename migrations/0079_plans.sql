-- Plans: the terms that many accounts share.

-- Up Migration

create table plans (
  name       text        not null primary key,
  created_at timestamptz not null default now(),
  terms      jsonb       not null,
  copied_to  text,
  reason     text        not null,
  changed_by text        not null,
  changed_at timestamptz not null default now()
);

create index plans_copying on plans (name) where copied_to is not null;

comment on table plans is 'The built-in plan "unchecked" has no row';
comment on column plans.terms is 'The AccountTerms that are copied into the rules of its accounts';
comment on column plans.copied_to is 'The last account that its last change has reached. Null once it has reached all';

alter table trading_rules
  add column plan text,
  add column plan_terms jsonb,
  add column default_plan text,
  add constraint trading_rules_plan_check check (plan is null or account_id <> '' and symbol = ''),
  add constraint trading_rules_default_plan_check check (default_plan is null or account_id = '' and symbol = '');

create index trading_rules_plans on trading_rules (plan, account_id) where plan is not null;

comment on column trading_rules.plan_terms is 'The terms of the plan when they were last copied. A term that differs is the account''s own';

-- Each new account now changes a rule, and publishing its audit entry looks that change up.
create index trading_rule_changes_changed_at on trading_rule_changes (changed_at);

create table plan_margin_rates (
  symbol          text    not null,
  plan            text    not null,
  min_margin_rate numeric not null check (min_margin_rate > 0 and min_margin_rate <= 1),
  constraint plan_margin_rates_pkey primary key (symbol, plan)
);

comment on table plan_margin_rates is 'The row of a symbol counts, or else the one with an empty symbol';

create table plan_commissions (like commission_schedules including defaults including constraints);
alter table plan_commissions rename column account_id to plan;
alter table plan_commissions add constraint plan_commissions_pkey primary key (plan, symbol);

comment on table plan_commissions is 'They count after the schedules of an account, and before the general ones';

-- Their results get another column.
drop function combined_rule, margin_rules;

create table plan_members (
  account_id text        not null,
  joined_at  timestamptz not null default now(),
  plan       text        not null,
  constraint plan_members_pkey primary key (account_id, joined_at)
);

comment on table plan_members is 'Each change of an account''s plan. A night goes by the last one before its end';
comment on column plan_members.plan is 'Empty if it has left its plan';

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
    execute format('grant select, insert, update, delete on plan_margin_rates, plan_commissions to %s', grantee);
  end loop;
end
$$;
