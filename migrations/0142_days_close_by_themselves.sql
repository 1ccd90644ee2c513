-- Days that close by themselves, and an event for each closed statement.

-- Up Migration

create table auto_close (
  is_only_row   boolean not null default true primary key check (is_only_row),
  after_minutes integer check (after_minutes >= 0),
  awaits        text[]  not null default '{}',
  first_day     date,
  begun_day     date,
  seen          text    not null default '',
  check ((after_minutes is null) = (first_day is null))
);

insert into auto_close default values;

comment on table auto_close is 'The choice of "tekil statement auto-close", and how far its schedule has got';
comment on column auto_close.after_minutes is 'Null if it is off';
comment on column auto_close.awaits is 'The sources whose statements the accounts wait for';
comment on column auto_close.begun_day is 'The last day whose accounts were put into due_closings';
comment on column auto_close.seen is 'Changes when a night is revised, a statement is imported or the awaited sources change';

create table due_closings (
  account_id  text        not null primary key,
  day         date        not null,
  due_at      timestamptz not null default '-infinity',
  reason      text,
  source      text,
  waits_since timestamptz
);

create index due_closings_due on due_closings (due_at, day, account_id);

comment on table due_closings is 'The first day that the schedule still has to close for an account';
comment on column due_closings.reason is 'Why it waits. Null until it has been tried';
comment on column due_closings.source is 'The source whose statement it waits for';

create table day_events (
  account_id   text    not null,
  day          date    not null,
  statement_id text    not null,
  month        text,
  is_reissued  boolean not null,
  number       bigint  not null default 0,
  constraint day_events_pkey primary key (account_id, day),
  foreign key (account_id, day) references day_reports on delete cascade
);

create index day_events_number on day_events (number);

comment on table day_events is 'One row for each stored report, written in its transaction';
comment on column day_events.number is 'Place in the stream; 0 until order-worker has given it one';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on auto_close, day_events to %s', grantee);
    execute format('grant select, insert, update, delete on due_closings to %s', grantee);
  end loop;
end
$$;
