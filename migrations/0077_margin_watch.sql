-- An account is valued when something can have changed its level.

-- Up Migration

alter table margin_levels add column has_uncovered_orders boolean not null default false;

create index margin_levels_uncovered on margin_levels (account_id) where has_uncovered_orders;

comment on column margin_levels.has_uncovered_orders is 'Its best case does not cover the maintenance margin with its open orders';

alter table margin_levels add column slack numeric, add column due_at timestamptz;

create index margin_levels_due on margin_levels (due_at) where slack > 0;
create index margin_levels_tight on margin_levels (due_at) where slack = 0;
create index margin_levels_troubled on margin_levels (account_id) where level <> 'OK' or is_unknown or is_negative;

comment on column margin_levels.slack is 'The share by which all its prices can move without changing this row. 0: valued after each sample';
comment on column margin_levels.due_at is 'When it is valued again, even if nothing has changed';
comment on column margin_levels.cover is 'Equity divided by maintenance margin, at its last valuation';
comment on column margin_levels.troubled_since is 'Since then, it has been unknown or at CLOSE_OUT';

create table margin_corridors (
  account_id text   not null,
  symbol     text   not null,
  basis      bigint not null,
  low        numeric,
  high       numeric,
  constraint margin_corridors_pkey primary key (account_id, symbol)
);

create index margin_corridors_low on margin_corridors (symbol, basis, low);
create index margin_corridors_high on margin_corridors (symbol, basis, high);

comment on table margin_corridors is 'The prices between which a stored level holds. An account that needs none, or lacks one, has the symbol ''''';
comment on column margin_corridors.basis is 'It holds only while margin_bases returns this';

create table margin_marks (
  id         bigint not null generated always as identity,
  account_id text   not null,
  constraint margin_marks_pkey primary key (id)
);

create index margin_marks_account on margin_marks (account_id);

comment on table margin_marks is 'Margin accounts that have changed. Triggers append, and a valuation deletes the rows that it has seen';

create table margin_judge (
  only_row   boolean not null default true check (only_row),
  turn       uuid,
  renewed_at timestamptz not null default '-infinity',
  constraint margin_judge_pkey primary key (only_row)
);

insert into margin_judge default values;

comment on table margin_judge is 'The lease of the process that stores levels';

create index trading_rules_margin_accounts on trading_rules (account_id) where margin_currency is not null;
create index audit_log_levels on audit_log (number) where action = 'change margin level';
create index audit_log_margin_history on audit_log (split_part(subject, ' ', 1), number)
  where action in ('change margin level', 'close out');

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on margin_corridors, margin_marks, margin_judge to %s', grantee);
    execute format('grant delete on margin_corridors, margin_marks to %s', grantee);
  end loop;
end
$$;

-- Whatever changes the figures of a margin account also records that it has to be valued. With an argument, it was one before the change.
create or replace function mark_margin_account() returns trigger language plpgsql as $body$
declare
  account text := coalesce(new.account_id, old.account_id);
begin
  if tg_nargs > 0 or exists (select from trading_rules where account_id = account and margin_currency is not null) then
    insert into margin_marks (account_id) values (account);
  end if;
  return null;
end
$body$;

create trigger orders_mark_margin
  after insert or update of status, quantity, cumulative_quantity, requested_quantity, missing_quantity, limit_price, stop_price on orders
  for each row when (new.status <> 'REFUSED') execute function mark_margin_account();
create trigger positions_mark_margin after insert or update on positions for each row execute function mark_margin_account();
create trigger balances_mark_margin after insert or update on balances for each row execute function mark_margin_account();
create trigger parked_executions_mark_margin after insert or delete or update of decision_id on parked_executions
  for each row execute function mark_margin_account();
create trigger quarantined_events_mark_margin after insert or update of decision_id on quarantined_events
  for each row execute function mark_margin_account();
create trigger trading_rules_mark_margin after insert or update or delete on trading_rules
  for each row execute function mark_margin_account();
create trigger trading_rules_mark_former_margin after update or delete on trading_rules
  for each row when (old.margin_currency is not null) execute function mark_margin_account('former');

-- Accounts that have been in trouble are valued first.
insert into margin_marks (account_id)
select account_id from (select account_id from trading_rules where margin_currency is not null) r full join margin_levels l using (account_id)
order by l.level;
