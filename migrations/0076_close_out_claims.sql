-- A close-out works on holdings.

-- Up Migration

create table close_out_claims (
  account_id text        not null,
  symbol     text        not null,
  side       text        not null check (side in ('buy', 'sell')),
  claimed_at timestamptz not null default clock_timestamp(),
  cancelled  text[]      not null default '{}',
  constraint close_out_claims_pkey primary key (account_id, symbol)
);

comment on table close_out_claims is 'Positions that are being closed out. Their closing side takes no order that could rest';
comment on column close_out_claims.cancelled is 'The orders that were cancelled since, for the audit entry of the closing order';

create table close_out_watches (
  order_id   bigint      not null,
  account_id text        not null,
  state      text        not null default 'watched' check (state in ('watched', 'raised', 'settled')),
  since      timestamptz not null default clock_timestamp(),
  constraint close_out_watches_pkey primary key (order_id)
);

create index close_out_watches_account on close_out_watches (account_id);
create index close_out_watches_unsettled on close_out_watches (order_id) where state <> 'settled';
create index margin_levels_obstacle on margin_levels (account_id) where obstacle is not null;

comment on table close_out_watches is 'Stops that a close-out has cancelled, and closing orders after a bust or correction. They may need attention';
comment on column close_out_watches.since is 'When the watch began, or when it was settled';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on close_out_claims, close_out_watches to %s', grantee);
    execute format('grant delete on close_out_claims to %s', grantee);
  end loop;
end
$$;

-- A bust or correction can turn a later closing order into one that opens a position. That of a closing order's own fill brings back a
-- position whose stops were cancelled. Either is put on the list of the check.
create or replace function watch_amended_fill() returns trigger language plpgsql as $body$
begin
  insert into close_out_watches as w (order_id, account_id)
  select o.id, o.account_id from orders o
  where o.account_id = new.account_id and o.closes_out and o.status <> 'REJECTED'
    and o.accepted_at >= least(new.executed_at, new.booked_at)
    and (o.side = new.side) = (new.effective_quantity > old.effective_quantity)
    and counted_symbol(o.account_id, o.client_order_id, o.symbol) = counted_symbol(new.account_id, new.client_order_id, new.symbol)
  union
  select s.order_id, s.account_id from orders o, close_out_watches s, orders stop
  where (o.account_id, o.client_order_id) = (new.account_id, new.client_order_id) and o.closes_out
    and s.account_id = o.account_id and s.since >= o.accepted_at and stop.id = s.order_id and stop.symbol = o.symbol
  order by 1
  on conflict on constraint close_out_watches_pkey do update set state = 'watched', since = excluded.since where w.state <> 'raised';
  return null;
end
$body$;

create trigger fills_watch_amended after update of effective_quantity on fills
  for each row when (new.effective_quantity <> old.effective_quantity) execute function watch_amended_fill();
