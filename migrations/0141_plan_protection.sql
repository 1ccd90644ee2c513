-- A plan has limits, and can protect its accounts from negative balances.

-- Up Migration

create table plan_limits (
  plan   text  not null,
  symbol text  not null,
  rule   jsonb not null,
  constraint plan_limits_pkey primary key (plan, symbol)
);

comment on column plan_limits.rule is 'A row of trading_rules without an account. An empty symbol stands for all';

create table plan_write_offs (
  plan   text        not null,
  set_at timestamptz not null,
  is_on  boolean     not null,
  constraint plan_write_offs_pkey primary key (plan, set_at)
);

comment on table plan_write_offs is 'Each change of a plan''s negative balance protection. A debt goes by the last one before its trade';

create table write_off_checks (
  id         bigint      not null generated always as identity primary key,
  account_id text        not null,
  since      timestamptz,
  check_at   timestamptz not null default now(),
  tries      integer     not null default 0,
  is_checked boolean     not null default false,
  waits_for  text
);

create index write_off_checks_account on write_off_checks (account_id);
create index write_off_checks_due on write_off_checks (check_at);

comment on table write_off_checks is 'Accounts whose write-offs may have changed. Triggers append, and a check deletes the rows that it has seen';
comment on column write_off_checks.since is 'The time of the change. Null once the whole history has to be read';
comment on column write_off_checks.is_checked is 'True if nothing has changed, but the last check has waited or has used a present price';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on plan_write_offs to %s', grantee);
    execute format('grant select, insert, update, delete on plan_limits, write_off_checks to %s', grantee);
  end loop;
end
$$;

-- Records that the write-offs of an account may have changed. A fill or an entry that comes in the order of time can only cause one
-- beside a negative balance, so most write nothing. Rows are only added, so nothing waits for a lock.
create or replace function check_write_off() returns trigger language plpgsql
set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  -- It stays null if the entries since then don't show how low the balances have been.
  since timestamptz;
begin
  if not exists (
    select from plan_members m where m.account_id = new.account_id and exists (select from plan_write_offs w where w.plan = m.plan offset 0))
  then
    return null;
  end if;
  if tg_argv[0] = 'entry' then
    if new.kind <> 'RESTATEMENT' and not (new.kind = 'CORRECTION' and starts_with(new.reference, 'write-off')) then
      since := case when new.kind = 'FEE' and new.source not like 'tekil-%' then traded_at(new) else new.occurred_at end;
    end if;
  elsif tg_argv[0] = 'fill' then
    if not exists (
      select from (select symbol, position_sequence from fills where account_id = new.account_id and executed_at > new.executed_at offset 0) f
      where f.symbol = new.symbol and f.position_sequence < new.position_sequence)
    then
      since := new.executed_at;
    end if;
  end if;
  if since is null
    or exists (select from fills where account_id = new.account_id and executed_at > since and booked_at <> now())
    or exists (
      select from balances b where b.account_id = new.account_id and (b.balance < 0 or exists (
        select from money_entries e where (e.account_id, e.currency) = (b.account_id, b.currency) and e.occurred_at > since offset 0)))
  then
    insert into write_off_checks (account_id, since) values (new.account_id, since);
  end if;
  return null;
end
$body$;

-- What all rules that match an order demand together. The strictest of them counts, except that an exception counts instead of the
-- rules before it: those for everything, the symbol and the plan, the account, and the symbol in the account, in this order.
-- `reserve_percent` is null unless the account has the cash check. `lacks_terms` is true if only the lack of terms restricts the state.
create or replace function combined_rule(
  account text, traded text, unit_value numeric, quotes jsonb,
  out state text, out state_reason text, out max_order_quantity numeric, out max_order_value numeric, out value_currency text,
  out value_of_unit numeric, out max_price_distance numeric, out max_price_difference numeric, out max_open_quantity numeric,
  out max_position numeric, out max_open_orders integer, out max_open_orders_of_symbol integer, out reserve_percent numeric,
  out has_margin boolean, out closes_out boolean, out lacks_terms boolean
) language plpgsql stable as $body$
declare
  r trading_rules;
  own trading_rules;
  unit numeric;
  is_closed boolean := false;
begin
  state := 'ACTIVE';
  has_margin := false;
  foreach r in array matching_rules(account, traded) loop
    if r.exceptions <> '{}' then
      state := case when 'state' = any (r.exceptions) then 'ACTIVE' else state end;
      max_order_quantity := case when 'maxOrderQuantity' <> all (r.exceptions) then max_order_quantity end;
      max_order_value := case when 'maxOrderValue' <> all (r.exceptions) then max_order_value end;
      max_price_distance := case when 'maxPriceDistance' <> all (r.exceptions) then max_price_distance end;
      max_price_difference := case when 'maxPriceDifference' <> all (r.exceptions) then max_price_difference end;
      max_open_quantity := case when 'maxOpenQuantity' <> all (r.exceptions) then max_open_quantity end;
      max_position := case when 'maxPosition' <> all (r.exceptions) then max_position end;
      max_open_orders := case when 'maxOpenOrders' <> all (r.exceptions) then max_open_orders end;
      max_open_orders_of_symbol := case when 'maxOpenOrders' <> all (r.exceptions) then max_open_orders_of_symbol end;
    end if;
    if r.state = 'HALTED' and state <> 'HALTED' or r.state = 'REDUCE_ONLY' and state = 'ACTIVE' then
      state := r.state;
      state_reason := coalesce(r.state_reason, r.reason);
    end if;
    if r.max_order_value is not null then
      unit := unit_value;
      if r.value_currency is not null then
        unit := value_in(r.value_currency, traded, unit_value, quotes);
      end if;
      unit := unit * coalesce((select t.multiplier from instrument_terms t where t.symbol = traded), 1);
      -- Limits in different currencies are compared as quantities. One that can't be checked is the strictest.
      if max_order_value is null
        or value_of_unit is not null and (r.max_order_value * value_of_unit < max_order_value * unit) is not false
      then
        max_order_value := r.max_order_value;
        value_currency := r.value_currency;
        value_of_unit := unit;
      end if;
    end if;
    if r.account_id <> '' and r.symbol = '' then
      own := r;
    end if;
    is_closed := is_closed or r.closed_at is not null;
    if r.funds = 'cash' then
      reserve_percent := coalesce(r.reserve_percent, 0);
    end if;
    if r.margin_currency is not null then
      has_margin := true;
      closes_out := r.close_out;
    end if;
    max_order_quantity := least(max_order_quantity, r.max_order_quantity);
    max_price_distance := least(max_price_distance, r.max_price_distance);
    max_price_difference := least(max_price_difference, r.max_price_difference);
    max_open_quantity := least(max_open_quantity, r.max_open_quantity);
    max_position := least(max_position, r.max_position);
    if r.symbol = '' then
      max_open_orders := least(max_open_orders, r.max_open_orders);
    else
      max_open_orders_of_symbol := least(max_open_orders_of_symbol, r.max_open_orders);
    end if;
  end loop;
  -- No exception lifts this.
  if is_closed and state <> 'HALTED' then
    state := 'REDUCE_ONLY';
    state_reason := 'the account is closed';
  end if;
  lacks_terms := state = 'ACTIVE' and not has_terms(own);
  if lacks_terms then
    state := 'REDUCE_ONLY';
    state_reason := 'the account has no terms yet; an operator has to choose its plan';
  end if;
  -- A percentage means nothing where a difference is set.
  max_price_distance := case when max_price_difference is null then max_price_distance end;
end
$body$;

-- The rules that match an order, the more general ones first. The limits of the account's plan count like rules for all accounts.
create or replace function matching_rules(account text, traded text) returns trading_rules[] language plpgsql stable as $body$
begin
  return array(
    select rule from (
      select t, t.account_id, t.symbol from trading_rules t where t.account_id in ('', account) and t.symbol in ('', traded)
      union all
      select jsonb_populate_record(null::trading_rules, l.rule), '', l.symbol from plan_limits l
      where l.plan = (select plan from trading_rules where account_id = account and symbol = '') and l.symbol in ('', traded)
    ) r (rule, account_id, symbol) order by r.account_id, r.symbol);
end
$body$;

-- The time of an entry, or that of the fill if it is a venue's fee that names one.
create or replace function traded_at(e money_entries) returns timestamptz language sql stable as $body$
  select least(e.occurred_at, case when e.kind = 'FEE' and e.source not in ('tekil-commission', 'tekil-firm') then (
    select min(f.executed_at) from movements m join fills f on (f.source, f.execution_id) = (m.source, m.execution_id)
    where (m.account_id, m.source, m.kind, m.movement_id) = (e.account_id, e.source, e.kind, e.reference)) end)
$body$;

create trigger fills_check_write_off after insert on fills for each row execute function check_write_off('fill');

create trigger fills_check_amended_write_off after update of effective_quantity, effective_price, executed_at on fills for each row
when ((new.effective_quantity, new.effective_price, new.executed_at) <> (old.effective_quantity, old.effective_price, old.executed_at))
execute function check_write_off();

create trigger position_adjustments_check_write_off after insert on position_adjustments for each row execute function check_write_off();

create trigger money_entries_check_write_off after insert on money_entries for each row
when (new.kind <> 'CORRECTION' or new.source is null) execute function check_write_off('entry');
