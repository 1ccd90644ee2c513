-- Requests to close a position.

-- Up Migration

create table position_closes (
  account_id       text        not null,
  close_id         text        not null,
  symbol           text        not null,
  request          jsonb       not null,
  status           text        not null,
  refusal          json,
  side             text,
  holdings         jsonb       not null default '[]',
  cancelled        text[]      not null default '{}',
  cancelled_groups text[]      not null default '{}',
  sales            text[]      not null default '{}',
  reason           text,
  sent_by          jsonb,
  stored_in        text,
  redefinitions    integer,
  has_begun        boolean     not null default false,
  is_overdue       boolean     not null default false,
  accepted_at      timestamptz not null default now(),
  sell_by          timestamptz not null default now(),
  lapses_at        timestamptz not null default now(),
  round_at         timestamptz not null default now(),
  asked_at         timestamptz,
  constraint position_closes_pkey primary key (account_id, close_id),
  constraint position_closes_status_check check (status in ('OPEN', 'DONE', 'INCOMPLETE', 'REFUSED')),
  constraint position_closes_refusal_check check ((status = 'REFUSED') = (refusal is not null))
);

create index position_closes_open on position_closes (account_id, symbol) where status = 'OPEN';

comment on table position_closes is 'Requests to close a position. An open one reserves its quantity: see reserved_for_closes';
comment on column position_closes.side is 'The side of its sales, which are purchases for a short position';
comment on column position_closes.holdings is 'For each venue, the quantity to close and what is to stay';
comment on column position_closes.sales is 'The client_order_id of each of its orders';
comment on column position_closes.reason is 'Why it stores no further sale';
comment on column position_closes.stored_in is 'The run of the database that has accepted it. No other one sells';
comment on column position_closes.redefinitions is 'The number of splits and symbol changes of the position at its acceptance';
comment on column position_closes.has_begun is 'True after its first round, which cancels the orders that are in its way';
comment on column position_closes.is_overdue is 'True once its unfinished sales were cancelled and got attention';
comment on column position_closes.lapses_at is 'From then on, only open sales and announced fills are reserved, even if no round runs';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on position_closes to %s', grantee);
  end loop;
end
$$;
