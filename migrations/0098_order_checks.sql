-- The checks of open orders with their venues.

-- Up Migration

create table venue_checks (
  venue       text        not null,
  per_minute  integer     not null,
  spent_until timestamptz not null default now(),
  turn        integer     not null default 0,
  renewed_at  timestamptz not null default now(),
  constraint venue_checks_pkey primary key (venue)
);

comment on table venue_checks is 'The rate of checks at a venue, which all order-workers share';
comment on column venue_checks.spent_until is 'The rate is used up to this time';
comment on column venue_checks.renewed_at is 'When an order-worker last had the venue in VENUE_CHECKS';

-- It has no foreign key, whose check would wait for the booking of a fill.
create table order_checks (
  order_id     bigint      not null,
  venue        text        not null,
  is_urgent    boolean     not null,
  sent_at      timestamptz not null,
  attempt      integer,
  awaited_at   timestamptz not null default now(),
  answer       jsonb,
  asked_at     timestamptz,
  from_records boolean     not null default false,
  confirmed_at timestamptz,
  difference   jsonb,
  judge_at     timestamptz,
  constraint order_checks_pkey primary key (order_id)
);

create index order_checks_turns on order_checks (venue, is_urgent, sent_at);
create index order_checks_to_judge on order_checks (venue, judge_at) where judge_at is not null;

comment on table order_checks is 'The latest check of each acknowledged open order. A row with a difference outlasts its order';
comment on column order_checks.is_urgent is 'True for the entry and the exits of a bracket';
comment on column order_checks.sent_at is 'The time of the latest check, or of the acceptance before the first';
comment on column order_checks.awaited_at is 'No answer has come since then, although the market was open';
comment on column order_checks.asked_at is 'The time of the check that has got the answer';
comment on column order_checks.from_records is 'True if the answer is the adapter''s own, because its venue can''t be asked';
comment on column order_checks.difference is 'What the venue has stated and the books lack: see src/domain/order-checks.ts';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on venue_checks to %s', grantee);
    execute format('grant select, insert, update, delete on order_checks to %s', grantee);
  end loop;
end
$$;
