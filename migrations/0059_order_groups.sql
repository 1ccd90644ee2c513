-- Order groups, and orders that may only reduce a position.

-- Up Migration

create table order_groups (
  id                  bigint      generated always as identity,
  account_id          text        not null,
  group_id            text        not null,
  symbol              text        not null,
  side                text        not null,
  venue               text        not null,
  request             jsonb       not null,
  accepted_at         timestamptz not null,
  cancel_requested_at timestamptz,
  status              text        not null,
  progress            jsonb       not null,
  revision            integer     not null default 0,
  next_step           text,
  claimed_quantity    numeric     not null default 0,
  wake_price          numeric,
  updated_at          timestamptz not null default clock_timestamp(),
  constraint order_groups_pkey primary key (account_id, group_id),
  constraint order_groups_status_check
    check (status in ('WAITING', 'OPEN', 'DONE', 'CANCELLED', 'EXPIRED', 'REJECTED', 'REFUSED')),
  constraint order_groups_claimed_quantity_check check (claimed_quantity >= 0)
);

create unique index order_groups_id on order_groups (id);
create index order_groups_account_id on order_groups (account_id, id desc);
create index order_groups_live on order_groups (account_id, symbol) where status in ('WAITING', 'OPEN');

comment on table order_groups is 'Brackets and TWAPs, each with its latest plan. Rows are never deleted';
comment on column order_groups.venue is 'The venue of the first order. The exits of a bracket go there as well';
comment on column order_groups.progress is 'The detail of the latest GROUP_CHANGED event, without its revision';
comment on column order_groups.claimed_quantity is 'The part of the position that the exits of a live bracket are to close';
comment on column order_groups.wake_price is 'The quote from which a trailing stop moves';

create table group_wakes (
  id         bigint      generated always as identity,
  account_id text        not null,
  group_id   text        not null,
  cause      text        not null,
  due_at     timestamptz not null default clock_timestamp(),
  signals    integer     not null default 0,
  written_in xid8        not null default pg_current_xact_id(),
  constraint group_wakes_pkey primary key (id),
  constraint group_wakes_cause_check check (cause in ('order', 'request', 'time', 'market'))
);

create index group_wakes_group on group_wakes (account_id, group_id);
create index group_wakes_due on group_wakes (due_at);

comment on table group_wakes is 'Reasons to plan a group again. The plan deletes them, so a lost signal or workflow loses nothing';
comment on column group_wakes.signals is 'How often the workflow was signalled because of this row';
comment on column group_wakes.written_in is 'A plan also deletes the rows that its own changes have caused';

alter table orders
  add column group_id    text,
  add column group_role  text,
  add column reduce_only boolean not null default false,
  add constraint orders_group_check
    check ((group_id is null) = (group_role is null) and group_role in ('entry', 'stopLoss', 'takeProfit', 'slice')) not valid;

create index orders_group on orders (account_id, group_id) where group_id is not null;

create or replace function wake_group() returns trigger language plpgsql as $body$
begin
  insert into group_wakes (account_id, group_id, cause) values (new.account_id, new.group_id, 'order');
  return null;
end
$body$;

create trigger orders_wake_group after update on orders for each row
  when (new.group_id is not null and (old.last_event_sequence, old.status, old.venue_reports, old.requested_quantity)
                    is distinct from (new.last_event_sequence, new.status, new.venue_reports, new.requested_quantity))
  execute function wake_group();

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on order_groups to %s', grantee);
    execute format('grant select, insert, update, delete on group_wakes to %s', grantee);
  end loop;
end
$$;

-- Returns null if an order only reduces the position, even if all other orders on its side are filled. Otherwise returns the facts of
-- the refusal. `closable` comes from route_order.
create or replace function check_reduce_only(account text, traded text, traded_side text, new_quantity numeric, closable numeric)
returns jsonb language plpgsql volatile as $body$
declare
  reducible numeric := least((account_figures(true, account, traded, traded_side, null, 0)).reducible, closable);
begin
  return case when new_quantity > reducible then jsonb_build_object(
    'code', 'REDUCE_ONLY', 'reason', 'this one is an exit or has reduceOnly, and the position is too small for it',
    'allowedQuantity', trim_scale(reducible)::text) end;
end
$body$;

-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - of a take profit, only what its stop loss doesn't cover, because the fills of one reduce the other;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore. PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), quantity,
         greatest(
           coalesce(sign * limit_price, greatest(
             sign * stop_price, sign * (quote ->> case side when 'buy' then 'ask' else 'bid' end)::numeric)),
           case when requested_quantity is not null or limit_price is null then (
             -- The last replacement that the venue has confirmed, and those that it may still carry out.
             select max(coalesce(sign * r.sent_limit_price, greatest(sign * r.sent_stop_price, sign * r.quote_price)))
             from (
               select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
               where r.account_id = account and r.client_order_id = c.client_order_id
                 and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
             ) r
             where r.attempt >= coalesce(r.confirmed, 0)) end)
  from (
    select id as order_id, client_order_id, true as is_open, symbol, side, venue,
           case when group_role = 'takeProfit' then greatest(live_quantity(o) - (
             select coalesce(sum(live_quantity(s)), 0) from orders s
             where s.account_id = account and s.group_id = o.group_id and s.group_role = 'stopLoss'), 0)
           else live_quantity(o) end as quantity,
           limit_price, stop_price, quote_evidence as quote, requested_quantity
    from orders o where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select id, client_order_id, false, symbol, side, venue, missing_quantity, limit_price, stop_price, quote_evidence, requested_quantity
    from orders
    where account_id = account and missing_quantity is not null
      and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, client_order_id, false, fill ->> 'symbol', fill ->> 'side',
           (select s.venue from venue_sources s where s.source = waiting.source),
           (fill ->> 'quantity')::numeric, (fill ->> 'price')::numeric, null, null, null
    from (
      select client_order_id, source, execution as fill from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select client_order_id, source, payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) waiting
  ) c, lateral (select case side when 'buy' then 1 else -1 end as sign) s
  -- Without it, a column would be calculated once for each use, and a caller's condition could be evaluated on a malformed payload.
  offset 0
$body$;

-- What an event of an order has in common with its repetition after a restore. Sequence, time and totals may differ.
create or replace function event_identity(event_type text, detail jsonb) returns jsonb language sql immutable as $body$
  select jsonb_strip_nulls(jsonb_build_object(
    'type', event_type, 'source', detail -> 'source', 'executionId', detail -> 'executionId', 'about', detail -> 'type',
    'attempt', detail -> 'attempt', 'replaceId', detail -> 'replaceId', 'revision', detail -> 'revision'))
$body$;
