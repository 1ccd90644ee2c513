-- What background work has failed to do for single accounts, and closing orders that have reversed a position.

-- Up Migration

create table task_failures (
  task       text        not null,
  account_id text        not null,
  item       text        not null,
  cause      text        not null,
  tries      integer     not null default 1,
  since      timestamptz not null default now(),
  failed_at  timestamptz not null default now(),
  retry_at   timestamptz not null,
  lapses_at  timestamptz not null,
  constraint task_failures_pkey primary key (task, account_id, item)
);

create index task_failures_lapse on task_failures (lapses_at);

comment on table task_failures is 'Work that has failed for one account while the others went on. A success deletes the row';
comment on column task_failures.item is 'The order, group or step. Empty if the work is for the whole account';
comment on column task_failures.retry_at is 'The end of the pause, for tasks whose own rows have none';
comment on column task_failures.lapses_at is 'Without a further failure, the work counts as no longer due from then on';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on task_failures to %s', grantee);
  end loop;
end
$$;

-- A bust or correction doesn't see a closing order that is being stored at the same time. But a fill of that order locks the same
-- position, and so sees the amendment at its commit. It puts the order on the list of the check if the position is reversed.
create or replace function watch_closing_fill() returns trigger language plpgsql as $body$
begin
  if (select least(sum(held), sum(held) filter (where q.venue = coalesce(new.venue, 'main'))) < 0
      from venue_quantities(new.account_id, counted_symbol(new.account_id, new.client_order_id, new.symbol)) q,
      lateral (select case new.side when 'sell' then q.quantity else -q.quantity end as held) signed) then
    insert into close_out_watches (order_id, account_id)
    select new.id, new.account_id where exists (select from fills where account_id = new.account_id and effective_quantity <> quantity)
    on conflict on constraint close_out_watches_pkey do nothing;
  end if;
  return null;
end
$body$;

create constraint trigger orders_watch_closing_fill after update of cumulative_quantity on orders deferrable initially deferred
for each row when (new.closes_out and new.cumulative_quantity > old.cumulative_quantity) execute function watch_closing_fill();
